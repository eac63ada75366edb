package io.barnabas.queues.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** The fields that Barnabas adds to Kafka's state batches, both in requests and in records. */
public final class RangeTags {
  // Far above the tags that Kafka may assign.
  private static final int NOT_BEFORE = 10_000;
  private static final int CAUSE = 10_001;

  private RangeTags() {}

  /** The tagged fields of a range, in ascending order. Most ranges have none. */
  public static List<RawTaggedField> of(StateRange range) {
    List<RawTaggedField> tags = new ArrayList<>();
    if (range.notBeforeMs() != 0) {
      tags.add(
          new RawTaggedField(
              NOT_BEFORE, ByteBuffer.allocate(Long.BYTES).putLong(range.notBeforeMs()).array()));
    }
    if (range.cause() != DeadLetterCause.NONE) {
      tags.add(new RawTaggedField(CAUSE, new byte[] {range.cause().id()}));
    }
    return tags;
  }

  /**
   * The range of a state batch. Unknown tagged fields are ignored.
   *
   * @throws IllegalArgumentException if the state is unknown
   */
  public static StateRange range(
      long firstOffset,
      long lastOffset,
      byte state,
      short deliveryCount,
      List<RawTaggedField> tags) {
    long notBeforeMs = 0;
    DeadLetterCause cause = DeadLetterCause.NONE;
    for (RawTaggedField field : tags) {
      if (field.tag() == NOT_BEFORE && field.size() == Long.BYTES) {
        notBeforeMs = ByteBuffer.wrap(field.data()).getLong();
      } else if (field.tag() == CAUSE && field.size() == 1) {
        cause = DeadLetterCause.of(field.data()[0]);
      }
    }
    return new StateRange(
        firstOffset, lastOffset, DeliveryState.of(state), deliveryCount, notBeforeMs, cause);
  }
}
