package io.barnabas.net;

/**
 * Takes notes about one client for the node's table of clients. The notes have the time of the
 * client's latest request. Thread-safe; never waits for I/O.
 */
public interface ClientActivity {
  /** Drops all notes. */
  ClientActivity NONE = new ClientActivity() {};

  /** Notes an append. */
  default void produced(String topic, int bytes) {}

  /**
   * Notes a consumer's read of a partition that exists.
   *
   * @param isAtEnd whether there was nothing to read
   */
  default void fetched(String topic, int partition, long offset, int bytes, boolean isAtEnd) {}

  default void refused(RefusedRequest request) {}

  /**
   * Notes a pause.
   *
   * @param quota such as producer_byte_rate
   */
  default void throttled(String quota, double limit, long pauseNanos) {}

  /**
   * Whether the caller must measure its write and call {@link #waited}. One write of a client is
   * measured at a time, so no long wait is missed.
   */
  default boolean claimSample() {
    return false;
  }

  /** Notes how long a write waited for the leader's fsync, and then for the followers. */
  default void waited(long diskNanos, long replicasNanos) {}
}
