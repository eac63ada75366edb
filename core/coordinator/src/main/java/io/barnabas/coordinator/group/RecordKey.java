package io.barnabas.coordinator.group;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** The key of a record of {@code __consumer_offsets}, in Kafka's format. */
sealed interface RecordKey {
  /** The older type of an offset's key, which has the same fields. */
  int OLD_OFFSET_TYPE = 0;

  int OFFSET_TYPE = 1;
  int GROUP_TYPE = 2;
  int CONSUMERS_TYPE = 3;
  int MEMBER_TYPE = 5;
  int TARGET_EPOCH_TYPE = 6;
  int TARGET_TYPE = 7;
  int CURRENT_TYPE = 8;
  int REGEX_TYPE = 16;

  /** A committed offset. */
  record OfOffset(String group, TopicPartition partition) implements RecordKey {
    @Override
    public Bytes encode() {
      return new FieldWriter()
          .int16(OFFSET_TYPE)
          .string(group)
          .string(partition.topic())
          .int32(partition.partition())
          .written();
    }
  }

  /** A group of the classic protocol. */
  record OfGroup(String group) implements RecordKey {
    @Override
    public Bytes encode() {
      return new FieldWriter().int16(GROUP_TYPE).string(group).written();
    }
  }

  /** A group of the consumer protocol. */
  record OfConsumers(String group) implements RecordKey {
    @Override
    public Bytes encode() {
      return new FieldWriter().int16(CONSUMERS_TYPE).string(group).written();
    }
  }

  /** A member of a consumer group. */
  record OfMember(String group, String member) implements RecordKey {
    @Override
    public Bytes encode() {
      return new FieldWriter().int16(MEMBER_TYPE).string(group).string(member).written();
    }
  }

  /** The epoch of a consumer group's targets. */
  record OfTargetEpoch(String group) implements RecordKey {
    @Override
    public Bytes encode() {
      return new FieldWriter().int16(TARGET_EPOCH_TYPE).string(group).written();
    }
  }

  /** The target of a consumer group's member. */
  record OfTarget(String group, String member) implements RecordKey {
    @Override
    public Bytes encode() {
      return new FieldWriter().int16(TARGET_TYPE).string(group).string(member).written();
    }
  }

  /** The current assignment of a consumer group's member. */
  record OfCurrent(String group, String member) implements RecordKey {
    @Override
    public Bytes encode() {
      return new FieldWriter().int16(CURRENT_TYPE).string(group).string(member).written();
    }
  }

  /** The topics that a regular expression of a consumer group matches. */
  record OfRegex(String group, String regex) implements RecordKey {
    @Override
    public Bytes encode() {
      return new FieldWriter().int16(REGEX_TYPE).string(group).string(regex).written();
    }
  }

  /** The parts of a streams group, with the types of their keys. */
  enum StreamsPart {
    EPOCH(17, false),
    MEMBER(19, true),
    TARGET_EPOCH(20, false),
    TARGET(21, true),
    CURRENT(22, true),
    TOPOLOGY(23, false);

    private final int type;
    private final boolean isOfMember;

    StreamsPart(int type, boolean isOfMember) {
      this.type = type;
      this.isOfMember = isOfMember;
    }
  }

  /**
   * A part of a streams group.
   *
   * @param member empty for a part of the whole group
   */
  record OfStreams(StreamsPart part, String group, String member) implements RecordKey {
    @Override
    public Bytes encode() {
      FieldWriter key = new FieldWriter().int16(part.type).string(group);
      return (part.isOfMember ? key.string(member) : key).written();
    }
  }

  /** Something that this release does not know. */
  record Unknown(int type, Bytes all) implements RecordKey {
    @Override
    public Bytes encode() {
      return all;
    }
  }

  /** The key's bytes. */
  Bytes encode();

  /** The key that has these bytes. */
  static RecordKey decode(Bytes key) {
    ByteBuffer bytes = ByteBuffer.wrap(key.array());
    int type = bytes.getShort();
    FieldReader in = new FieldReader(bytes, 0, Integer.MAX_VALUE);
    return switch (type) {
      case OLD_OFFSET_TYPE, OFFSET_TYPE -> {
        String group = in.string();
        yield new OfOffset(group, new TopicPartition(in.string(), in.int32()));
      }
      case GROUP_TYPE -> new OfGroup(in.string());
      case CONSUMERS_TYPE -> new OfConsumers(in.string());
      case MEMBER_TYPE -> new OfMember(in.string(), in.string());
      case TARGET_EPOCH_TYPE -> new OfTargetEpoch(in.string());
      case TARGET_TYPE -> new OfTarget(in.string(), in.string());
      case CURRENT_TYPE -> new OfCurrent(in.string(), in.string());
      case REGEX_TYPE -> new OfRegex(in.string(), in.string());
      default -> ofStreams(type, in).orElseGet(() -> new Unknown(type, key));
    };
  }

  private static Optional<RecordKey> ofStreams(int type, FieldReader in) {
    return Arrays.stream(StreamsPart.values())
        .filter(part -> part.type == type)
        .findFirst()
        .map(part -> new OfStreams(part, in.string(), part.isOfMember ? in.string() : ""));
  }
}
