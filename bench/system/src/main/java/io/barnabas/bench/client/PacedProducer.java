package io.barnabas.bench.client;

import io.barnabas.harness.ClientAccess;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Kafka's Java producer, given records of 1,000 B at a fixed rate, evenly spaced; acks=all. */
public final class PacedProducer {
  public static final int RECORD_BYTES = 1_000;
  public static final int PER_SECOND = 5_000;
  public static final long INTERVAL_NANOS = 1_000_000_000L / PER_SECOND;

  private PacedProducer() {}

  /**
   * Sends records to the partitions in turn, without a linger, and waits for all acknowledgements.
   *
   * @param connection the settings with which the producer connects
   * @return the time of each from when it was due
   */
  public static Latencies run(
      Map<String, String> connection, String topic, int partitions, int records) throws Exception {
    Latencies latencies = new Latencies(records);
    AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    CountDownLatch acknowledged = new CountDownLatch(records);
    Map<String, String> config = Map.of("acks", "all", "linger.ms", "0");
    byte[] value = new byte[RECORD_BYTES];
    try (var producer = new ClientAccess(connection).producer(config)) {
      producer.partitionsFor(topic);
      long firstDue = System.nanoTime();
      for (int i = 0; i < records; i++) {
        long due = firstDue + i * INTERVAL_NANOS;
        awaitTime(due);
        var _ =
            producer.send(
                new ProducerRecord<>(topic, i % partitions, null, value),
                (metadata, exception) -> {
                  // The producer's one sender thread runs all of these.
                  latencies.add(System.nanoTime() - due);
                  if (exception != null) {
                    failure.set(exception);
                  }
                  acknowledged.countDown();
                });
      }
      acknowledged.await();
    }
    Exception failed = failure.get();
    if (failed != null) {
      throw failed;
    }
    return latencies;
  }

  /** Waits for a moment of {@link System#nanoTime()}. */
  public static void awaitTime(long dueNanos) {
    long wait = dueNanos - System.nanoTime();
    while (wait > 0) {
      LockSupport.parkNanos(wait);
      wait = dueNanos - System.nanoTime();
    }
  }
}
