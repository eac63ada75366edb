package io.barnabas.conformance.load;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * A group with several members, each on a thread of its own. They commit what they read, and
 * remember which offsets came and which commits were acknowledged. Other threads may ask how the
 * group is.
 */
final class GroupReader {
  private static final int MEMBERS = 2;
  private static final Duration POLL = Duration.ofMillis(100);

  private final String group;
  private final String topic;
  private final Map<String, Object> config;

  /** What the group has read, by partition; each is also the lock of its bits. */
  private final List<BitSet> read;

  /** The highest offset of each partition whose commit was acknowledged. */
  private final Map<TopicPartition, Long> acknowledged = new ConcurrentHashMap<>();

  private final AtomicLong acknowledgedCommits = new AtomicLong();
  private final AtomicIntegerArray assigned = new AtomicIntegerArray(MEMBERS);
  private final List<Thread> threads;
  private final AtomicLong longestWaitMs = new AtomicLong();
  private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
  private volatile boolean stopped;

  /** Begins to read a topic from its beginning. */
  GroupReader(GroupProtocol protocol, String bootstrapServers, String topic, int partitions) {
    this.group = "readers-" + protocol.name().toLowerCase(Locale.ROOT);
    this.topic = topic;
    config =
        Map.of(
            "bootstrap.servers",
            bootstrapServers,
            "group.id",
            group,
            "group.protocol",
            protocol.name(),
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            "false",
            "reconnect.backoff.max.ms",
            "100");
    read = Stream.generate(BitSet::new).limit(partitions).toList();
    threads =
        IntStream.range(0, MEMBERS)
            .mapToObj(member -> Thread.ofPlatform().daemon().start(() -> run(member)))
            .toList();
  }

  private void run(int member) {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (!stopped) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        for (ConsumerRecord<byte[], byte[]> record : records) {
          take(record);
        }
        if (!records.isEmpty()) {
          consumer.commitAsync(this::answered);
        }
        assigned.set(member, consumer.assignment().size());
      }
      consumer.commitSync();
    } catch (RuntimeException e) {
      failure.compareAndSet(null, e);
    }
  }

  /** A commit may fail while its coordinator changes. The next one makes up for it. */
  private void answered(Map<TopicPartition, OffsetAndMetadata> offsets, @Nullable Exception error) {
    if (error == null) {
      offsets.forEach(
          (partition, offset) -> acknowledged.merge(partition, offset.offset(), Math::max));
      acknowledgedCommits.incrementAndGet();
    }
  }

  /** How many commits have been acknowledged so far. */
  long acknowledgedCommits() {
    return acknowledgedCommits.get();
  }

  /** Returns a complaint for each stored offset that is lower than an acknowledged one. */
  List<String> checkOffsets(Admin admin) throws InterruptedException, ExecutionException {
    Map<TopicPartition, Long> promised = Map.copyOf(acknowledged);
    Map<TopicPartition, Long> stored = RestingGroup.storedOffsets(admin, group);
    return promised.entrySet().stream()
        .filter(each -> stored.getOrDefault(each.getKey(), -1L) < each.getValue())
        .map(each -> "%s had committed %s, and has %s".formatted(group, each, stored))
        .toList();
  }

  private void take(ConsumerRecord<byte[], byte[]> record) {
    BitSet offsets = read.get(record.partition());
    boolean isNew;
    synchronized (offsets) {
      int offset = Math.toIntExact(record.offset());
      isNew = !offsets.get(offset);
      offsets.set(offset);
    }
    if (isNew) {
      longestWaitMs.accumulateAndGet(System.currentTimeMillis() - record.timestamp(), Math::max);
    }
  }

  /** Whether each member has as many partitions as the others, so that none moves any more. */
  boolean isBalanced() {
    return IntStream.range(0, MEMBERS)
        .allMatch(member -> assigned.get(member) == read.size() / MEMBERS);
  }

  /** How many records the group has read, each counted once. */
  long readCount() {
    long count = 0;
    for (BitSet offsets : read) {
      synchronized (offsets) {
        count += offsets.cardinality();
      }
    }
    return count;
  }

  /**
   * The longest time from a record's creation to its arrival since the last call. Records that come
   * again do not count.
   */
  long takeLongestWaitMs() {
    return longestWaitMs.getAndSet(0);
  }

  /** Has all members commit and leave. */
  void finish() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /** What ended a member before its time, if anything did. */
  Optional<Exception> failure() {
    return Optional.ofNullable(failure.get());
  }

  @Override
  public String toString() {
    return group;
  }
}
