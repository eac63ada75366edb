package io.barnabas.admin.records;

import io.barnabas.admin.records.ScanCursor.Range;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.admin.units.Times;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Turns the positions of a request into offsets. */
final class ScanRanges {
  private ScanRanges() {}

  /**
   * Returns the offset ranges that are left to scan, by partition. Partitions whose offsets no
   * leader has reported are left out.
   *
   * @param led those of the chosen partitions that have a leader
   * @param known the ranges of the cursor; empty for the first page
   */
  static SortedMap<Integer, Range> read(
      LedPartitions led,
      ScanRequest request,
      Set<TopicPartition> chosen,
      Map<Integer, Range> known) {
    boolean follows = request.order() == ScanRequest.Order.FOLLOW;
    LedPartitions unknown = led.only(id -> !known.containsKey(id.partition()));
    Map<TopicPartition, Long> ends = (follows ? led : unknown).endOffsets(request.isolation());
    Map<TopicPartition, Long> starts = unknown.offsets(OffsetSpec.earliest());
    if (known.isEmpty() && !ends.isEmpty()) {
      request.from().refuseIfMeantAsTime(ends.values());
      request.until().refuseIfMeantAsTime(ends.values());
    }
    // All records of a partition that was added meanwhile are new.
    int lastKnown = known.keySet().stream().max(Integer::compare).orElse(Integer.MAX_VALUE);
    Map<TopicPartition, Long> froms = offsets(unknown, request.from(), starts, ends);
    Map<TopicPartition, Long> untils = offsets(unknown, request.until(), starts, ends);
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
      LedPartitions led,
      LogPosition position,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends) {
    OptionalLong time = position.time(Times.nowMs());
    Map<TopicPartition, Long> atTime =
        time.isPresent() ? led.offsets(OffsetSpec.forTimestamp(time.getAsLong())) : Map.of();
    Map<TopicPartition, Long> offsets = new HashMap<>();
    starts.forEach((id, start) -> {
      Long end = ends.get(id);
      if (end != null && (time.isEmpty() || atTime.containsKey(id))) {
        offsets.put(id, position.offset(start, end, atTime.getOrDefault(id, -1L)));
      }
    });
    return offsets;
  }
}
