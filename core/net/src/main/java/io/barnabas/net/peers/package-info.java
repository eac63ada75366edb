/**
 * Sends this node's requests to other nodes, over connections that this node opens. Start at {@link
 * io.barnabas.net.peers.Peers}, which is asynchronous and uses a writing and a reading thread for
 * each connection. {@link io.barnabas.net.peers.PeerLine} is a blocking client for one thread that
 * repeatedly sends requests to one peer.
 *
 * <p>Each request completes once, with its response or an {@link java.io.IOException}, and is never
 * sent twice. Retrying is the caller's task. This package does not interpret the requests.
 */
@NullMarked
package io.barnabas.net.peers;

import org.jspecify.annotations.NullMarked;
