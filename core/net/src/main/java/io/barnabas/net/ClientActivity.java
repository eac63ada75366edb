package io.barnabas.net;

/**
 * Records what one client does, for the node's table of clients. Each observation gets the time of
 * the client's latest request. Thread-safe; never waits for I/O.
 */
public interface ClientActivity {
  /** An instance that records nothing, for clients that are not in the table of clients. */
  ClientActivity NONE = new ClientActivity() {};

  /** Records that the client has appended this many bytes to a topic. */
  default void recordProduce(String topic, int bytes) {}

  /**
   * Records that a consumer has fetched from an existing partition.
   *
   * @param isAtEnd whether there was nothing to read
   */
  default void recordFetch(String topic, int partition, long offset, int bytes, boolean isAtEnd) {}

  default void recordRefusal(RefusedRequest request) {}

  /**
   * Records that the client was paused because it exceeded a quota.
   *
   * @param quota the quota's name, such as producer_byte_rate
   */
  default void recordThrottle(String quota, double limit, long pauseNanos) {}

  /**
   * Returns true if the caller must time its current write and report the result to {@link
   * #recordWriteWait}. One write of a client is timed at any moment, so no long wait is missed.
   */
  default boolean tryClaimWriteSample() {
    return false;
  }

  /**
   * Records how long a write waited for the leader's fsync, and how long it then waited for the
   * followers.
   */
  default void recordWriteWait(long diskNanos, long replicasNanos) {}
}
