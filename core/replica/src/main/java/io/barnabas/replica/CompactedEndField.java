package io.barnabas.replica;

import io.barnabas.reports.tags.TaggedField;
import org.apache.kafka.common.protocol.Message;

/**
 * The tagged field with an offset of {@link CompactedEnds}, in a partition of a follower's fetch
 * request and of its response. Kafka has no such field, and older releases ignore it.
 */
public final class CompactedEndField {

  private CompactedEndField() {}

  /** Adds an offset to a partition, unless it is {@link CompactedEnds#NONE}. */
  public static void add(Message partition, long offset) {
    if (offset != CompactedEnds.NONE) {
      TaggedField.COMPACTED_END.putLong(partition, offset);
    }
  }

  /** The offset in a partition, or {@link CompactedEnds#NONE}. */
  public static long in(Message partition) {
    return TaggedField.COMPACTED_END.findLong(partition).orElse(CompactedEnds.NONE);
  }
}
