package io.barnabas.tiering.state;

import org.apache.kafka.common.Uuid;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The state of one partition of {@code __remote_segments}. Immutable.
 *
 * @param segmentCount the stored segments of all logs
 */
public record TieredLogs(PSortedMap<LogKey, TieredLog> byKey, long segmentCount) {
  public static final TieredLogs EMPTY = new TieredLogs(TreePMap.empty(), 0);

  /**
   * The estimated heap for one segment, its ID and its entry in the tree. Segments share their
   * namespace and topic ID.
   */
  private static final int SEGMENT_BYTES = 176;

  private static final int LOG_BYTES = 400;

  public TieredLog get(LogKey key) {
    return byKey.getOrDefault(key, TieredLog.EMPTY);
  }

  /** Returns a partition's list of segments in its latest generation. */
  public TieredLog newest(Uuid topicId, int partition) {
    LogKey last = byKey.floorKey(new LogKey(topicId, partition, Integer.MAX_VALUE));
    return get(new LogKey(topicId, partition, last == null ? 0 : last.generation()));
  }

  TieredLogs with(LogKey key, TieredLog log) {
    return new TieredLogs(
        log.equals(TieredLog.EMPTY) ? byKey.minus(key) : byKey.plus(key, log),
        segmentCount + log.stored().size() - get(key).stored().size());
  }

  long heapBytes() {
    return segmentCount * SEGMENT_BYTES + (long) byKey.size() * LOG_BYTES;
  }
}
