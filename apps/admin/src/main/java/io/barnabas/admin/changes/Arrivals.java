package io.barnabas.admin.changes;

import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.units.Times;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * How busy some partitions are. It decides by how much a number of records may grow between a
 * preview and its confirmation, so that a change of a busy topic can be confirmed at all.
 *
 * @param lastMinute the number of offsets from the first record of the last minute on
 */
record Arrivals(long lastMinute) {
  /** How long a user may take to confirm a preview of a topic that is written at a steady rate. */
  static final Duration TIME_TO_CONFIRM = Duration.ofMinutes(10);

  /**
   * Any number of records may grow by this fraction of itself. That allows for producers that write
   * old timestamps, whose records do not count as recent.
   */
  private static final int GROWTH_DIVISOR = 10;

  static Arrivals read(Admin admin, Map<TopicPartition, Long> ends) {
    long sinceMs = Math.max(0, Times.nowMs() - Duration.ofMinutes(1).toMillis());
    return new Arrivals(
        LedPartitions.find(admin, ends.keySet())
            .offsets(OffsetSpec.forTimestamp(sinceMs))
            .entrySet()
            .stream()
            .filter(first -> first.getValue() >= 0)
            .mapToLong(it -> Math.max(0, ends.getOrDefault(it.getKey(), 0L) - it.getValue()))
            .sum());
  }

  /** Returns the largest number of records that a preview of this number covers. */
  long limitOf(long records) {
    return records + Math.max(records / GROWTH_DIVISOR, lastMinute * TIME_TO_CONFIRM.toMinutes());
  }

  /** Returns a consequence for a number of records, which grows as producers write. */
  Part records(String kind, String sentence, long records) {
    return new Part(kind, sentence, records, limitOf(records));
  }
}
