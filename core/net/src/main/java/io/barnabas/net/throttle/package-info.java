/**
 * Owns the limits on what clients can cost a node before they have authenticated: new connections,
 * tries of passwords, checks of long tokens, and log lines. Start at {@link
 * io.barnabas.net.throttle.ConnectionThrottle}.
 */
@NullMarked
package io.barnabas.net.throttle;

import org.jspecify.annotations.NullMarked;
