package io.barnabas.bench.cluster;

import java.io.Closeable;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** A member of a group, Kafka's Java consumer, that polls and commits all the time. */
final class BusyMember implements Closeable {
  /** In the classic protocol; in the other one the broker says it. */
  static final int SESSION_MS = 6_000;

  static final int HEARTBEAT_MS = 3_000;

  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final Thread thread;
  private volatile Set<TopicPartition> assignment = Set.of();

  /** When it began its last commit that was acknowledged. */
  private volatile long committedNanos = Long.MIN_VALUE;

  private volatile boolean stopped;
  private volatile @Nullable RuntimeException failure;

  /**
   * Joins.
   *
   * @param protocol as {@code group.protocol}
   */
  BusyMember(String bootstrapServers, String protocol, String group, String topic) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", bootstrapServers);
    settings.put("group.id", group);
    settings.put("group.protocol", protocol);
    settings.put("enable.auto.commit", false);
    settings.put("auto.offset.reset", "earliest");
    if (protocol.equals("classic")) {
      settings.put("session.timeout.ms", SESSION_MS);
      settings.put("heartbeat.interval.ms", HEARTBEAT_MS);
      settings.put(
          "partition.assignment.strategy",
          "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");
    }
    consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    thread = Thread.ofPlatform().name("member").start(() -> run(topic));
  }

  private void run(String topic) {
    try {
      consumer.subscribe(List.of(topic));
      while (!stopped) {
        consumer.poll(POLL);
        assignment = Set.copyOf(consumer.assignment());
        commit();
      }
    } catch (RuntimeException e) {
      failure = e;
    } finally {
      assignment = Set.of();
      consumer.close(
          CloseOptions.groupMembershipOperation(GroupMembershipOperation.LEAVE_GROUP)
              .withTimeout(Duration.ZERO));
    }
  }

  private void commit() {
    if (assignment.isEmpty()) {
      return;
    }
    long began = System.nanoTime();
    try {
      consumer.commitSync(COMMIT_LIMIT);
      committedNanos = began;
    } catch (RebalanceInProgressException | TimeoutException e) {
      // Its next poll takes part in that, or finds the coordinator.
    } catch (CommitFailedException e) {
      // What it had is another's by now; it is told so when it polls.
    }
  }

  /** What it has; fails if it could not go on. */
  Set<TopicPartition> assignment() {
    RuntimeException cause = failure;
    if (cause != null) {
      throw new IllegalStateException("a member has ended", cause);
    }
    return assignment;
  }

  /** Whether a commit that it began since then has been acknowledged. */
  boolean hasCommittedSince(long nanos) {
    return committedNanos - nanos > 0;
  }

  @Override
  public void close() {
    stopped = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Whether they have so many partitions together, each something and none twice.
   *
   * @param others what a member of another process has
   */
  static boolean share(List<BusyMember> members, Set<TopicPartition> others, int partitions) {
    Set<TopicPartition> all = new HashSet<>(others);
    int sum = others.size();
    for (BusyMember member : members) {
      Set<TopicPartition> own = member.assignment();
      if (own.isEmpty()) {
        return false;
      }
      all.addAll(own);
      sum += own.size();
    }
    return all.size() == partitions && sum == partitions;
  }
}
