/**
 * Tests of listeners, of authentication and ACLs between nodes, and of the audit topic. Start at
 * {@code NodeListenerTest}.
 */
@NullMarked
package io.barnabas.clusters.security;

import org.jspecify.annotations.NullMarked;
