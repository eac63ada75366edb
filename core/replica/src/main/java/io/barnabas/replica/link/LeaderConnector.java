package io.barnabas.replica.link;

import io.barnabas.log.segment.EpochEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/** Opens the connections over which a follower fetches from leaders. Thread-safe. */
public interface LeaderConnector {
  /**
   * Returns a new connection to a leader, for one fetcher thread. The socket is opened at the first
   * request.
   */
  FetchConnection connectionTo(int leader);

  /**
   * Returns how many fetchers, each with its own connection, should share the partitions of one
   * leader. It is at least one.
   */
  default int connectionsPerLeader() {
    return 1;
  }

  /**
   * A follower's connection to one leader. It allows one request at a time, but any thread may
   * reset or close it.
   */
  interface FetchConnection extends AutoCloseable {
    /**
     * Sends a fetch request and waits for the response. The request covers all partitions that
     * earlier calls have added and not removed. Partitions without changes are left out of the
     * response.
     *
     * @return the responses, whose buffers are valid until the next fetch
     * @throws IOException if no response arrives
     */
    List<FetchedPartition> fetch(FetchSessionUpdate order) throws IOException;

    /**
     * Sends a request without partitions, to open the connection or to keep it open. It can be
     * reset or closed like a fetch.
     *
     * @throws IOException if the broker does not respond
     */
    void keepOpen() throws IOException;

    /**
     * Returns a new stream to the same leader, which is not open yet. It is empty if the settings,
     * the feature level or a short round trip rule a stream out. It never waits.
     */
    default Optional<StreamConnection> newStream(long brokerEpoch) {
      return Optional.empty();
    }

    /** Makes the request in flight fail. The next request opens a new connection. */
    void reset();

    /** Makes the request in flight and all later requests fail. */
    @Override
    void close();
  }

  /**
   * The changes to a follower's fetch session since its previous request, whether that request
   * succeeded or not.
   *
   * @param brokerEpoch this node's broker epoch
   * @param changed the partitions that are new, or that have a new position
   * @param removed the partitions that are no longer fetched
   * @param maxWaitMs how long the leader may wait for records before it responds
   */
  record FetchSessionUpdate(
      long brokerEpoch,
      List<FetchPosition> changed,
      List<TopicIdPartition> removed,
      int maxWaitMs) {}

  /**
   * A follower's position in one partition, as it is sent in a fetch request.
   *
   * @param leaderEpoch the leader epoch in which this node follows
   * @param fetchOffset the next offset to fetch; all records below it are durable on this node
   * @param lastFetchedEpoch the leader epoch of the log's last record, or -1 if there is none
   * @param highWatermark the high watermark that this node knows, so that the leader responds soon
   *     after it has risen; or {@link #HIGH_WATERMARK_NOT_AWAITED}
   * @param compactedEnd the offset below which this log is compacted, or -1 if the topic is not
   *     compacted
   * @param isThrottled whether the follower's replication throttle applies to this replica
   */
  record FetchPosition(
      TopicIdPartition id,
      int leaderEpoch,
      long fetchOffset,
      int lastFetchedEpoch,
      long logStartOffset,
      long highWatermark,
      long compactedEnd,
      boolean isThrottled) {
    /**
     * The value that tells the leader not to respond merely because the high watermark has risen
     * (KIP-1166). A follower sends it if no consumer reads from it.
     */
    public static final long HIGH_WATERMARK_NOT_AWAITED = Long.MAX_VALUE;
  }

  /**
   * One partition's part of the leader's response to a follower's fetch.
   *
   * @param error NONE, or an error, in which case the other components have no meaning; only
   *     OFFSET_OUT_OF_RANGE still comes with the log start offset
   * @param records the batches, of which the last may be incomplete
   * @param highWatermark the leader's high watermark, or -1 if it has sent none
   * @param logStartOffset the leader's log start offset, or -1 if it has sent none
   * @param divergingEpoch present if the follower must truncate its log: the newest leader epoch
   *     that both logs may have, with its end offset in the leader's log
   * @param compactedByOthers the offset below which all other replicas are compacted, or -1 if the
   *     leader has sent none
   */
  record FetchedPartition(
      TopicIdPartition id,
      Errors error,
      ByteBuffer records,
      long highWatermark,
      long logStartOffset,
      Optional<EpochEnd> divergingEpoch,
      long compactedByOthers) {}
}
