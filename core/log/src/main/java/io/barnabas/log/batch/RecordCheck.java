package io.barnabas.log.batch;

import java.io.IOException;
import java.util.Optional;

/**
 * A further check of one batch's records. It runs in the log's own pass over them, so a compressed
 * batch is unpacked once. No lock is held, so it may wait.
 */
public interface RecordCheck {
  /** So many first bytes of a key or a value are its head: a number, big-endian and unsigned. */
  int HEAD_BYTES = 5;

  /** The head of a key or a value that is null. */
  long NULL = -1;

  /** The head of one that has too few bytes. */
  long SHORT = -2;

  /** The bytes of the present header's name or value. */
  interface Bytes {
    int next() throws IOException;

    /** The next eight, big-endian. */
    long nextLong() throws IOException;
  }

  /** Reads as much of a header's name as it needs, and at most so many bytes. */
  void headerName(int length, Bytes bytes) throws IOException;

  /** The same for the value of that header. The length of null is -1. */
  void headerValue(int length, Bytes bytes) throws IOException;

  /**
   * Why the record that has just been read is invalid, as a sentence for the producer.
   *
   * @throws org.apache.kafka.common.errors.ApiException to refuse the batch with another error
   */
  Optional<String> endRecord(long keyHead, long valueHead);
}
