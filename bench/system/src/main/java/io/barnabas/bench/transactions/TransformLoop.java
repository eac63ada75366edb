package io.barnabas.bench.transactions;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.client.Latencies;
import io.barnabas.bench.client.Workers;
import io.barnabas.bench.trial.NodesTrial;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;

/**
 * The latency through a consume-transform-produce loop. A source writes records at a fixed rate.
 * The loop writes the records of each poll to another topic, in one transaction with their offsets.
 * A record's latency counts from when it was due at the source until a reader has it as committed.
 */
final class TransformLoop {
  private static final String INPUT = "loop-input";
  private static final String OUTPUT = "loop-output";
  private static final int PER_SECOND = 500;
  private static final long INTERVAL_NANOS = 1_000_000_000L / PER_SECOND;
  private static final String FIGURE =
      "consume-transform-produce, " + PER_SECOND + "/s of " + NumberedRecords.VALUE_BYTES + " B";

  private TransformLoop() {}

  static void run(NodesTrial trial) throws Exception {
    trial.topics().create(INPUT, NodesTrial.PARTITIONS);
    trial.topics().create(OUTPUT, NodesTrial.PARTITIONS);
    int warmUp = trial.sizes().fixedRateSeconds() * PER_SECOND / 3;
    int records = warmUp + trial.sizes().fixedRateSeconds() * PER_SECOND;
    Latencies latencies = new Latencies(records);
    try (Producer<byte[], byte[]> source = trial.producer(Map.of("linger.ms", "0"));
        Consumer<byte[], byte[]> consumer = trial.consumer(Map.of("group.id", "loop"));
        Producer<byte[], byte[]> producer = trial.producer(Map.of("transactional.id", "loop"));
        CommittedReader reader = new CommittedReader(trial, OUTPUT)) {
      source.partitionsFor(INPUT);
      producer.initTransactions();
      join(consumer);
      long firstDueNanos = System.nanoTime();
      IntToLongFunction dueNanos = number -> firstDueNanos + number * INTERVAL_NANOS;
      Workers.run(
          List.of(
              () -> write(source, records, dueNanos),
              () -> transform(consumer, producer, records),
              () ->
                  NumberedRecords.read(
                      reader,
                      records,
                      number -> latencies.add(System.nanoTime() - dueNanos.applyAsLong(number)))));
      checkOffsets(consumer, records);
    }
    latencies.report(trial, FIGURE, warmUp);
  }

  private static void join(Consumer<byte[], byte[]> consumer) throws IOException {
    consumer.subscribe(List.of(INPUT));
    Deadline deadline = Deadline.fromNow();
    while (consumer.assignment().isEmpty()) {
      deadline.check("the loop has no partitions");
      consumer.poll(CommittedReader.POLL);
    }
  }

  /** The reader misses a record that has failed here. */
  private static void write(
      Producer<byte[], byte[]> source, int records, IntToLongFunction dueNanos) {
    for (int number = 0; number < records; number++) {
      Deadline.awaitTime(dueNanos.applyAsLong(number));
      var _ = source.send(NumberedRecords.to(INPUT, number));
    }
  }

  private static void transform(
      Consumer<byte[], byte[]> consumer, Producer<byte[], byte[]> producer, int records) {
    int left = records;
    while (left > 0) {
      ConsumerRecords<byte[], byte[]> polled = consumer.poll(CommittedReader.POLL);
      if (!polled.isEmpty()) {
        producer.beginTransaction();
        for (ConsumerRecord<byte[], byte[]> record : polled) {
          var _ = producer.send(NumberedRecords.to(OUTPUT, NumberedRecords.number(record.value())));
        }
        producer.sendOffsetsToTransaction(polled.nextOffsets(), consumer.groupMetadata());
        producer.commitTransaction();
        left -= polled.count();
      }
    }
  }

  /** The input has no markers, so its offsets count its records. */
  private static void checkOffsets(Consumer<byte[], byte[]> consumer, int records)
      throws IOException {
    long committed =
        consumer.committed(consumer.assignment()).values().stream()
            .filter(Objects::nonNull)
            .mapToLong(OffsetAndMetadata::offset)
            .sum();
    if (committed != records) {
      throw new IOException("the loop's offsets cover " + committed + " records of " + records);
    }
  }
}
