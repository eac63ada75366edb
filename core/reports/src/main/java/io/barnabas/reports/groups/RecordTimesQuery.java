package io.barnabas.reports.groups;

import io.barnabas.reports.Query;
import java.util.Map;

/**
 * Asks a node for the timestamps of the first records at or after some offsets, in the partitions
 * that it leads. Needs Describe on the topics, as ListOffsets does.
 *
 * @param offsets the offsets by topic and partition; at most {@link #MAX_PARTITIONS} partitions are
 *     read
 */
public record RecordTimesQuery(Map<String, Map<Integer, Long>> offsets)
    implements Query<RecordTimesQuery.Report> {
  public static final int MAX_PARTITIONS = 500;

  /**
   * The timestamps of the requested records, by topic and partition. Each is the newest timestamp
   * of the record's batch.
   *
   * @param timeMs the leader's current time
   */
  public record Report(long timeMs, Map<String, Map<Integer, Long>> timestampsMs) {}
}
