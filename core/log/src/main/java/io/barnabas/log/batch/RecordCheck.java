package io.barnabas.log.batch;

import java.io.IOException;
import java.util.Optional;

/**
 * An additional check of one batch's records, such as schema validation. It runs during the log's
 * own pass over the records, so a compressed batch is decompressed only once. No lock is held, so
 * the check may block.
 */
public interface RecordCheck {
  /**
   * The length of a key's or value's head: its first bytes, read as an unsigned big-endian number.
   */
  int HEAD_BYTES = 5;

  /** Stands for the head (the first five bytes) of a key or value that is null. */
  long NULL = -1;

  /** Stands for the head of a key or value that is shorter than {@link #HEAD_BYTES}. */
  long SHORT = -2;

  /** Reads the bytes of the current record header's name or value. */
  interface Bytes {
    int next() throws IOException;

    /** Reads the next eight bytes as a big-endian number. */
    long nextLong() throws IOException;
  }

  /** Receives the name of a record header. The check may read up to {@code length} bytes of it. */
  void headerName(int length, Bytes bytes) throws IOException;

  /**
   * Receives the value of the record header whose name was just passed. The check may read up to
   * {@code length} bytes, and a length of -1 means null.
   */
  void headerValue(int length, Bytes bytes) throws IOException;

  /**
   * Is called at the end of each record. Returns a sentence that tells the producer why the record
   * is invalid, or empty if it is valid.
   *
   * @throws org.apache.kafka.common.errors.ApiException to refuse the batch with another error
   */
  Optional<String> endRecord(long keyHead, long valueHead);
}
