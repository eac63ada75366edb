package io.barnabas.net;

/**
 * Limits for all clients of a node together, named after Kafka's settings.
 *
 * @param maxConnections at least 1; further connections are closed at once
 * @param maxRequestBytes the longest request, without its length field
 * @param maxQueuedRequestBytes the most memory for all requests that are being received or carried
 *     out; at least {@code maxRequestBytes}
 * @param maxIdleMs a connection is closed after this time without a byte, unless this node owes it
 *     a response
 */
public record ConnectionLimits(
    int maxConnections, int maxRequestBytes, long maxQueuedRequestBytes, long maxIdleMs) {
  public ConnectionLimits {
    if (maxConnections < 1
        || maxRequestBytes < 1
        || maxQueuedRequestBytes < maxRequestBytes
        || maxIdleMs < 1) {
      throw new IllegalArgumentException(
          "no limits: %s connections, %s bytes of %s, idle %s ms"
              .formatted(maxConnections, maxRequestBytes, maxQueuedRequestBytes, maxIdleMs));
    }
  }
}
