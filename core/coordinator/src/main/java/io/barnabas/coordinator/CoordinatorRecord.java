package io.barnabas.coordinator;

import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * A record of a coordinator's internal topic.
 *
 * @param key identifies a part of the coordinator's state
 * @param value the new value of that part; empty for a tombstone, which deletes it
 */
public record CoordinatorRecord(Bytes key, Optional<Bytes> value) {
  /** An upper bound of the bytes that a record takes in a batch besides its key and value. */
  private static final int OVERHEAD_BYTES = 32;

  /** Copies the key and value of a record that was read from a log. The record must have a key. */
  public static CoordinatorRecord of(Record read) {
    return new CoordinatorRecord(
        Bytes.of(Utils.toArray(read.key())),
        read.hasValue() ? Optional.of(Bytes.of(Utils.toArray(read.value()))) : Optional.empty());
  }

  /** Returns an upper bound of the bytes that this record takes in a batch. */
  public int maxBytes() {
    return OVERHEAD_BYTES + key.size() + value.map(Bytes::size).orElse(0);
  }
}
