package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.Value;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Idempotent producers with acks=all, one after the other, on one thread: a new one when the old
 * one cannot go on, and from time to time so; some are closed, others forgotten with what they had
 * not sent.
 */
public final class Writer implements Runnable {
  private static final int MOST_IN_FLIGHT = 1_000;
  private static final int MOST_PADDING_BYTES = 200;
  private static final List<Integer> DELIVERY_TIMEOUTS_MS = List.of(120_000, 8_000, 30_000);

  private final Workload work;
  private final int index;
  private final int perSecond;
  private final Random random;
  private final List<Part> parts;

  /**
   * A writer.
   *
   * @param perSecond records, at most
   */
  public Writer(Workload work, int index, int perSecond) {
    this.work = work;
    this.index = index;
    this.perSecond = perSecond;
    this.random = new Random(work.seed() * 31 + index);
    this.parts = work.parts().all();
  }

  @Override
  public void run() {
    work.repeat("producer", work::isStopped, random, this::live);
  }

  private void live(long endMs) throws InterruptedException {
    int deliveryTimeoutMs = DELIVERY_TIMEOUTS_MS.get(index % DELIVERY_TIMEOUTS_MS.size());
    var producer = work.clients().producer("writer-" + index, deliveryTimeoutMs, Map.of());
    try {
      new Life(producer, work.producers().getAndIncrement()).live(endMs);
    } finally {
      boolean forgotten = !work.isStopped() && random.nextBoolean();
      producer.close(forgotten ? Duration.ZERO : Duration.ofSeconds(30));
    }
  }

  /** A record with the value and some padding. */
  static ProducerRecord<byte[], byte[]> record(Part part, Value value, Random random) {
    byte[] bytes =
        ByteBuffer.allocate(Long.BYTES + random.nextInt(MOST_PADDING_BYTES))
            .putLong(value.packed())
            .array();
    return new ProducerRecord<>(part.id().topic(), part.id().partition(), null, bytes);
  }

  /** One producer from its beginning to its end. */
  private final class Life {
    private final KafkaProducer<byte[], byte[]> producer;
    private final int id;
    private final Semaphore permits = new Semaphore(MOST_IN_FLIGHT);
    private final AtomicBoolean broken = new AtomicBoolean();

    Life(KafkaProducer<byte[], byte[]> producer, int id) {
      this.producer = producer;
      this.id = id;
    }

    void live(long endMs) throws InterruptedException {
      long dueNanos = System.nanoTime();
      while (!work.isStopped() && !broken.get() && work.acks().nowMs() < endMs) {
        if (permits.tryAcquire(100, TimeUnit.MILLISECONDS)) {
          send(parts.get(random.nextInt(parts.size())));
          // What was missed in a fault is not made up for.
          dueNanos =
              Math.max(dueNanos + 1_000_000_000L / perSecond, System.nanoTime() - 50_000_000);
        }
        TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
      }
    }

    private void send(Part part) {
      Value value = part.history().send(id);
      var _ =
          producer.send(
              record(part, value, random), (where, error) -> completed(part, value, where, error));
    }

    private void completed(
        Part part, Value value, RecordMetadata where, @Nullable Exception error) {
      permits.release();
      if (error == null) {
        work.acknowledged(part, value, where);
      } else {
        work.trouble().add("producer", error);
        if (!(error instanceof TimeoutException || error instanceof RetriableException)) {
          broken.set(true);
        }
      }
    }
  }
}
