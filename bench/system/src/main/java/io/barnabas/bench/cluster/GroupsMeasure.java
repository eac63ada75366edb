package io.barnabas.bench.cluster;

import io.barnabas.bench.meter.ProcessUsage;
import io.barnabas.bench.trial.ClusterTrial;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;
import io.barnabas.harness.Offsets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * Groups on three nodes: how long twenty members over a hundred partitions take to share them, how
 * many commits a second one consumer makes, and what ten thousand groups with ten committed offsets
 * each cost.
 */
public final class GroupsMeasure implements FreshMeasure {
  private static final String TOPIC = "shared";
  private static final int PARTITIONS = 100;
  private static final int MEMBERS = 20;
  private static final int GROUPS = 10_000;
  private static final int OFFSETS = 10;

  /** So many commits are under way at a time. */
  private static final int WINDOW = 100;

  private static final long COMMIT_NANOS = 5_000_000_000L;
  private static final long LIMIT_NANOS = 180_000_000_000L;
  static final long LOOK_NANOS = 5_000_000;

  /** Of both protocols the same, which is less than brokers allow by themselves. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "group.consumer.min.session.timeout.ms", "" + BusyMember.SESSION_MS,
          "group.consumer.session.timeout.ms", "" + BusyMember.SESSION_MS,
          "group.consumer.min.heartbeat.interval.ms", "" + BusyMember.HEARTBEAT_MS,
          "group.consumer.heartbeat.interval.ms", "" + BusyMember.HEARTBEAT_MS);

  @Override
  public String name() {
    return "groups";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    try (ClusterProcess cluster =
        turn.startCluster(ClusterTrial.SIZE, _ -> SETTINGS, _ -> NodeHost.LOCAL)) {
      ClusterTrial trial = new ClusterTrial(cluster, turn);
      trial.createTopic(TOPIC, PARTITIONS);
      commits(trial);
      for (String protocol : List.of("classic", "consumer")) {
        settle(trial, protocol);
      }
      many(trial);
    }
  }

  // --- members that come and go

  private static void settle(ClusterTrial trial, String protocol) throws Exception {
    String title = MEMBERS + " members, " + protocol + " protocol: ";
    String group = "group-" + protocol;
    List<BusyMember> members = new ArrayList<>();
    try {
      long began = System.nanoTime();
      for (int i = 0; i < MEMBERS; i++) {
        members.add(new BusyMember(trial.cluster().bootstrapServers(), protocol, group, TOPIC));
      }
      awaitShared(members, Set.of());
      trial.add(title + "settled after start, s", since(began));
      began = System.nanoTime();
      members.removeLast().close();
      awaitShared(members, Set.of());
      trial.add(title + "settled after one left, s", since(began));
      killMember(trial, protocol, group, title, members);
      killCoordinator(trial, group, title, members);
    } finally {
      members.forEach(BusyMember::close);
    }
  }

  private static void awaitShared(List<BusyMember> members, Set<TopicPartition> others)
      throws IOException {
    await("they share", () -> BusyMember.share(members, others, PARTITIONS));
  }

  /** One that comes, and dies when it has its share. */
  private static void killMember(
      ClusterTrial trial, String protocol, String group, String title, List<BusyMember> members)
      throws Exception {
    Path log = trial.turn().scratch().resolve("member.log");
    try (DoomedMember doomed =
        new DoomedMember(trial.cluster().bootstrapServers(), protocol, group, TOPIC, log)) {
      await(
          "one more has its share",
          () ->
              !doomed.assignment().isEmpty()
                  && BusyMember.share(members, doomed.assignment(), PARTITIONS));
      doomed.kill();
      long began = System.nanoTime();
      awaitShared(members, Set.of());
      trial.add(title + "settled after one was killed, s", since(began));
    }
  }

