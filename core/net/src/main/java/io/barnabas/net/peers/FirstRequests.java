package io.barnabas.net.peers;

import io.barnabas.world.Connection;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends blocking requests, one at a time, on a new connection that no other thread uses yet. Used
 * for SASL and ApiVersions.
 */
final class FirstRequests {
  private static final int MAX_RESPONSE_BYTES = 64 * 1024;

  private FirstRequests() {}

  /**
   * Sends a request and waits for its response.
   *
   * @throws IOException if the peer gives no valid response
   */
  static ApiMessage sendAndReceive(Connection open, PeerExchange exchange) throws IOException {
    open.write(exchange.frame());
    int bytes = read(open, Integer.BYTES).getInt();
    if (bytes < Integer.BYTES || bytes > MAX_RESPONSE_BYTES) {
      throw new IOException("a response to %s of %s bytes".formatted(exchange, bytes));
    }
    ByteBuffer body = read(open, bytes);
    if (!exchange.hasCorrelationId(body.getInt())) {
      throw new IOException("a response to no request");
    }
    return parse(exchange, body);
  }

  /**
   * Parses a response and turns any parse error into an IOException, because any program might be
   * listening at the peer's address.
   */
  private static ApiMessage parse(PeerExchange exchange, ByteBuffer body) throws IOException {
    try {
      return exchange.parseResponse(body);
    } catch (RuntimeException e) {
      throw new IOException("a response to %s that cannot be read: %s".formatted(exchange, e), e);
    }
  }

  private static ByteBuffer read(Connection open, int bytes) throws IOException {
    return Connection.fill(open, ByteBuffer.allocate(bytes));
  }
}
