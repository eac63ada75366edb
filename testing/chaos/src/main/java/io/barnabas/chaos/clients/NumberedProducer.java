package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.Value;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent producer with acks=all on a thread of its own, which enters its records into the
 * partitions' histories. Unlike a {@link Writer}, it waits out every fault, and no send may fail.
 */
public final class NumberedProducer {
  private static final int BURST = 50;
  private static final int MOST_PADDING_BYTES = 1 << 10;

  private final int id;
  private final List<Part> parts;
  private final Latencies waits;
  private final KafkaProducer<byte[], byte[]> producer;
  private final Random random;
  private final AtomicLong acknowledgedCount = new AtomicLong();
  private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
  private final Gaps gaps = new Gaps();
  private final Repeater sending;

  /** For the producer's sender thread. */
  private long firstAcknowledgedNanos;

  /**
   * What to send.
   *
   * @param compression Kafka's name of it
   * @param perSecond records, about
   */
  record Load(List<Part> parts, String compression, int perSecond, long seed) {}

  NumberedProducer(int id, ClientAccess access, Load load, Latencies waits) {
    this.id = id;
    this.waits = waits;
    parts = load.parts();
    random = new Random(load.seed());
    producer =
        access.producer(
            Map.of(
                "acks", "all",
                "enable.idempotence", "true",
                "compression.type", load.compression(),
                "delivery.timeout.ms", "600000",
                "request.timeout.ms", "5000",
                "max.block.ms", "600000",
                "reconnect.backoff.max.ms", "100"));
    Duration period = Duration.ofSeconds(BURST).dividedBy(load.perSecond());
    sending = new Repeater("producer " + id, period, this::sendBurst);
  }

  private void sendBurst() throws IOException {
    requireNoFailure();
    for (int i = 0; i < BURST; i++) {
      send(parts.get(random.nextInt(parts.size())));
    }
  }

  private void send(Part part) {
    Value value = part.history().send(id);
    byte[] bytes = new byte[Long.BYTES + random.nextInt(MOST_PADDING_BYTES)];
    random.nextBytes(bytes);
    byte[] key = Arrays.copyOf(ByteBuffer.wrap(bytes).putLong(value.packed()).array(), Long.BYTES);
    long sentNanos = System.nanoTime();
    var _ =
        producer.send(
            new ProducerRecord<>(part.id().topic(), part.id().partition(), key, bytes),
            (metadata, exception) -> {
              // The producer's one sender thread runs all of these.
              if (exception != null) {
                failure.compareAndSet(null, exception);
              } else if (!metadata.hasOffset()) {
                failure.compareAndSet(null, new IOException(value + " was given no offset"));
              } else {
                part.history().acknowledged(value, metadata.offset());
                noteAcknowledgement(sentNanos);
              }
            });
  }

  /** The time before the producer's first acknowledgement does not count as a wait. */
  private void noteAcknowledgement(long sentNanos) {
    long nowNanos = System.nanoTime();
    if (acknowledgedCount.incrementAndGet() == 1) {
      firstAcknowledgedNanos = nowNanos;
    }
    gaps.note();
    waits.add(Math.min(nowNanos - sentNanos, nowNanos - firstAcknowledgedNanos));
  }

  /** How many records have been acknowledged so far; any thread. */
  public long acknowledgedCount() {
    return acknowledgedCount.get();
  }

  /** Returns once this producer has had another record acknowledged. */
  public void awaitProgress() throws IOException, InterruptedException {
    long before = acknowledgedCount();
    Until.holds("producer " + id + " goes on", () -> acknowledgedCount() > before);
  }

  /** The longest time between two acknowledgements since the last call. */
  long takeLongestGapMs() {
    return gaps.takeLongestMs();
  }

  /** Stops sending and waits until everything sent is acknowledged. */
  public void finish() throws IOException, InterruptedException {
    try (producer) {
      sending.finish();
    }
    requireNoFailure();
  }

  private void requireNoFailure() throws IOException {
    Exception failed = failure.get();
    if (failed != null) {
      throw new IOException("producer " + id + " was refused a record", failed);
    }
  }

  /** From now on its records may be missing, but not duplicated or reordered. */
  public void allowLoss() {
    parts.forEach(part -> part.history().allowLoss(id));
  }
}
