package io.barnabas.bench.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's Java producer at its highest rate, with its defaults and records without keys. It runs in
 * this process, so that the client is warm too.
 */
public final class BulkProducer {
  public static final int RECORD_BYTES = 1_000;

  /** The clock is read once for so many. */
  private static final int VALUES = 1_024;

  /** What was acknowledged, and in which time. */
  public record Outcome(long records, long nanos) {
    public double recordsPerSecond() {
      return records * 1e9 / nanos;
    }
  }

  private BulkProducer() {}

  /** Sends until either limit is reached, and waits for all acknowledgements. */
  public static Outcome run(
      Map<String, String> connection, String topic, int maxSeconds, long maxRecords)
      throws Exception {
    Map<String, Object> config = new HashMap<>(connection);
    byte[][] values = values();
    AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    Callback callback =
        (_, exception) -> {
          if (exception != null) {
            failure.set(exception);
          }
        };
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.send(new ProducerRecord<>(topic, values[0])).get();
      long beganNanos = System.nanoTime();
      long sent = 0;
      while (sent < maxRecords
          && System.nanoTime() - beganNanos < TimeUnit.SECONDS.toNanos(maxSeconds)) {
        for (byte[] value : values) {
          var _ = producer.send(new ProducerRecord<>(topic, value), callback);
        }
        sent += values.length;
      }
      producer.flush();
      Exception failed = failure.get();
      if (failed != null) {
        throw failed;
      }
      return new Outcome(sent, System.nanoTime() - beganNanos);
    }
  }

  /** Random capital letters, as ProducerPerformance sends them. */
  private static byte[][] values() {
    Random random = new Random(0);
    byte[][] values = new byte[VALUES][RECORD_BYTES];
    for (byte[] value : values) {
      for (int i = 0; i < RECORD_BYTES; i++) {
        value[i] = (byte) ('A' + random.nextInt(26));
      }
    }
    return values;
  }
}
