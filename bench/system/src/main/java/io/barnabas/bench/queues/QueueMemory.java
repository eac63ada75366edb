package io.barnabas.bench.queues;

import io.barnabas.bench.client.Workers;
import io.barnabas.bench.meter.LiveHeap;
import io.barnabas.bench.trial.NodesTrial;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/**
 * The live heap while groups of one member hold records. Each member has accepted every other
 * record, so a broker cannot keep the rest as one range.
 */
final class QueueMemory {
  private static final int GROUPS = 20;
  private static final int HELD_RECORDS = 100;
  private static final int FACTOR = 10;
  private static final int TOPIC_RECORDS = 10_000;
  private static final Duration FIRST_POLL = Duration.ofMillis(Until.LIMIT_MS);

  private QueueMemory() {}

  /** The further groups come last, because share groups do not expire. */
  static void run(NodesTrial trial) throws Exception {
    List<String> all = IntStream.range(0, FACTOR * GROUPS).mapToObj(i -> "holders-" + i).toList();
    try (QueueTopic topic = new QueueTopic(trial, all)) {
      topic.fill(TOPIC_RECORDS);
      measure(trial, topic, all.subList(0, GROUPS), HELD_RECORDS);
      measure(trial, topic, all.subList(0, GROUPS), FACTOR * HELD_RECORDS);
      measure(trial, topic, all, HELD_RECORDS);
    }
  }

  private static void measure(NodesTrial trial, QueueTopic topic, List<String> groups, int held)
      throws Exception {
    CountDownLatch holding = new CountDownLatch(groups.size());
    CountDownLatch measured = new CountDownLatch(1);
    Map<String, String> settings =
        Map.of(
            "share.acknowledgement.mode", "explicit",
            "share.acquire.mode", "record_limit",
            "max.poll.records", Integer.toString(2 * held));
    List<Workers.Job> jobs = new ArrayList<>();
    for (String group : groups) {
      jobs.add(() -> {
        try (KafkaShareConsumer<byte[], byte[]> consumer = topic.consumer(group, settings)) {
          ConsumerRecords<byte[], byte[]> records = consumer.poll(FIRST_POLL);
          if (records.count() != 2 * held) {
            throw new IOException(group + " got " + records.count() + " of " + 2 * held);
          }
          acceptEveryOther(consumer, records, 1);
          holding.countDown();
          measured.await();
          // This fails if the locks have not lasted.
          acceptEveryOther(consumer, records, 0);
        }
      });
    }
    jobs.add(() -> {
      holding.await();
      trial.add(
          groups.size() + " share groups, " + held + " records in flight each: live heap, KiB",
          LiveHeap.bytes(trial.nodes()) / 1024.0);
      measured.countDown();
    });
    Workers.run(jobs);
  }

  private static void acceptEveryOther(
      KafkaShareConsumer<byte[], byte[]> consumer,
      ConsumerRecords<byte[], byte[]> records,
      int parity) {
    for (ConsumerRecord<byte[], byte[]> record : records) {
      if (record.offset() % 2 == parity) {
        consumer.acknowledge(record);
      }
    }
    for (var error : consumer.commitSync().values()) {
      if (error.isPresent()) {
        throw error.get();
      }
    }
  }
}
