package io.barnabas.replica.link;

import io.barnabas.log.segment.EpochEnd;
import io.barnabas.replica.CompactedEnds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/** Opens the connections over which a follower fetches from leaders. Thread-safe. */
public interface LeaderConnector {
  /** The connection to a leader, for one fetching thread. It is opened when needed. */
  Line line(int leader);

  /** How many connections should share the partitions of one leader now; at least one. */
  default int linesPerLeader() {
    return 1;
  }

  /** The connection to one leader. Only one fetch at a time; any thread may reset or close it. */
  interface Line extends AutoCloseable {
    /**
     * Fetches records of all partitions that were ordered over this connection and not cancelled
     * since. Waits for the response. Partitions without news are not in it.
     *
     * @return valid until the next fetch
     * @throws IOException if there is no response
     */
    List<Fetched> fetch(FetchOrder order) throws IOException;

    /**
     * Opens the connection, or keeps it open, while there is nothing to fetch. Counts as a fetch
     * for the other methods.
     *
     * @throws IOException if the broker does not respond
     */
    void keepOpen() throws IOException;

    /** Makes the present fetch fail. The next one opens a new connection. */
    void reset();

    /** Like {@link #reset}, and makes all later fetches fail too. */
    @Override
    void close();
  }

  /**
   * A fetch of many partitions. It contains only the changes since the previous order, even if that
   * failed.
   *
   * @param brokerEpoch the epoch of this node's registration
   * @param changed partitions that are new, or fetched from another position
   * @param unwanted partitions that are no longer fetched
   * @param maxWaitMs the time for which the leader may wait for the first record
   */
  record FetchOrder(
      long brokerEpoch, List<Wanted> changed, List<TopicIdPartition> unwanted, int maxWaitMs) {}

  /**
   * The fetch position of one partition.
   *
   * @param leaderEpoch the leader epoch in which this node follows
   * @param fetchOffset all records below it are on this node's disk
   * @param lastFetchedEpoch the epoch of the last record below it; -1 if there is none
   * @param highWatermark the high watermark that this node knows, so that the leader responds soon
   *     after it has risen; or {@link #NO_HURRY}
   * @param compactedEnd this log is compacted below it; -1 if the topic is not compacted
   */
  record Wanted(
      TopicIdPartition id,
      int leaderEpoch,
      long fetchOffset,
      int lastFetchedEpoch,
      long logStartOffset,
      long highWatermark,
      long compactedEnd) {
    /** No consumer waits for the high watermark here, so it is not worth a response (KIP-1166). */
    public static final long NO_HURRY = Long.MAX_VALUE;
  }

  /**
   * The leader's response for one partition.
   *
   * @param error NONE, or the reason why the other fields are without meaning; OFFSET_OUT_OF_RANGE
   *     still comes with the leader's log start
   * @param records batches, of which the last may be incomplete
   * @param highWatermark the leader's; -1 if missing
   * @param logStartOffset the leader's; -1 if missing
   * @param divergingEpoch set if the follower must truncate its log: the newest epoch that both
   *     logs may have, with its end in the leader's log
   * @param compactedByOthers the leader's {@link CompactedEnds#ofOthers}; -1 if missing
   */
  record Fetched(
      TopicIdPartition id,
      Errors error,
      ByteBuffer records,
      long highWatermark,
      long logStartOffset,
      Optional<EpochEnd> divergingEpoch,
      long compactedByOthers) {}
}
