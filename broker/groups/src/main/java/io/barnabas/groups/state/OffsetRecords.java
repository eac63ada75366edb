package io.barnabas.groups.state;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Committed offsets as records, in Kafka's format OffsetCommitValue.
 *
 * <p>Versions 0 to 4 are read, and 4 is written. An offset with a time of its own to be forgotten
 * has that in a tagged field, which Kafka and the first release of Barnabas read past. Both write
 * version 1 for it, which has no place for the topic's id; so does this release as long as nodes of
 * the first one may have to read it.
 */
public final class OffsetRecords {
  private static final int WITH_EXPIRY = 1;
  private static final int FIRST_WITH_EPOCH = 3;
  private static final int NEWEST = 4;
  private static final int TOPIC_ID_TAG = 0;
  private static final int UUID_BYTES = 16;

  /** When the offset is to be forgotten. */
  private static final int EXPIRY_TAG = 10_000;

  /** The level of {@code barnabas.version} whose nodes know the tag. */
  private static final short FIRST_WITH_EXPIRY_TAG = 1;

  private static final int NO_EPOCH = -1;
  private static final long NEVER = -1;

  private OffsetRecords() {}

  /**
   * The record of an offset.
   *
   * @param release the level of {@code barnabas.version}: its nodes know all that the record says
   */
  public static CoordinatorRecord of(
      String group, TopicPartition partition, CommittedOffset offset, short release) {
    FieldWriter value =
        hasTopicId(offset, release)
            ? inNewestVersion(offset)
            : inVersion1(offset, offset.expiresMs().orElse(NEVER));
    return new CoordinatorRecord(
        new RecordKey.OfOffset(group, partition).encode(), Optional.of(value.written()));
  }

  /** The lowest level of {@code barnabas.version} whose nodes know all of an offset. */
  static short release(CommittedOffset offset) {
    boolean fitsVersion1 =
        offset.topicId().equals(Uuid.ZERO_UUID) && offset.leaderEpoch() == NO_EPOCH;
    return offset.expiresMs().isEmpty() || fitsVersion1 ? 0 : FIRST_WITH_EXPIRY_TAG;
  }

  public static boolean hasTopicId(CommittedOffset offset, short release) {
    return release >= FIRST_WITH_EXPIRY_TAG || offset.expiresMs().isEmpty();
  }

  private static FieldWriter inVersion1(CommittedOffset offset, long expiresMs) {
    return new FieldWriter()
        .int16(WITH_EXPIRY)
        .int64(offset.offset())
        .string(offset.metadata())
        .int64(offset.committedMs())
        .int64(expiresMs);
  }

  private static FieldWriter inNewestVersion(CommittedOffset offset) {
    boolean hasTopicId = !offset.topicId().equals(Uuid.ZERO_UUID);
    FieldWriter value =
        new FieldWriter()
            .int16(NEWEST)
            .int64(offset.offset())
            .int32(offset.leaderEpoch())
            .compactString(offset.metadata())
            .int64(offset.committedMs())
            .varint((hasTopicId ? 1 : 0) + (offset.expiresMs().isPresent() ? 1 : 0));
    if (hasTopicId) {
      value.varint(TOPIC_ID_TAG).varint(UUID_BYTES).uuid(offset.topicId());
    }
    offset.expiresMs().ifPresent(at -> value.varint(EXPIRY_TAG).varint(Long.BYTES).int64(at));
    return value;
  }

  /** The record that deletes an offset. */
  public static CoordinatorRecord gone(String group, TopicPartition partition) {
    return new CoordinatorRecord(
        new RecordKey.OfOffset(group, partition).encode(), Optional.empty());
  }

  public static CommittedOffset decode(Bytes value) {
    ByteBuffer bytes = ByteBuffer.wrap(value.array());
    int version = bytes.getShort();
    if (version < 0 || version > NEWEST) {
      throw new IllegalArgumentException("OffsetCommitValue has no version " + version);
    }
    FieldReader in = new FieldReader(bytes, version, NEWEST);
    long offset = in.int64();
    int leaderEpoch = version >= FIRST_WITH_EPOCH ? in.int32() : NO_EPOCH;
    String metadata = in.string();
    long committedMs = in.int64();
    long[] expiresMs = {version == WITH_EXPIRY ? in.int64() : NEVER};
    Uuid[] topicId = {Uuid.ZERO_UUID};
    in.tagged((tag, field) -> {
      if (tag == TOPIC_ID_TAG && field.remaining() == UUID_BYTES) {
        topicId[0] = new Uuid(field.getLong(), field.getLong());
      } else if (tag == EXPIRY_TAG && field.remaining() == Long.BYTES) {
        expiresMs[0] = field.getLong();
      }
    });
    return new CommittedOffset(
        offset,
        leaderEpoch,
        metadata,
        committedMs,
        expiresMs[0] == NEVER ? OptionalLong.empty() : OptionalLong.of(expiresMs[0]),
        topicId[0]);
  }
}
