package io.barnabas.net.peers;

/**
 * Limits for one connection to a peer.
 *
 * @param maxInFlight the most requests that wait to be sent or for their replies, including those
 *     that have timed out
 * @param connectTimeoutMs the time limit for opening the connection
 * @param maxIdleMs the connection is closed after this time without a request
 * @param maxSilenceMs once a reply is late, the connection is closed after this time without any
 *     reply, counted from the last reply or the late request, whichever is later
 */
public record PeerLimits(
    int maxInFlight, int maxReplyBytes, int connectTimeoutMs, long maxIdleMs, long maxSilenceMs) {
  public PeerLimits {
    if (maxInFlight < 1
        || maxReplyBytes < 1
        || connectTimeoutMs < 1
        || maxIdleMs < 1
        || maxSilenceMs < 1) {
      throw new IllegalArgumentException("No limits: " + this);
    }
  }

  /**
   * For requests that the node sends for itself. Once a reply is late, the connection counts as
   * broken unless other replies arrive.
   */
  public static PeerLimits forControl() {
    return new PeerLimits(1_000, 100 << 20, 2_000, 60_000, 1);
  }

  /**
   * For requests of many clients, each with its own time limit. One client's short limit or slow
   * request must not end the connection for the others.
   */
  public static PeerLimits forClients() {
    return new PeerLimits(1_000, 100 << 20, 2_000, 60_000, 60_000);
  }
}
