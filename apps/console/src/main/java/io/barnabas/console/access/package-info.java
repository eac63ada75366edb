/**
 * Decides what a browser or a script may do, and gives it Kafka clients with its own credentials.
 * Start at {@link io.barnabas.console.access.AccessControl}.
 */
@NullMarked
package io.barnabas.console.access;

import org.jspecify.annotations.NullMarked;
