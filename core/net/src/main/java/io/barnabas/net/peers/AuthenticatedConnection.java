package io.barnabas.net.peers;

import io.barnabas.world.Connection;
import io.barnabas.world.ForwardingConnection;
import org.jspecify.annotations.Nullable;

/**
 * A connection whose session ends at some time. The caller must open another connection before
 * then: the peer would close this one at the next request.
 */
final class AuthenticatedConnection extends ForwardingConnection {
  /** By the world's clock. */
  private final long endsNanos;

  AuthenticatedConnection(Connection stream, long endsNanos) {
    super(stream);
    this.endsNanos = endsNanos;
  }

  /** Whether a connection takes no further requests. */
  static boolean isOver(@Nullable Connection connection, long nowNanos) {
    return connection instanceof AuthenticatedConnection it && nowNanos - it.endsNanos >= 0;
  }
}
