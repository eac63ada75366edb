package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Reads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The producer of a partition that loses records by a rule. An acknowledged record must be at its
 * offset unless that rule allows its removal.
 */
public final class ShrinkingTopic implements Runnable {
  private static final int KEYS = 30;
  private static final long RETENTION_MS = 90_000;
  private static final long PAUSE_MS = 150;
  private static final int DELIVERY_TIMEOUT_MS = 30_000;

  /** The topic's {@code cleanup.policy}. */
  public enum Policy {
    COMPACT,
    DELETE
  }

  private record Written(long value, long timestampMs) {}

  private final Workload work;
  private final TopicPartition partition;
  private final Policy policy;
  private final NavigableMap<Long, Written> acknowledged = new ConcurrentSkipListMap<>();

  /** A trim that failed may have happened all the same. */
  private final AtomicLong trimAskedTo = new AtomicLong();

  private final AtomicLong trimConfirmedTo = new AtomicLong();
  private long nextValue;

  public ShrinkingTopic(Workload work, String topic, Policy policy) {
    this.work = work;
    this.partition = new TopicPartition(topic, 0);
    this.policy = policy;
  }

  public void configure(Admin admin) throws InterruptedException, ExecutionException {
    Configs.set(
        admin,
        ConfigResource.Type.TOPIC,
        partition.topic(),
        switch (policy) {
          case COMPACT ->
              Map.of(
                  "cleanup.policy", "compact",
                  "segment.ms", "5000",
                  "min.cleanable.dirty.ratio", "0.1");
          case DELETE -> Map.of("retention.ms", Long.toString(RETENTION_MS));
        });
  }

  @Override
  public void run() {
    work.repeat("keyed producer", work::isStopped, new Random(work.seed() * 67), this::live);
  }

  private void live(long endMs) throws InterruptedException {
    var producer = work.clients().producer(partition.topic(), DELIVERY_TIMEOUT_MS, Map.of());
    try {
      while (!work.isStopped() && work.acks().nowMs() < endMs) {
        Written written = new Written(nextValue++, System.currentTimeMillis());
        var _ =
            producer.send(
                record(written),
                (where, error) -> {
                  if (error != null) {
                    work.trouble().add("keyed producer", error);
                  } else if (where.hasOffset()) {
                    acknowledge(where.offset(), written);
                  }
                });
        Thread.sleep(PAUSE_MS);
      }
    } finally {
      producer.close(Duration.ofMillis(DELIVERY_TIMEOUT_MS));
    }
  }

  private void acknowledge(long offset, Written written) {
    Written other = acknowledged.put(offset, written);
    if (other != null) {
      add(
          AnomalyKind.INCONSISTENT_OFFSETS,
          offset,
          "acknowledged for " + other + " and " + written);
    }
  }

  private ProducerRecord<byte[], byte[]> record(Written written) {
    return new ProducerRecord<>(
        partition.topic(),
        partition.partition(),
        written.timestampMs(),
        new byte[] {(byte) keyOf(written.value())},
        ByteBuffer.allocate(Long.BYTES).putLong(written.value()).array());
  }

  private static long keyOf(long value) {
    return value % KEYS;
  }

  /** Deletes up to a fifth of the acknowledged records that no trim has asked for. */
  public void trim(Admin admin, Random random) throws InterruptedException, ExecutionException {
    checkLogStart(admin);
    long from = trimAskedTo.get();
    long last = acknowledged.isEmpty() ? from : acknowledged.lastKey();
    long to = from + random.nextLong((last - from) / 5 + 1);
    trimAskedTo.set(to);
    admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(to))).all().get();
    trimConfirmedTo.set(to);
  }

  /** In the end most records are old, so only a look during the run sees an early deletion. */
  private void checkLogStart(Admin admin) throws InterruptedException, ExecutionException {
    long start =
        admin
            .listOffsets(Map.of(partition, OffsetSpec.earliest()))
            .partitionResult(partition)
            .get()
            .offset();
    Map.Entry<Long, Written> newestGone = acknowledged.lowerEntry(start);
    if (newestGone != null && !mayBeGone(newestGone.getKey(), newestGone.getValue(), Map.of())) {
      add(AnomalyKind.LOST_WRITE, newestGone.getKey(), "is below the log start " + start);
    }
  }

  /**
   * Reads the partition or a copy after its producer has ended, and returns how many records are
   * gone.
   */
  public long check(Clients at) throws IOException {
    NavigableMap<Long, Long> found = new TreeMap<>();
    try (var consumer =
        at.consumer(IsolationLevel.READ_UNCOMMITTED, Map.of("auto.offset.reset", "earliest"))) {
      Reads.topic(
          consumer, partition.topic(), record -> found.put(record.offset(), Reader.value(record)));
    }
    Map<Long, Long> lastOffsets = new HashMap<>();
    found.forEach((offset, value) -> lastOffsets.put(keyOf(value), offset));
    found
        .headMap(trimConfirmedTo.get())
        .forEach((offset, _) -> add(AnomalyKind.PHANTOM, offset, "is there after its trim"));
    acknowledged.forEach((offset, written) -> {
      Long value = found.get(offset);
      if (value == null && !mayBeGone(offset, written, lastOffsets)) {
        add(AnomalyKind.LOST_WRITE, offset, "no rule removes " + written);
      } else if (value != null && value != written.value()) {
        add(AnomalyKind.INCONSISTENT_OFFSETS, offset, "has " + value + ", not " + written);
      }
    });
    return acknowledged.keySet().stream().filter(offset -> !found.containsKey(offset)).count();
  }

  private boolean mayBeGone(long offset, Written written, Map<Long, Long> lastOffsets) {
    return switch (policy) {
      case COMPACT -> lastOffsets.getOrDefault(keyOf(written.value()), -1L) > offset;
      case DELETE ->
          offset < trimAskedTo.get()
              || System.currentTimeMillis() - written.timestampMs() > RETENTION_MS;
    };
  }

  private void add(AnomalyKind kind, long offset, String what) {
    work.findings().add(kind, "%s, offset %s: %s".formatted(partition, offset, what));
  }
}
