package io.barnabas.admin.topics;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * The target offset of a reset or a trim in one partition, with the partition's start and end
 * offsets.
 *
 * @param then the target offset, between the start and the end
 */
public record OffsetTarget(@Json.Inline TopicPartition id, long start, long then, long end) {
  /**
   * Reads the start and end offsets of the wanted partitions. Each target is the start offset.
   *
   * @throws AdminException if a partition has no leader
   */
  public static List<OffsetTarget> bounds(Admin admin, Set<TopicPartition> wanted) {
    return read(admin, new OffsetReset.To(new LogPosition.Beginning()), wanted, Map.of());
  }

  /**
   * Resolves a reset to an offset in each wanted partition by asking the leaders. The result is
   * sorted by topic and partition.
   *
   * @throws AdminException if a partition has no leader
   */
  public static List<OffsetTarget> read(
      Admin admin,
      OffsetReset reset,
      Set<TopicPartition> wanted,
      Map<TopicPartition, Long> committed) {
    LedPartitions led = LedPartitions.find(admin, wanted);
    Map<TopicPartition, Long> starts = led.offsets(OffsetSpec.earliest());
    Map<TopicPartition, Long> ends = led.offsets(OffsetSpec.latest());
    OptionalLong time = reset.time(Times.nowMs());
    Map<TopicPartition, Long> found =
        time.isPresent() ? led.offsets(OffsetSpec.forTimestamp(time.getAsLong())) : Map.of();
    List<OffsetTarget> targets = new ArrayList<>();
    for (TopicPartition id : wanted.stream().sorted(PartitionOffsets.ORDER).toList()) {
      Long start = starts.get(id);
      Long end = ends.get(id);
      if (start == null || end == null || (time.isPresent() && !found.containsKey(id))) {
        throw new AdminException(
            "The offsets of %s are unknown: it is deleted, or has no leader.".formatted(id));
      }
      OptionalLong before = PartitionOffsets.of(id, committed);
      long then =
          reset.offset(
              id, new OffsetReset.Known(before, start, end, PartitionOffsets.of(id, found)));
      targets.add(new OffsetTarget(id, start, then, end));
    }
    return targets;
  }
}
