package io.barnabas.chaos.scenario.metadata;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.cluster.ClusterView;
import io.barnabas.chaos.scenario.cluster.TopicRequests;
import io.barnabas.chaos.scenario.cluster.TopicState;
import io.barnabas.chaos.scenario.metadata.SmallGroup.Offsets;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * All groups read a topic and commit; it is deleted and created again; every other group commits
 * for the new one. One of the nodes, each of which coordinates a third of the groups, is killed at
 * some moment of that. What groups see is checked whenever a member starts, and at the end; the
 * next run's members look once more, at a time when the old offsets have been removed.
 *
 * <p>In a few more groups, of the consumer protocol, the member stays through all that. Then it
 * commits its old position, which must not count for the new topic.
 */
final class RecreatedTopicRun {

  private static final String TOPIC = "recreated";
  private static final int REPLICAS = 1;

  /** Groups that do something at the same time. */
  private static final int THREADS = 16;

  private static final int STAYING_GROUPS = 12;
  private static final int FIRST_OLD = 1_000;

  /** When a node is killed. */
  private enum Moment {
    BEFORE_THE_DELETION,
    AFTER_THE_DELETION,
    AFTER_THE_CREATION,
    DURING_NEW_COMMITS
  }

  private final ClusterProcess cluster;
  private final int partitions;
  private final List<SmallGroup> groups;
  private final List<SmallGroup> staying;
  private final Report report;
  private Uuid topic = Uuid.ZERO_UUID;
  private long killedNanos;

  /** Creates the topic with the first run. */
  RecreatedTopicRun(ClusterProcess cluster, Report report, int groups, int partitions) {
    this.report = report;
    this.cluster = cluster;
    this.partitions = partitions;
    this.groups =
        IntStream.range(0, groups)
            .mapToObj(number -> new SmallGroup(cluster, number, TOPIC, partitions))
            .toList();
    // Odd numbers are of the consumer protocol.
    this.staying =
        IntStream.range(groups, groups + STAYING_GROUPS)
            .mapToObj(number -> new SmallGroup(cluster, 2 * number + 1, TOPIC, partitions))
            .toList();
  }

  /** Adds a row to the report. */
  void carryOut(long seed) throws IOException, InterruptedException {
    long began = System.nanoTime();
    Random random = new Random(seed);
    Moment moment = Moment.values()[(int) (seed % Moment.values().length)];
    int victim = 1 + random.nextInt(cluster.size());
    int other = victim % cluster.size() + 1;
    // A node that dies right after its response, and one that lives on.
    int deletedAt = moment == Moment.AFTER_THE_DELETION && random.nextBoolean() ? victim : other;
    if (topic.equals(Uuid.ZERO_UUID)) {
      create(other);
    }
    Offsets old = new Offsets(FIRST_OLD + seed, FIRST_OLD + seed);
    each(groups, group -> group.read(topic, old));
    each(staying, group -> group.readAndStay(topic, old));
    // Nodes die one at a time. The one of the last run had until now to come back.
    cluster.awaitAllReady();
    Until.holds("all replicas are in sync", this::isWhole);
    boolean controls = ClusterView.activeController(cluster.node(other).address()) == victim;

    killAt(Moment.BEFORE_THE_DELETION, moment, victim);
    Until.holds("the topic is deleted", () -> isDeleted(deletedAt));
    killAt(Moment.AFTER_THE_DELETION, moment, victim);
    create(other);
    groups.forEach(SmallGroup::beginAnew);
    killAt(Moment.AFTER_THE_CREATION, moment, victim);
    List<SmallGroup> some = groups.stream().filter(SmallGroup::readsTheNewTopic).toList();
    Offsets newer = new Offsets(seed, Offsets.NONE);
    each(some.subList(0, some.size() / 2), group -> group.read(topic, newer));
    killAt(Moment.DURING_NEW_COMMITS, moment, victim);
    each(some.subList(some.size() / 2, some.size()), group -> group.read(topic, newer));
    each(staying, group -> group.commitLate(topic, old));
    lookAgain();
    report.row(
        seed,
        moment.toString().toLowerCase(Locale.ROOT).replace('_', ' '),
        victim + (controls ? ", the active controller" : ""),
        groups.size() * partitions,
        Until.millisSince(killedNanos),
        Until.millisSince(began));
  }

  /** Checks what all groups have committed. */
  void lookAgain() throws InterruptedException {
    each(groups, group -> group.look(topic));
    each(staying, group -> group.look(topic));
  }

  private void killAt(Moment here, Moment chosen, int victim)
      throws IOException, InterruptedException {
    if (here == chosen) {
      BrokerProcess node = cluster.node(victim);
      killedNanos = System.nanoTime();
      node.kill();
      node.relaunch();
    }
  }

  private boolean isDeleted(int node) throws IOException {
    try (RawClient client = RawClient.connect(cluster.node(node).address())) {
      Errors response = TopicRequests.delete(client, TOPIC);
      return response == Errors.NONE || response == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
  }

  private void create(int node) throws IOException, InterruptedException {
    Until.holds("the topic is created", () -> isCreated(node));
    topic =
        Optional.ofNullable(ClusterView.at(cluster.node(node).address()).topics().get(TOPIC))
            .map(ClusterView.Topic::id)
            .orElseThrow(() -> new IOException("a node does not know what it has created"));
  }

  private boolean isCreated(int node) throws IOException {
    try (RawClient client = RawClient.connect(cluster.node(node).address())) {
      Errors response =
          TopicRequests.create(client, TOPIC, new TopicState(partitions, 1_000_000_000L), REPLICAS);
      return response == Errors.NONE || response == Errors.TOPIC_ALREADY_EXISTS;
    }
  }

  private boolean isWhole() throws IOException {
    return ClusterView.at(cluster.node(1).address()).isWhole();
  }

  /** Has groups do something, several at a time. */
  private void each(List<SmallGroup> all, Consumer<SmallGroup> what) throws InterruptedException {
    Queue<SmallGroup> left = new ConcurrentLinkedQueue<>(all);
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      threads.add(
          Thread.ofPlatform()
              .daemon()
              .start(() -> {
                for (SmallGroup group = left.poll(); group != null; group = left.poll()) {
                  what.accept(group);
                }
              }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    all.forEach(group -> group.takeComplaints().forEach(report::complain));
  }
}