  private static void killCoordinator(
      ClusterTrial trial, String group, String title, List<BusyMember> members) throws Exception {
    BrokerProcess node = trial.cluster().node(coordinator(trial, group));
    node.kill();
    // What it had acknowledged until now is no sign of another one.
    long began = System.nanoTime();
    try {
      await(
          "all commit again",
          () ->
              BusyMember.share(members, Set.of(), PARTITIONS)
                  && members.stream().allMatch(each -> each.hasCommittedSince(began)));
      trial.add(title + "all commit after the coordinator's SIGKILL, s", since(began));
    } finally {
      node.restart();
      trial.awaitAllNodes();
    }
  }

  private static int coordinator(ClusterTrial trial, String group) throws Exception {
    try (Admin admin = trial.cluster().clients().admin()) {
      return Objects.requireNonNull(
              admin.describeConsumerGroups(List.of(group)).all().get().get(group))
          .coordinator()
          .id();
    }
  }

  // --- commits

  private static void commits(ClusterTrial trial) {
    Map<TopicPartition, OffsetAndMetadata> offsets = offsets(1);
    try (KafkaConsumer<byte[], byte[]> consumer =
        trial
            .cluster()
            .clients()
            .consumer(Map.of("group.id", "commits", "enable.auto.commit", false))) {
      consumer.assign(offsets.keySet());
      consumer.commitSync(offsets);
      long began = System.nanoTime();
      int commits = 0;
      while (System.nanoTime() - began < COMMIT_NANOS) {
        consumer.commitSync(offsets);
        commits++;
      }
      trial.add("commits of 10 offsets, one after the other: commits/s", commits / since(began));
    }
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsets(long offset) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (int i = 0; i < OFFSETS; i++) {
      offsets.put(new TopicPartition(TOPIC, i), new OffsetAndMetadata(offset));
    }
    return offsets;
  }

  // --- many groups

  private static void many(ClusterTrial trial) throws Exception {
    try (Admin admin = trial.cluster().clients().admin()) {
      double before = residentMiB(trial);
      long began = System.nanoTime();
      Map<TopicPartition, OffsetAndMetadata> offsets = offsets(7);
      Deque<KafkaFuture<Void>> underWay = new ArrayDeque<>();
      for (int i = 0; i < GROUPS; i++) {
        if (underWay.size() == WINDOW) {
          underWay.removeFirst().get();
        }
        underWay.add(admin.alterConsumerGroupOffsets("many-" + i, offsets).all());
      }
      for (KafkaFuture<Void> each : underWay) {
        each.get();
      }
      trial.add("10,000 groups of 10 offsets: committed in, s", since(began));
      trial.add(
          "10,000 groups of 10 offsets: more memory, all nodes, MiB", residentMiB(trial) - before);
    }
    BrokerProcess node = trial.cluster().node(coordinator(trial, "many-0"));
    long began = System.nanoTime();
    node.kill();
    try (Admin admin = trial.cluster().clients().admin()) {
      for (int i = 0; i < WINDOW; i++) {
        checkOffsets(admin, "many-" + i);
      }
      trial.add("10,000 groups: 100 of them answer after a SIGKILL, s", since(began));
    } finally {
      node.restart();
    }
  }

  private static void checkOffsets(Admin admin, String group) throws Exception {
    int found;
    try {
      found = Offsets.committed(admin, group).size();
    } catch (ExecutionException e) {
      throw new IOException("the offsets of " + group + " are not told", e);
    }
    if (found != OFFSETS) {
      throw new IOException(group + " has " + found + " offsets");
    }
  }

  private static double residentMiB(ClusterTrial trial) throws IOException {
    double sum = 0;
    for (int id : trial.cluster().ids()) {
      sum += ProcessUsage.of(trial.cluster().node(id).pid()).residentMiB();
    }
    return sum;
  }

  private static double since(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static void await(String what, BooleanSupplier condition) throws IOException {
    long deadline = System.nanoTime() + LIMIT_NANOS;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("not in " + LIMIT_NANOS / 1_000_000_000 + " s: " + what);
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }
}
