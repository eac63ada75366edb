package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.check.Transaction;
import io.barnabas.chaos.check.Transaction.End;
import io.barnabas.chaos.check.Transaction.Input;
import io.barnabas.chaos.clients.TransactionalProducer.Draft;
import io.barnabas.chaos.clients.TransactionalProducer.Intent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * A consume-transform-produce loop in a group. It writes one output for each input, and commits the
 * inputs' offsets in the same transaction. One thread.
 */
final class Transformer implements Runnable {
  private static final String GROUP = "transformers";
  private static final Duration POLL = Duration.ofMillis(200);
  private static final long PAUSE_MS = 50;

  private final Workload work;
  private final String name;
  private final Flow flow;
  private final BooleanSupplier stopped;
  private final Random random;
  private final TransactionalProducer producer;

  /** Whether the consumer may have passed records without a commit of their offsets. */
  private boolean mustRewind;

  /** The partitions that transformers read, and those that they write. */
  record Flow(List<Part> inputs, List<Part> outputs) {}

  /**
   * A transformer.
   *
   * @param stopped whether it shall end, which is later than for the other clients
   * @param history takes each transaction after its end
   */
  Transformer(
      Workload work, int index, Flow flow, BooleanSupplier stopped, Consumer<Transaction> history) {
    this.work = work;
    this.name = "transformer-" + index;
    this.flow = flow;
    this.stopped = stopped;
    this.random = new Random(work.seed() * 41 + index);
    this.producer = new TransactionalProducer(work, name, random, history);
  }

  @Override
  public void run() {
    try (producer;
        KafkaConsumer<byte[], byte[]> consumer = consumer(work.clients())) {
      consumer.subscribe(flow.inputs().stream().map(part -> part.id().topic()).distinct().toList());
      while (!stopped.getAsBoolean()) {
        try {
          step(consumer);
        } catch (KafkaException e) {
          work.trouble().add("transformer", e);
        }
        Thread.sleep(PAUSE_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void step(KafkaConsumer<byte[], byte[]> consumer) throws InterruptedException {
    // First, because the group's offsets are pending until the last transaction has ended.
    producer.prepare();
    if (mustRewind) {
      committed(consumer, consumer.assignment()).forEach(consumer::seek);
    }
    mustRewind = true;
    ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
    mustRewind = !records.isEmpty() && transform(consumer, records) != End.COMMITTED;
  }

  private End transform(
      KafkaConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records)
      throws InterruptedException {
    List<Draft> drafts = new ArrayList<>();
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (TopicPartition id : records.partitions()) {
      Part input = work.parts().of(id);
      // A session for each poll, because this consumer goes back after an abort.
      PartitionHistory.Session session = input.history().session(name);
      for (ConsumerRecord<byte[], byte[]> record : records.records(id)) {
        session.read(record.offset(), Reader.value(record));
        Part output = flow.outputs().get(random.nextInt(flow.outputs().size()));
        drafts.add(new Draft(output, Optional.of(new Input(input.id(), record.offset()))));
        offsets.put(id, new OffsetAndMetadata(record.offset() + 1));
      }
    }
    return producer.transact(
        Intent.draw(random),
        drafts,
        open -> open.sendOffsetsToTransaction(offsets, consumer.groupMetadata()));
  }

  /** The group's offsets, 0 where it has none. Waits while a transaction has pending ones. */
  static Map<TopicPartition, Long> committed(
      KafkaConsumer<?, ?> consumer, Set<TopicPartition> ids) {
    Map<TopicPartition, OffsetAndMetadata> told = consumer.committed(ids);
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (TopicPartition id : ids) {
      OffsetAndMetadata offset = told.get(id);
      offsets.put(id, offset == null ? 0 : offset.offset());
    }
    return offsets;
  }

  /** A consumer with the id of the transformers' group. */
  static KafkaConsumer<byte[], byte[]> consumer(Clients clients) {
    return clients.consumer(
        IsolationLevel.READ_COMMITTED,
        Map.of(
            "group.id", GROUP,
            "auto.offset.reset", "earliest",
            "max.poll.records", 1_000,
            "session.timeout.ms", 6_000,
            "heartbeat.interval.ms", 1_000,
            // The consumer waits as long for the response of a frozen node to its JoinGroup.
            "max.poll.interval.ms", 15_000));
  }
}
