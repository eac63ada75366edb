package io.barnabas.queues.deadletter;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.Header;

/** The parts of a source record that go into its dead letter. */
record RecordCopy(
    Optional<ByteBuffer> key,
    Optional<ByteBuffer> value,
    List<Header> headers,
    Optional<Omission> omission) {
  /** Why a dead letter lacks parts of its record. */
  enum Omission {
    /**
     * The omitted parts exceed the dead letter topic's batch size limit or the broker's buffer
     * limit.
     */
    TOO_LARGE,
    /** The source batch has a valid checksum, but its records cannot be decoded. */
    UNREADABLE,
    /** Retention, compaction or a truncation has removed the record. */
    DELETED
  }

  static RecordCopy omitted(Omission reason) {
    return new RecordCopy(Optional.empty(), Optional.empty(), List.of(), Optional.of(reason));
  }

  /**
   * Returns a copy that has only the record's headers, marked as having omitted a key and value
   * that were too large.
   */
  static RecordCopy onlyHeaders(List<Header> headers) {
    return new RecordCopy(
        Optional.empty(), Optional.empty(), headers, Optional.of(Omission.TOO_LARGE));
  }
}
