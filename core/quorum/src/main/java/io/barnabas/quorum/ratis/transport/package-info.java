/**
 * Owns the path of Raft's messages: gRPC over the node's own connections, TLS, and the checks of
 * requests before Ratis gets them. Start at {@link
 * io.barnabas.quorum.ratis.transport.RatisStreams}.
 */
@NullMarked
package io.barnabas.quorum.ratis.transport;

import org.jspecify.annotations.NullMarked;
