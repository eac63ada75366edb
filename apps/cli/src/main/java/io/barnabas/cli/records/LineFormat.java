package io.barnabas.cli.records;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Turns the lines of an input into records, in their order. Not thread-safe. */
sealed interface LineFormat permits PlainLines, JsonLines {
  /**
   * The record of a line; empty if the line stands for none.
   *
   * @param number of the line, from 1
   * @throws io.barnabas.admin.AdminException if the line is malformed
   */
  Optional<ProducerRecord<byte[], byte[]>> parseLine(byte[] line, long number);

  /**
   * Checks, after the last line, that no record is incomplete.
   *
   * @throws io.barnabas.admin.AdminException if the input ends inside a record
   */
  default void checkInputComplete() {}

  /** Returns warnings about probable mistakes in the input read so far, such as CRLF line ends. */
  default List<String> warnings() {
    return List.of();
  }
}
