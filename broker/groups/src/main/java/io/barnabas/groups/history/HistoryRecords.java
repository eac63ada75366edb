package io.barnabas.groups.history;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.MemberName;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A group's history as one record of {@code __consumer_offsets}. Its key has a type that Kafka does
 * not use. Kafka's tools skip such records, as must every reader that follows Kafka's own new
 * types. Each event ends with tagged fields, for later releases.
 */
public final class HistoryRecords {
  public static final int KEY_TYPE = 10_000;

  private static final int VERSION = 0;
  private static final long NONE = Long.MIN_VALUE;

  private HistoryRecords() {}

  /**
   * Builds the {@code __consumer_offsets} record for a group's history, or a tombstone if the
   * history has no events.
   */
  public static CoordinatorRecord of(String group, GroupHistory history) {
    Bytes key = new FieldWriter().int16(KEY_TYPE).string(group).written();
    if (history.encoded().size() == 0) {
      return new CoordinatorRecord(key, Optional.empty());
    }
    FieldWriter out = new FieldWriter().int16(VERSION);
    out.int64(history.rebalanceSinceMs().orElse(NONE)).compactBytes(history.encoded()).varint(0);
    return new CoordinatorRecord(key, Optional.of(out.written()));
  }

  /**
   * Decodes a history record's value. An unknown version, written by a later release, yields an
   * empty history so that the group can still be served.
   */
  public static GroupHistory decode(Bytes value) {
    FieldReader in = new FieldReader(ByteBuffer.wrap(value.array()), VERSION, VERSION);
    if (in.int16() != VERSION) {
      return GroupHistory.NONE;
    }
    OptionalLong sinceMs = optionalLong(in);
    return new GroupHistory(in.bytes(), sinceMs, Optional.empty());
  }

  static Bytes encode(List<GroupEvent> events) {
    FieldWriter out = new FieldWriter();
    for (GroupEvent event : events) {
      out.int64(event.sequence()).int64(event.timeMs());
      out.compactString(event.kind().name()).compactString(event.cause().name());
      out.int32(event.generation()).compactNullableString(event.member().map(MemberName::id));
      event.member().ifPresent(it -> out.compactString(it.client()).compactString(it.host()));
      out.compactNullableString(event.clientReason()).int64(event.durationMs().orElse(NONE));
      out.int32(event.count()).compactCount(event.offsets().size());
      for (GroupEvent.Offset offset : event.offsets()) {
        out.compactString(offset.topic()).int32(offset.partition());
        out.int64(offset.before().orElse(NONE)).int64(offset.after().orElse(NONE));
      }
      out.varint(0);
    }
    return out.written();
  }

  static Stream<GroupEvent> events(Bytes encoded) {
    ByteBuffer bytes = ByteBuffer.wrap(encoded.array());
    FieldReader in = new FieldReader(bytes, VERSION, VERSION);
    return Stream.iterate(in, _ -> bytes.hasRemaining(), same -> same).map(HistoryRecords::event);
  }

  private static GroupEvent event(FieldReader in) {
    GroupEvent event =
        new GroupEvent(
            in.int64(),
            in.int64(),
            enumOrUnknown(in.string(), GroupEvent.Kind.UNKNOWN),
            enumOrUnknown(in.string(), GroupCause.UNKNOWN),
            in.int32(),
            in.nullableString().map(id -> new MemberName(id, in.string(), in.string())),
            in.nullableString(),
            optionalLong(in),
            in.int32(),
            IntStream.range(0, in.count()).mapToObj(_ -> offset(in)).toList());
    in.skipTagged();
    return event;
  }

  private static GroupEvent.Offset offset(FieldReader in) {
    return new GroupEvent.Offset(in.string(), in.int32(), optionalLong(in), optionalLong(in));
  }

  private static OptionalLong optionalLong(FieldReader in) {
    long value = in.int64();
    return value == NONE ? OptionalLong.empty() : OptionalLong.of(value);
  }

  private static <E extends Enum<E>> E enumOrUnknown(String name, E unknown) {
    try {
      return Enum.valueOf(unknown.getDeclaringClass(), name);
    } catch (IllegalArgumentException e) {
      // A later release wrote it.
      return unknown;
    }
  }
}
