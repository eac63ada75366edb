/**
 * Owns this node's membership in its cluster: its registration, its heartbeats and the disk health
 * that they report. Start at {@link io.barnabas.server.membership.ClusterMembership}.
 */
@NullMarked
package io.barnabas.server.membership;

import org.jspecify.annotations.NullMarked;
