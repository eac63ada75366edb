package io.barnabas.bench.transactions;

import io.barnabas.bench.trial.NodesTrial;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Each record's value begins with a number, so that a reader finds lost and repeated ones. */
final class NumberedRecords {
  static final int VALUE_BYTES = 100;

  /** The number of records that no reader may get. */
  static final int ABORTED = -1;

  private NumberedRecords() {}

  static byte[] value(int number) {
    return ByteBuffer.allocate(VALUE_BYTES).putInt(number).array();
  }

  /** Numbers that follow each other go to the partitions in turn. */
  static ProducerRecord<byte[], byte[]> to(String topic, int number) {
    int partition = Math.floorMod(number, NodesTrial.PARTITIONS);
    return new ProducerRecord<>(topic, partition, null, value(number));
  }

  static int number(byte[] value) {
    return ByteBuffer.wrap(value).getInt();
  }

  /** Fails unless the topic's committed records have each number below {@code count} once. */
  static void check(NodesTrial trial, String topic, int count) throws IOException {
    try (CommittedReader reader = new CommittedReader(trial, topic)) {
      read(reader, count, _ -> {});
    }
  }

  /** The same while the records are written. The listener gets each number as it arrives. */
  static void read(CommittedReader reader, int count, IntConsumer listener) throws IOException {
    BitSet seen = new BitSet(count);
    reader.read(
        count,
        record -> {
          int number = number(record.value());
          if (number < 0 || number >= count || seen.get(number)) {
            throw new IOException(
                record.topic() + " has a repeated or uncommitted record: number " + number);
          }
          seen.set(number);
          listener.accept(number);
        });
  }
}
