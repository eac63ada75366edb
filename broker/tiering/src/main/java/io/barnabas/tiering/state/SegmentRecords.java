package io.barnabas.tiering.state;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/**
 * The records of {@code __remote_segments}: one for the head of each log, and one for each segment.
 * Each stands alone, so compaction may leave them in any order.
 */
public final class SegmentRecords {
  private static final short HEAD = 0;
  private static final short SEGMENT = 1;
  private static final short VERSION = 0;

  private SegmentRecords() {}

  private static FieldWriter key(short type, LogKey key) {
    return new FieldWriter()
        .int16(type)
        .uuid(key.topicId())
        .int32(key.partition())
        .int32(key.generation());
  }

  static CoordinatorRecord of(LogKey key, TieredLog.Head head) {
    FieldWriter value =
        new FieldWriter()
            .int16(VERSION)
            .int64(head.firstOffset())
            .int32(head.leaderEpoch())
            .int64(head.session())
            .int64(head.startOffset());
    return new CoordinatorRecord(key(HEAD, key).written(), Optional.of(value.written()));
  }

  static CoordinatorRecord of(LogKey key, RemoteSegment segment) {
    SegmentId id = segment.id();
    FieldWriter value =
        new FieldWriter()
            .int16(VERSION)
            .compactString(id.namespace())
            .int64(id.baseOffset())
            .int32(id.leaderEpoch())
            .int64(id.uploadId())
            .int32(segment.lastEpoch())
            .int64(segment.sizeBytes())
            .int32(segment.indexBytes())
            .int64(segment.maxTimestampMs());
    return new CoordinatorRecord(tombstone(key, segment).key(), Optional.of(value.written()));
  }

  static CoordinatorRecord tombstone(LogKey key) {
    return new CoordinatorRecord(key(HEAD, key).written(), Optional.empty());
  }

  static CoordinatorRecord tombstone(LogKey key, RemoteSegment segment) {
    return new CoordinatorRecord(
        key(SEGMENT, key).int64(segment.endOffset()).written(), Optional.empty());
  }

  /** Passes to a consumer the records whose replay reproduces a state. None is a tombstone. */
  public static void forEach(TieredLogs logs, Consumer<CoordinatorRecord> target) {
    logs.byKey()
        .forEach((key, log) -> {
          target.accept(of(key, log.head()));
          log.segments().forEach(segment -> target.accept(of(key, segment)));
        });
  }

  /** The state after a record. Later versions of a value may only add fields at its end. */
  public static TieredLogs replay(TieredLogs logs, CoordinatorRecord record) {
    FieldReader name = reader(record.key());
    short type = name.int16();
    if (type != HEAD && type != SEGMENT) {
      return logs;
    }
    LogKey key = new LogKey(name.uuid(), name.int32(), name.int32());
    TieredLog log = logs.get(key);
    if (record.value().isEmpty()) {
      return logs.with(
          key, type == HEAD ? log.with(TieredLog.EMPTY.head()) : log.without(name.int64()));
    }
    FieldReader value = reader(record.value().get());
    short _ = value.int16();
    return logs.with(
        key,
        type == HEAD
            ? log.with(
                new TieredLog.Head(value.int64(), value.int32(), value.int64(), value.int64()))
            : log.with(segment(key, log, name.int64(), value)));
  }

  private static RemoteSegment segment(
      LogKey key, TieredLog log, long endOffset, FieldReader value) {
    // All segments of a log share one copy of the topic id and of the namespace.
    Map.Entry<Long, RemoteSegment> last = log.stored().floorEntry(Long.MAX_VALUE);
    Uuid topicId = last == null ? key.topicId() : last.getValue().id().topicId();
    SegmentId id =
        new SegmentId(
            value.string().intern(),
            topicId,
            key.partition(),
            value.int64(),
            value.int32(),
            value.int64());
    return new RemoteSegment(
        id, endOffset, value.int32(), value.int64(), value.int32(), value.int64());
  }

  private static FieldReader reader(Bytes bytes) {
    return new FieldReader(ByteBuffer.wrap(bytes.array()), 0, 0);
  }
}
