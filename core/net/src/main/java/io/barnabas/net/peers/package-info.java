/**
 * Requests of this node to other nodes, over connections that this node opens.
 *
 * <p>Each request ends once, with its reply or an {@link java.io.IOException}, and is never sent
 * twice. Repeating a failed request is the caller's task. This package does not interpret the
 * requests. Start at {@link io.barnabas.net.peers.Peers}. {@link io.barnabas.net.peers.PeerLine} is
 * for a thread that asks one peer again and again.
 */
@NullMarked
package io.barnabas.net.peers;

import org.jspecify.annotations.NullMarked;
