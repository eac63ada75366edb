package io.barnabas.chaos.scenario.kubernetes;

import io.barnabas.chaos.clients.Repeater;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.NotEnoughReplicasAfterAppendException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.jspecify.annotations.Nullable;

/**
 * Counts how often a partition refuses acks=all for too few in-sync replicas. Other producers hide
 * that, because they retry. Thread-safe.
 */
final class RefusalProbe {
  static final String TOPIC = "probe";
  static final int PARTITIONS = 5;
  private static final Duration PERIOD = Duration.ofMillis(500);

  private final KafkaProducer<byte[], byte[]> producer;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private final Repeater sending;

  /**
   * The outcomes of sends. Those that failed otherwise, such as at a former leader, are left out.
   */
  record Counts(long acknowledged, long refused) {}

  /** Begins. The topic must exist. */
  RefusalProbe(ClientAccess access) {
    producer =
        access.producer(
            Map.of(
                "acks", "all",
                "enable.idempotence", "false",
                "retries", "0",
                "request.timeout.ms", "5000"));
    sending = new Repeater("the refusal probe", PERIOD, this::sendToAll);
  }

  private void sendToAll() {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      var _ =
          producer.send(
              new ProducerRecord<>(TOPIC, partition, null, new byte[0]),
              (_, error) -> count(error));
    }
  }

  private void count(@Nullable Exception error) {
    if (error == null) {
      acknowledged.incrementAndGet();
    } else if (error instanceof NotEnoughReplicasException
        || error instanceof NotEnoughReplicasAfterAppendException) {
      refused.incrementAndGet();
    }
  }

  /** The counts since the last call. */
  Counts take() {
    return new Counts(acknowledged.getAndSet(0), refused.getAndSet(0));
  }

  void finish() throws IOException, InterruptedException {
    try (producer) {
      sending.finish();
    }
  }
}
