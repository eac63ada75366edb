package io.barnabas.queues.state;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import io.barnabas.reports.tags.TaggedField;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.utils.Utils;

/** Kafka's ShareSnapshot and ShareUpdate records, with the additions of {@link RangeTags}. */
final class ShareStateRecords {
  private static final int SNAPSHOT = 0;
  private static final int UPDATE = 1;
  private static final int VERSION = 0;
  private static final int COMPLETE_COUNT_TAG = 0;

  private ShareStateRecords() {}

  static CoordinatorRecord snapshot(SharePartitionKey key, SharePartitionState state, long nowMs) {
    FieldWriter value =
        new FieldWriter()
            .int16(VERSION)
            .int32(state.snapshotEpoch())
            .int32(state.stateEpoch())
            .int32(state.leaderEpoch())
            .int64(state.startOffset())
            .int64(nowMs)
            .int64(nowMs);
    return new CoordinatorRecord(
        key(SNAPSHOT, key), Optional.of(finish(value, state, state.ranges().list())));
  }

  /**
   * Builds a ShareUpdate record with the written ranges and the epochs and start offset of the
   * resulting state.
   */
  static CoordinatorRecord update(
      SharePartitionKey key, SharePartitionState state, List<StateRange> written) {
    FieldWriter value =
        new FieldWriter()
            .int16(VERSION)
            .int32(state.snapshotEpoch())
            .int32(state.leaderEpoch())
            .int64(state.startOffset());
    return new CoordinatorRecord(key(UPDATE, key), Optional.of(finish(value, state, written)));
  }

  static CoordinatorRecord tombstone(SharePartitionKey key) {
    return new CoordinatorRecord(key(SNAPSHOT, key), Optional.empty());
  }

  private static Bytes key(int type, SharePartitionKey key) {
    return new FieldWriter()
        .int16(type)
        .string(key.group())
        .uuid(key.topicId())
        .int32(key.partition())
        .written();
  }

  private static Bytes finish(
      FieldWriter value, SharePartitionState state, List<StateRange> ranges) {
    value.compactCount(ranges.size());
    for (StateRange range : ranges) {
      Map<TaggedField, byte[]> tags = RangeTags.of(range);
      value.int64(range.firstOffset()).int64(range.lastOffset());
      value.int8(range.state().id()).int16(range.deliveryCount()).varint(tags.size());
      tags.forEach((tag, bytes) -> value.tagged(tag.number(), Bytes.of(bytes)));
    }
    int count = state.deliveryCompleteCount();
    return count < 0
        ? value.varint(0).written()
        : value.onlyTagged(COMPLETE_COUNT_TAG, new FieldWriter().int32(count).written()).written();
  }

  /** The states after a record. A record of an unknown type or version changes nothing. */
  static ShareStates replay(ShareStates states, CoordinatorRecord record) {
    FieldReader in =
        new FieldReader(ByteBuffer.wrap(record.key().array()), VERSION, Integer.MAX_VALUE);
    int type = in.int16();
    if (type != SNAPSHOT && type != UPDATE) {
      return states;
    }
    SharePartitionKey key = new SharePartitionKey(in.string(), in.uuid(), in.int32());
    if (record.value().isEmpty()) {
      return states.without(key);
    }
    FieldReader value =
        new FieldReader(ByteBuffer.wrap(record.value().get().array()), VERSION, VERSION);
    if (value.int16() != VERSION) {
      return states;
    }
    int snapshotEpoch = value.int32();
    if (type == SNAPSHOT) {
      return states.with(key, readSnapshot(value, snapshotEpoch));
    }
    // If a checkpoint has deleted the snapshot before an update, a later snapshot includes both.
    return states
        .find(key)
        .map(old -> states.with(key, old.updated(value.int32(), value.int64(), readRanges(value))))
        .orElse(states);
  }

  private static SharePartitionState readSnapshot(FieldReader value, int snapshotEpoch) {
    int stateEpoch = value.int32();
    int leaderEpoch = value.int32();
    long startOffset = value.int64();
    // The times at which the snapshot was created and written.
    value.int64();
    value.int64();
    return new SharePartitionState(
        stateEpoch, leaderEpoch, startOffset, StoredRanges.of(readRanges(value)), snapshotEpoch, 0);
  }

  private static List<StateRange> readRanges(FieldReader value) {
    List<StateRange> ranges = new ArrayList<>();
    for (int left = value.count(); left > 0; left--) {
      ranges.add(
          RangeTags.range(
              value.int64(), value.int64(), (byte) value.int8(), value.int16(), readTags(value)));
    }
    return ranges;
  }

  private static Function<TaggedField, Optional<byte[]>> readTags(FieldReader value) {
    Map<Integer, byte[]> fields = new HashMap<>();
    value.tagged((number, bytes) -> fields.put(number, Utils.toArray(bytes)));
    return tag -> Optional.ofNullable(fields.get(tag.number()));
  }
}
