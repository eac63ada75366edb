package io.barnabas.api;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/** The committed offsets in one partition of {@code __consumer_offsets}. Immutable. */
public interface OffsetsSnapshot {
  interface Offset {
    Uuid topicId();

    long offset();

    String metadata();
  }

  /** Returns the committed offsets, keyed by group ID, then topic name, then partition number. */
  Map<String, ? extends Map<String, ? extends Map<Integer, ? extends Offset>>> byGroup();
}
