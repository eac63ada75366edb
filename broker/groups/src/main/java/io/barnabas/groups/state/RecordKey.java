package io.barnabas.groups.state;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.FieldReader;
import io.barnabas.coordinator.FieldWriter;
import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicPartition;

/** The key of a record of {@code __consumer_offsets}, in Kafka's format. */
public sealed interface RecordKey {
  /** The older type of an offset's key, which has the same fields. */
  int OLD_OFFSET_TYPE = 0;

  int OFFSET_TYPE = 1;
  int GROUP_TYPE = 2;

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

  record OfGroup(String group) implements RecordKey {
    @Override
    public Bytes encode() {
      return new FieldWriter().int16(GROUP_TYPE).string(group).written();
    }
  }

  /** A key of another type of group, or one that this release does not know. */
  record Other(int type, Bytes all) implements RecordKey {
    @Override
    public Bytes encode() {
      return all;
    }

    /** Reads the fields after the type. */
    public FieldReader fields() {
      return new FieldReader(
          ByteBuffer.wrap(all.array()).position(Short.BYTES), 0, Integer.MAX_VALUE);
    }
  }

  Bytes encode();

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
      default -> new Other(type, key);
    };
  }
}
