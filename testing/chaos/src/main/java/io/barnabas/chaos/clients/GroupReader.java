package io.barnabas.chaos.clients;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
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
  private final GroupProtocol protocol;
  private final boolean hasStaticMembers;

  /** What each member is to connect with. A member begins anew when its entry changes. */
  private final AtomicReferenceArray<ClientAccess> accesses;

  /** What each member had connected with when it last got records. */
  private final Map<Integer, ClientAccess> served = new ConcurrentHashMap<>();

  private final Gaps gaps = new Gaps();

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

  /**
   * Begins to read a topic from its beginning.
   *
   * @param hasStaticMembers such members keep their partitions when they restart
   */
  GroupReader(
      GroupProtocol protocol,
      ClientAccess access,
      String topic,
      int partitions,
      boolean hasStaticMembers) {
    this.group = "readers-" + protocol.name().toLowerCase(Locale.ROOT);
    this.topic = topic;
    this.protocol = protocol;
    this.hasStaticMembers = hasStaticMembers;
    accesses = new AtomicReferenceArray<>(MEMBERS);
    IntStream.range(0, MEMBERS).forEach(member -> accesses.set(member, access));
    read = Stream.generate(BitSet::new).limit(partitions).toList();
    threads =
        IntStream.range(0, MEMBERS)
            .mapToObj(member -> Thread.ofPlatform().daemon().start(() -> run(member)))
            .toList();
  }

  private KafkaConsumer<byte[], byte[]> consumer(int member, ClientAccess access) {
    Map<String, String> config = new HashMap<>(Map.of("reconnect.backoff.max.ms", "100"));
    if (hasStaticMembers) {
      config.put("group.instance.id", "member-" + member);
    }
    return access.member(group, protocol, config);
  }

  private void run(int member) {
    try {
      while (!stopped) {
        read(member, accesses.get(member));
      }
    } catch (RuntimeException e) {
      failure.compareAndSet(null, e);
    }
  }

  private void read(int member, ClientAccess access) {
    try (var consumer = consumer(member, access)) {
      consumer.subscribe(List.of(topic));
      while (!stopped && accesses.get(member).equals(access)) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        for (ConsumerRecord<byte[], byte[]> record : records) {
          take(record);
        }
        if (!records.isEmpty()) {
          gaps.note();
          served.put(member, access);
          consumer.commitAsync(this::responded);
        }
        assigned.set(member, consumer.assignment().size());
      }
      consumer.commitSync();
    }
  }

  /** Restarts one member after the other with another access; returns when all read again. */
  void moveTo(ClientAccess access) throws IOException, InterruptedException {
    for (int member : IntStream.range(0, MEMBERS).toArray()) {
      accesses.set(member, access);
      Until.holds(group + " reads again", () -> access.equals(served.get(member)));
    }
  }

  /** A commit may fail while its coordinator changes. The next one makes up for it. */
  private void responded(
      Map<TopicPartition, OffsetAndMetadata> offsets, @Nullable Exception error) {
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
    Map<TopicPartition, Long> stored = Offsets.committed(admin, group);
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

  /** The longest time between two polls that brought records since the last call. */
  long takeLongestGapMs() {
    return gaps.takeLongestMs();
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
