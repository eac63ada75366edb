package io.barnabas.chaos.scenario.limits;

import io.barnabas.chaos.clients.Repeater;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Kafka's Java consumer, which reads one partition from its start to its end, again and again. */
final class CirclingConsumer implements ThrottledClient {
  private static final Duration POLL = Duration.ofMillis(100);

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final TopicPartition partition;
  private final long endOffset;
  private final AtomicLong bytes = new AtomicLong();
  private final Repeater reading;

  CirclingConsumer(ClientAccess access, TopicPartition partition, long endOffset) {
    this.partition = partition;
    this.endOffset = endOffset;
    // A fetch at the partition's end must not keep the next round waiting.
    consumer = access.consumer(Map.of("fetch.max.wait.ms", "10"));

    consumer.assign(List.of(partition));
    consumer.seek(partition, 0);
    reading = new Repeater("a consumer of " + partition, Duration.ZERO, this::poll);
  }

  private void poll() {
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
      bytes.addAndGet(record.serializedValueSize());
      if (record.offset() == endOffset - 1) {
        consumer.seek(partition, 0);
      }
    }
  }

  @Override
  public long bytes() {
    return bytes.get();
  }

  @Override
  public void finish() throws IOException, InterruptedException {
    try (consumer) {
      reading.finish();
    }
  }
}
