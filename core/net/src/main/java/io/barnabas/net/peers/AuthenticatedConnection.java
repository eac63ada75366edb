package io.barnabas.net.peers;

import io.barnabas.world.Connection;
import io.barnabas.world.ForwardingConnection;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another node whose SASL session expires. The caller must switch to a new
 * connection in time, because the peer would close this one at the first request after the expiry.
 */
final class AuthenticatedConnection extends ForwardingConnection {
  /**
   * The time on the monotonic clock from which this connection must not be used for new requests.
   */
  private final long endsNanos;

  AuthenticatedConnection(Connection stream, long endsNanos) {
    super(stream);
    this.endsNanos = endsNanos;
  }

  /**
   * Returns whether the connection's SASL session is about to expire, so that it must not be used
   * for new requests. Returns false for null and for connections without such a limit.
   */
  static boolean isSessionExpiring(@Nullable Connection connection, long nowNanos) {
    return connection instanceof AuthenticatedConnection it && nowNanos - it.endsNanos >= 0;
  }
}
