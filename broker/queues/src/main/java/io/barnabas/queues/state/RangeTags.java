package io.barnabas.queues.state;

import io.barnabas.reports.tags.TaggedField;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** The fields that Barnabas adds to Kafka's state batches, both in requests and in records. */
public final class RangeTags {
  private RangeTags() {}

  /**
   * Encodes a range's back-off end and dead letter cause as tagged fields, in tag order. Most
   * ranges have neither.
   */
  public static Map<TaggedField, byte[]> of(StateRange range) {
    Map<TaggedField, byte[]> tags = new TreeMap<>();
    if (range.notBeforeMs() != 0) {
      tags.put(
          TaggedField.RANGE_NOT_BEFORE,
          ByteBuffer.allocate(Long.BYTES).putLong(range.notBeforeMs()).array());
    }
    if (range.cause() != DeadLetterCause.NONE) {
      tags.put(TaggedField.RANGE_CAUSE, new byte[] {range.cause().id()});
    }
    return tags;
  }

  /**
   * Builds a range from the fields and tags of one of Kafka's state batches. Unknown tags are
   * ignored.
   *
   * @throws IllegalArgumentException if the delivery state is unknown
   */
  public static StateRange range(
      long firstOffset,
      long lastOffset,
      byte state,
      short deliveryCount,
      Function<TaggedField, Optional<byte[]>> tags) {
    long notBeforeMs =
        tags.apply(TaggedField.RANGE_NOT_BEFORE)
            .filter(bytes -> bytes.length == Long.BYTES)
            .map(bytes -> ByteBuffer.wrap(bytes).getLong())
            .orElse(0L);
    DeadLetterCause cause =
        tags.apply(TaggedField.RANGE_CAUSE)
            .filter(bytes -> bytes.length == 1)
            .map(bytes -> DeadLetterCause.of(bytes[0]))
            .orElse(DeadLetterCause.NONE);
    return new StateRange(
        firstOffset, lastOffset, DeliveryState.of(state), deliveryCount, notBeforeMs, cause);
  }
}
