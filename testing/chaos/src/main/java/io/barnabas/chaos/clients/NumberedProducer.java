package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.Value;
import io.barnabas.harness.ClientAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent producer with acks=all on a thread of its own. Each record's key says which
 * producer sent it and its number in its partition; what was acknowledged is remembered with its
 * offset.
 */
public final class NumberedProducer {

  private static final int BURST = 50;

  private final int id;
  private final String topic;
  private final KafkaProducer<byte[], byte[]> producer;
  private final Thread thread;
  private final Random random;
  private final int perSecond;

  private final int partitions;
  private final SentRecords records;
  private final AtomicLong acknowledgedCount = new AtomicLong();
  private final AtomicLong longestWaitNanos = new AtomicLong();
  private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
  private final WaitHistogram waits;
  private final Gaps gaps = new Gaps();
  private volatile boolean stopped;

  /** For the producer's sender thread. */
  private long firstAcknowledgedNanos;

  /**
   * What to send.
   *
   * @param compression Kafka's name of it
   * @param perSecond records, about
   */
  record Load(String topic, int partitions, String compression, int perSecond, long seed) {}

  NumberedProducer(int id, ClientAccess access, Load load, WaitHistogram waits) {
    this.waits = waits;
    this.id = id;
    this.topic = load.topic();
    this.perSecond = load.perSecond();
    this.random = new Random(load.seed());
    this.partitions = load.partitions();
    this.records = new SentRecords(id, partitions);
    this.producer =
        access.producer(
            Map.of(
                "acks",
                "all",
                "enable.idempotence",
                "true",
                "compression.type",
                load.compression(),
                "delivery.timeout.ms",
                "600000",
                "request.timeout.ms",
                "5000",
                "max.block.ms",
                "600000",
                "reconnect.backoff.max.ms",
                "100"));
    this.thread = Thread.ofPlatform().daemon().name("producer-" + id).start(this::run);
  }

  private void run() {
    byte[] value = new byte[1 << 10];
    long startNanos = System.nanoTime();
    long sent = 0;
    while (!stopped && failure.get() == null) {
      for (int i = 0; i < BURST; i++) {
        send(value);
      }
      sent += BURST;
      LockSupport.parkNanos(startNanos + sent * 1_000_000_000L / perSecond - System.nanoTime());
    }
  }

  private void send(byte[] scratch) {
    int partition = random.nextInt(partitions);
    Value number = records.send(partition);
    byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(number.packed()).array();
    random.nextBytes(scratch);
    byte[] value = new byte[random.nextInt(scratch.length)];
    System.arraycopy(scratch, 0, value, 0, value.length);
    long sentNanos = System.nanoTime();
    var _ =
        producer.send(
            new ProducerRecord<>(topic, partition, key, value),
            (metadata, exception) -> {
              // The producer's one sender thread runs all of these.
              if (exception != null) {
                failure.compareAndSet(null, exception);
              } else if (!metadata.hasOffset()) {
                failure.compareAndSet(null, new IOException(number + " was given no offset"));
              } else {
                records.acknowledged(partition, number, metadata.offset());
                noteAcknowledgement(sentNanos);
              }
            });
  }

  private void noteAcknowledgement(long sentNanos) {
    long nowNanos = System.nanoTime();
    if (acknowledgedCount.incrementAndGet() == 1) {
      firstAcknowledgedNanos = nowNanos;
    }
    gaps.note();
    long waitedNanos = Math.min(nowNanos - sentNanos, nowNanos - firstAcknowledgedNanos);
    waits.add(waitedNanos);
    longestWaitNanos.accumulateAndGet(waitedNanos, Math::max);
  }

  /** How many records have been acknowledged so far; any thread. */
  public long acknowledgedCount() {
    return acknowledgedCount.get();
  }

  /**
   * The longest time from sending a record to its acknowledgement since the last call. The time
   * before the producer's first acknowledgement does not count.
   */
  long takeLongestWaitNanos() {
    return longestWaitNanos.getAndSet(0);
  }

  /** The longest time between two acknowledgements since the last call. */
  long takeLongestGapMs() {
    return gaps.takeLongestMs();
  }

  /** Stops sending and waits until everything sent is acknowledged. */
  public void finish() throws IOException, InterruptedException {
    stopped = true;
    thread.join();
    producer.close();
    Exception failed = failure.get();
    if (failed != null) {
      throw new IOException("producer " + id + " was refused a record", failed);
    }
  }

  /** From now on its records may be missing, but not duplicated or reordered. */
  public void allowLoss() {
    records.allowLoss();
  }

  SentRecords sent() {
    return records;
  }
}
