package io.barnabas.net.peers;

/**
 * Limits for one connection to a peer.
 *
 * @param maxInFlight the most requests that wait to be sent or for their replies, including those
 *     that have timed out
 * @param connectTimeoutMs the first time limit for opening the connection; it grows after a
 *     handshake that took too long
 * @param maxIdleMs the connection is closed after this time without a request
 * @param maxSilenceMs once a reply is late, the connection is closed after this time without any
 *     reply, counted from the last reply or the late request, whichever is later
 * @param replacesLate whether requests take a new connection while a reply is late on the old one
 */
public record PeerLimits(
    int maxInFlight,
    int maxReplyBytes,
    int connectTimeoutMs,
    long maxIdleMs,
    long maxSilenceMs,
    boolean replacesLate) {
  public PeerLimits {
    if (maxInFlight < 1
        || maxReplyBytes < 1
        || connectTimeoutMs < 1
        || maxIdleMs < 1
        || maxSilenceMs < 1) {
      throw new IllegalArgumentException("No limits: " + this);
    }
  }

  public PeerLimits(
      int maxInFlight, int maxReplyBytes, int connectTimeoutMs, long maxIdleMs, long maxSilenceMs) {
    this(maxInFlight, maxReplyBytes, connectTimeoutMs, maxIdleMs, maxSilenceMs, false);
  }

  /**
   * Returns the limits for a broker's heartbeats. A connection with a late response may be broken
   * or only slow, so the next heartbeat uses a new connection. The old connection stays open for
   * the rest of the session, because a controller of an earlier release treats its closing as the
   * end of the broker's process.
   */
  public static PeerLimits forHeartbeats(int sessionTimeoutMs) {
    int patienceMs = Math.max(2_000, sessionTimeoutMs);
    return new PeerLimits(1_000, 1 << 20, patienceMs, 2L * patienceMs, sessionTimeoutMs, true);
  }

  /**
   * Returns the limits for requests that the node sends on its own behalf. Once a response is late,
   * the connection counts as broken unless other responses arrive.
   */
  public static PeerLimits forControl() {
    return new PeerLimits(1_000, 100 << 20, 2_000, 60_000, 1);
  }

  /**
   * Returns the limits for requests that are sent on behalf of many clients, each with its own
   * timeout. One client's short timeout or slow request must not close the connection for the other
   * clients.
   */
  public static PeerLimits forClients() {
    return new PeerLimits(1_000, 100 << 20, 2_000, 60_000, 60_000);
  }
}
