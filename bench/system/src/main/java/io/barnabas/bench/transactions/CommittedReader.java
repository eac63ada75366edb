package io.barnabas.bench.transactions;

import io.barnabas.bench.client.Deadline;
import io.barnabas.bench.trial.NodesTrial;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Reads the committed records of a topic from its start. For one thread at a time. */
final class CommittedReader implements AutoCloseable {
  static final Duration POLL = Duration.ofMillis(100);

  /** Fails if a record is wrong. */
  interface Check {
    void accept(ConsumerRecord<byte[], byte[]> record) throws IOException;
  }

  private final String topic;
  private final KafkaConsumer<byte[], byte[]> consumer;

  CommittedReader(NodesTrial trial, String topic) {
    this.topic = topic;
    consumer = trial.consumer(Map.of());
    List<TopicPartition> partitions =
        consumer.partitionsFor(topic).stream()
            .map(each -> new TopicPartition(topic, each.partition()))
            .toList();
    consumer.assign(partitions);
  }

  /**
   * Reads the next records, and fails if the topic has fewer or more.
   *
   * @return when the last of them arrived, by {@link System#nanoTime()}
   */
  long read(int count, Check check) throws IOException {
    int left = count;
    Deadline deadline = Deadline.fromNow();
    while (left > 0) {
      ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
      for (ConsumerRecord<byte[], byte[]> record : records) {
        check.accept(record);
      }
      left -= records.count();
      if (records.isEmpty()) {
        deadline.check(topic + " lacks " + left + " of " + count + " records");
      } else {
        deadline = Deadline.fromNow();
      }
    }
    long arrivedNanos = System.nanoTime();
    int surplus = countRest() - left;
    if (surplus > 0) {
      throw new IOException(topic + " has " + surplus + " records more than " + count);
    }
    return arrivedNanos;
  }

  private int countRest() throws IOException {
    Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
    Deadline deadline = Deadline.fromNow();
    int rest = 0;
    while (ends.entrySet().stream()
        .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
      deadline.check("the end of " + topic + " is not reached");
      rest += consumer.poll(POLL).count();
    }
    return rest;
  }

  @Override
  public void close() {
    consumer.close();
  }
}
