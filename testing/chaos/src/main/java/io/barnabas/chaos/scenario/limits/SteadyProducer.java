package io.barnabas.chaos.scenario.limits;

import io.barnabas.chaos.clients.Latencies;
import io.barnabas.chaos.clients.Repeater;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** A Java producer with acks=all that offers records at a fixed rate, or as fast as it can. */
final class SteadyProducer {
  /**
   * What to send.
   *
   * @param partitions get a record in turn
   * @param period between two records; zero for no pause
   */
  record Load(String topic, List<Integer> partitions, int recordBytes, Duration period) {}

  private final KafkaProducer<byte[], byte[]> producer;
  private final Load load;
  private final byte[] value;
  private final Latencies latencies = new Latencies();
  private final AtomicLong acknowledgedBytes = new AtomicLong();
  private final AtomicReference<@Nullable Exception> refusal = new AtomicReference<>();
  private final Repeater sending;
  private int sent;

  SteadyProducer(ClientAccess access, Load load) {
    this.load = load;
    value = new byte[load.recordBytes()];
    producer = access.producer(Map.of("acks", "all", "linger.ms", "0", "buffer.memory", "2097152"));

    sending = new Repeater("a producer of " + load.topic(), load.period(), this::send);
  }

  private void send() throws IOException {
    requireNone(refusal.get());
    int partition = load.partitions().get(sent++ % load.partitions().size());
    long sentNanos = latencies.asked();
    var _ =
        producer.send(
            new ProducerRecord<>(load.topic(), partition, null, value),
            (_, exception) -> {
              if (exception == null) {
                latencies.responded(sentNanos);
                acknowledgedBytes.addAndGet(value.length);
              } else {
                refusal.compareAndSet(null, exception);
              }
            });
  }

  private static void requireNone(@Nullable Exception refusal) throws IOException {
    if (refusal != null) {
      throw new IOException("a record was refused", refusal);
    }
  }

  long acknowledgedBytes() {
    return acknowledgedBytes.get();
  }

  Latencies latencies() {
    return latencies;
  }

  /** The longest pause that a node has asked for, within about the last minute. */
  double longestThrottleMs() {
    return producer.metrics().entrySet().stream()
        .filter(metric -> metric.getKey().name().equals("produce-throttle-time-max"))
        .map(metric -> (Double) metric.getValue().metricValue())
        .map(ms -> ms.isNaN() ? 0 : ms)
        .findFirst()
        .orElseThrow();
  }

  /** Stops, and drops the records that still wait. Fails if a record was refused before. */
  void finish() throws IOException, InterruptedException {
    sending.abandon();
    // The dropped records fail, too, so the refusal is read first.
    Exception refused = refusal.get();
    producer.close(Duration.ZERO);
    sending.finish();
    requireNone(refused);
  }
}
