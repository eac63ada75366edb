package io.barnabas.replica;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The tagged field with an offset of {@link CompactedEnds}, in a partition of a follower's fetch
 * request and of its response. Kafka has no such field, and older releases ignore it.
 */
public final class CompactedEndField {
  private static final int TAG = 10_000;

  private CompactedEndField() {}

  /** Adds an offset to a partition, unless it is {@link CompactedEnds#NONE}. */
  public static void add(Message partition, long offset) {
    if (offset != CompactedEnds.NONE) {
      byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(offset).array();
      partition.unknownTaggedFields().add(new RawTaggedField(TAG, bytes));
    }
  }

  /** The offset in a partition, or {@link CompactedEnds#NONE}. */
  public static long in(Message partition) {
    for (RawTaggedField field : partition.unknownTaggedFields()) {
      if (field.tag() == TAG && field.size() == Long.BYTES) {
        return ByteBuffer.wrap(field.data()).getLong();
      }
    }
    return CompactedEnds.NONE;
  }
}
