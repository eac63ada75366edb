package io.barnabas.admin.records;

import io.barnabas.admin.records.ScanCursor.Range;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.admin.topics.PartitionOffsets;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Turns the positions of a request into offsets. */
final class ScanRanges {
  private ScanRanges() {}

  /**
   * The ranges that are left to scan. Leaves out the partitions whose offsets no leader has told.
   *
   * @param known the ranges of the cursor; empty for the first call
   */
  static SortedMap<Integer, Range> read(
      Admin admin, ScanRequest request, Set<TopicPartition> chosen, Map<Integer, Range> known) {
    boolean follows = request.order() == ScanRequest.Order.FOLLOW;
    Set<TopicPartition> unknown =
        chosen.stream()
            .filter(id -> !known.containsKey(id.partition()))
            .collect(Collectors.toSet());
    Map<TopicPartition, Long> ends =
        PartitionOffsets.ends(admin, follows ? chosen : unknown, request.isolation());
    Map<TopicPartition, Long> starts = PartitionOffsets.read(admin, unknown, OffsetSpec.earliest());
    // All records of a partition that was added meanwhile are new.
    int lastKnown = known.keySet().stream().max(Integer::compare).orElse(Integer.MAX_VALUE);
    Map<TopicPartition, Long> froms = offsets(admin, request.from(), starts, ends);
    Map<TopicPartition, Long> untils = offsets(admin, request.until(), starts, ends);
    SortedMap<Integer, Range> ranges = new TreeMap<>();
    for (TopicPartition id : chosen) {
      Range range = known.get(id.partition());
      Long from = follows && id.partition() > lastKnown ? starts.get(id) : froms.get(id);
      Long to = follows ? ends.get(id) : untils.get(id);
      if (range != null) {
        ranges.put(id.partition(), to == null ? range : upTo(range.from(), to));
      } else if (from != null && to != null) {
        ranges.put(id.partition(), upTo(from, to));
      }
    }
    return ranges;
  }

  private static Range upTo(long from, long to) {
    return new Range(Math.min(from, to), to, 0);
  }

  private static Map<TopicPartition, Long> offsets(
      Admin admin,
      LogPosition position,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends) {
    OptionalLong time = position.time(System.currentTimeMillis());
    Map<TopicPartition, Long> atTime =
        time.isPresent()
            ? PartitionOffsets.read(
                admin, starts.keySet(), OffsetSpec.forTimestamp(time.getAsLong()))
            : Map.of();
    Map<TopicPartition, Long> offsets = new HashMap<>();
    starts.forEach(
        (id, start) -> {
          Long end = ends.get(id);
          if (end != null && (time.isEmpty() || atTime.containsKey(id))) {
            offsets.put(id, position.offset(start, end, atTime.getOrDefault(id, -1L)));
          }
        });
    return offsets;
  }
}
