package io.barnabas.log.batch;

import java.io.IOException;
import java.util.Optional;

/**
 * A further check of one batch's records. It runs in the log's own pass over them, so a compressed
 * batch is unpacked once. No lock is held, so it may wait.
 */
public interface RecordCheck {
  /** In the order in which a record has them. */
  enum Field {
    KEY,
    VALUE,
    HEADER_NAME,
    HEADER_VALUE
  }

  /** The bytes of the present field. */
  interface Bytes {
    int next() throws IOException;
  }

  /**
   * Reads as much of a field's beginning as it needs.
   *
   * @param length at most so many bytes may be read; -1 for null
   */
  void field(Field field, int length, Bytes bytes) throws IOException;

  /**
   * Why the record that has just been read is invalid, as a sentence for the producer.
   *
   * @throws org.apache.kafka.common.errors.ApiException to refuse the batch with another error
   */
  Optional<String> endRecord();
}
