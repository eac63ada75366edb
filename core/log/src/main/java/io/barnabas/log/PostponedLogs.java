package io.barnabas.log;

import static io.barnabas.log.partition.LogMaintenance.RECOVERY_BYTES;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Selects the logs whose indexes and producer snapshot a periodic checkpoint leaves to a later one.
 * Those files take seven fsyncs for each log, however little it has grown.
 *
 * <p>The time of a recovery depends on the sum of the bytes that those files do not cover. A
 * checkpoint therefore writes them for the logs with the most uncovered bytes, and only until the
 * average is below {@code RECOVERY_BYTES}. Equally busy logs then take turns, and each grows by
 * more than twice that size between its turns.
 */
final class PostponedLogs {
  /**
   * A log with fewer uncovered bytes is not part of the average. Otherwise thousands of idle logs
   * would allow a few busy ones to lengthen the recovery.
   */
  private static final int MIN_COUNTED_BYTES = RECOVERY_BYTES / 2;

  private record Uncovered(TopicIdPartition id, int bytes) {}

  private PostponedLogs() {}

  /**
   * Returns the logs to postpone. A log with deferred fsync is never among them, because the
   * checkpoint may be all that makes its acknowledged records durable.
   */
  static Set<TopicIdPartition> select(Collection<PartitionLog> logs) {
    List<Uncovered> counted =
        logs.stream()
            .filter(log -> log.config().flushMessages() == 1)
            .map(log -> new Uncovered(log.id(), log.parts().maintenance().lockAndCountUncovered()))
            .filter(log -> log.bytes() >= MIN_COUNTED_BYTES)
            .sorted(Comparator.comparingInt(Uncovered::bytes))
            .toList();
    long allowedBytes = (long) counted.size() * RECOVERY_BYTES;
    Set<TopicIdPartition> postponed = new HashSet<>();
    for (Uncovered log : counted) {
      allowedBytes -= log.bytes();
      if (allowedBytes > 0) {
        postponed.add(log.id());
      }
    }
    return postponed;
  }
}
