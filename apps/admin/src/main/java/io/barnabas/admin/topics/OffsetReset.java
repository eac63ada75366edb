package io.barnabas.admin.topics;

import io.barnabas.admin.AdminException;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/** The way to choose a group's new offsets. */
public sealed interface OffsetReset {
  /** A reset of a group's offsets to a position in each partition. */
  record To(LogPosition where) implements OffsetReset {}

  /** A reset that shifts the committed offset by this many offsets, backward if negative. */
  record By(long offsets) implements OffsetReset {}

  /**
   * The offsets of a partition from which a reset computes the new one.
   *
   * @param start the log start offset
   * @param end the offset after the last record
   * @param atTime the first offset at or after {@link #time}; -1 if all records are older
   */
  record Known(OptionalLong committed, long start, long end, OptionalLong atTime) {}

  /**
   * Returns the timestamp whose offsets must be looked up for this reset, in epoch milliseconds, or
   * empty if it is not by time.
   *
   * @param nowMs the current time, from which an age is counted back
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

  /** How the wanted position lay outside a partition's log. */
  enum Clamp {
    BEFORE_START,
    BEYOND_END
  }

  /**
   * Tells whether a resolved target is not the wanted position, but the nearest end of the log. A
   * time that resolves to the start counts if records were deleted, since they may have been newer.
   */
  default Optional<Clamp> clamp(OffsetTarget target, OptionalLong committed) {
    long then = target.then();
    long excess =
        switch (this) {
          case By(long offsets) -> Long.compare(offsets, then - committed.orElse(then));
          case To(LogPosition.Offset(long offset)) -> offset - then;
          case To(LogPosition.BeforeEnd(long records)) -> target.end() - records - then;
          case To(LogPosition.Beginning _), To(LogPosition.End _) -> 0;
          case To(LogPosition.Time _), To(LogPosition.Since _) -> {
            if (target.start() == target.end()) {
              yield 0;
            }
            yield then == target.end() ? 1 : then == target.start() && then > 0 ? -1 : 0;
          }
        };
    return excess == 0
        ? Optional.empty()
        : Optional.of(excess < 0 ? Clamp.BEFORE_START : Clamp.BEYOND_END);
  }

  private static long committed(TopicPartition id, Known known) {
    return known
        .committed()
        .orElseThrow(
            () -> new AdminException("%s has no committed offset to shift.".formatted(id)));
  }
}
