package io.barnabas.admin.topics;

import io.barnabas.admin.AdminException;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** The way to choose a group's new offsets. */
public sealed interface OffsetReset {
  /** To a place in each partition. */
  record To(LogPosition where) implements OffsetReset {}

  /** This many offsets away from the committed offset. */
  record By(long offsets) implements OffsetReset {}

  /**
   * The offsets of a partition.
   *
   * @param start its first offset
   * @param end behind its last record
   * @param atTime the first offset at or after {@link #time}; -1 if all records are older
   */
  record Known(OptionalLong committed, long start, long end, OptionalLong atTime) {}

  /**
   * The time whose offsets must be known, in milliseconds since 1970.
   *
   * @param nowMs the time that durations end at
   */
  default OptionalLong time(long nowMs) {
    return this instanceof To(LogPosition where) ? where.time(nowMs) : OptionalLong.empty();
  }

  /**
   * The new offset for a partition, between its first offset and its end.
   *
   * @throws AdminException if a shift finds no committed offset
   */
  default long offset(TopicPartition id, Known known) {
    return switch (this) {
      case By(long offsets) ->
          Math.clamp(
              committed(id, known) + Math.clamp(offsets, -Long.MAX_VALUE / 2, Long.MAX_VALUE / 2),
              known.start(),
              known.end());
      case To(LogPosition where) ->
          where.offset(known.start(), known.end(), known.atTime().orElse(-1));
    };
  }

  private static long committed(TopicPartition id, Known known) {
    return known
        .committed()
        .orElseThrow(
            () -> new AdminException("%s has no committed offset to shift.".formatted(id)));
  }
}
