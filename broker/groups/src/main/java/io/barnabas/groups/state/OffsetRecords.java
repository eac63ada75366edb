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
 * Encodes and decodes committed offsets in Kafka's OffsetCommitValue format.
 *
 * <p>Versions 0 to 4 are read, and version 4 is written, with a client-specified expiry time in a
 * tagged field that Kafka and the first release of Barnabas ignore. Those two write version 1 for
 * such an offset, which has no topic ID. So does this release while the feature level allows nodes
 * of the first release.
 */
public final class OffsetRecords {
  private static final int WITH_EXPIRY = 1;
  private static final int FIRST_WITH_EPOCH = 3;
  private static final int NEWEST = 4;
  private static final int TOPIC_ID_TAG = 0;
  private static final int UUID_BYTES = 16;

  /** The tag of the field that holds an offset's expiry time. */
  private static final int EXPIRY_TAG = 10_000;

  /**
   * The lowest level of {@code barnabas.version} at which all nodes read the tagged expiry time.
   */
  private static final short FIRST_WITH_EXPIRY_TAG = 1;

  private static final int NO_EPOCH = -1;
  private static final long NEVER = -1;

  private OffsetRecords() {}

  /**
   * Builds the record for a committed offset.
   *
   * @param release the level of {@code barnabas.version}, which selects a format that all nodes can
   *     read completely
   */
  public static CoordinatorRecord of(
      String group, TopicPartition partition, CommittedOffset offset, short release) {
    FieldWriter value =
        canStoreTopicId(offset, release)
            ? inNewestVersion(offset)
            : inVersion1(offset, offset.expiresMs().orElse(NEVER));
    return new CoordinatorRecord(
        new RecordKey.OfOffset(group, partition).encode(), Optional.of(value.written()));
  }

  /**
   * Returns the lowest level of {@code barnabas.version} whose record format can hold all fields of
   * the offset.
   */
  static short minFeatureLevelFor(CommittedOffset offset) {
    boolean fitsVersion1 =
        offset.topicId().equals(Uuid.ZERO_UUID) && offset.leaderEpoch() == NO_EPOCH;
    return offset.expiresMs().isEmpty() || fitsVersion1 ? 0 : FIRST_WITH_EXPIRY_TAG;
  }

  public static boolean canStoreTopicId(CommittedOffset offset, short release) {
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
  public static CoordinatorRecord tombstone(String group, TopicPartition partition) {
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
