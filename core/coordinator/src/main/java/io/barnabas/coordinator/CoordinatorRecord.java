package io.barnabas.coordinator;

import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * A record of an internal topic.
 *
 * @param key names a part of the state
 * @param value that part from now on; empty if it is deleted
 */
public record CoordinatorRecord(Bytes key, Optional<Bytes> value) {
  /** More than any record needs besides its key and value. */
  private static final int OVERHEAD_BYTES = 32;

  /** A copy of a record of a log, which must have a key. */
  public static CoordinatorRecord of(Record read) {
    return new CoordinatorRecord(
        Bytes.of(Utils.toArray(read.key())),
        read.hasValue() ? Optional.of(Bytes.of(Utils.toArray(read.value()))) : Optional.empty());
  }

  /** The most bytes that the record can take in a batch. */
  public int maxBytes() {
    return OVERHEAD_BYTES + key.size() + value.map(Bytes::size).orElse(0);
  }
}
