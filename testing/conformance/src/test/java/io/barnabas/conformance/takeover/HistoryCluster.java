package io.barnabas.conformance.takeover;

import io.barnabas.harness.KafkaRelease;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.takeover.directory.KafkaDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Three nodes of Kafka that run many histories side by side, because starting a broker costs far
 * more than a history. Between the rounds a node may stop or return. In the end all stop, each
 * cleanly or by a kill.
 */
final class HistoryCluster implements AutoCloseable {
  private static final int HISTORIES = 20;
  private static final int ROUNDS = 3;
  private static final int STEPS_PER_ROUND = 10;
  private static final int TORN_BYTES = 30;
  private static final List<String> INTERNAL_TOPICS =
      List.of(Applications.OFFSETS, "__transaction_state");

  private final long seed;
  private final Random random;
  private final boolean hasControlledShutdown;

  /** Otherwise a killed broker has none, as if all its replicas were newer than its checkpoint. */
  private final boolean keepsRecoveryPoints;

  private final TakeoverCluster nodes;
  private final List<History> histories = new ArrayList<>();
  private final List<Integer> running = new ArrayList<>();
  private final List<String> events = new ArrayList<>();

  /** Something to do for one history. */
  interface Task {
    void run(History history) throws Exception;
  }

  HistoryCluster(long seed, Path directory) throws Exception {
    this.seed = seed;
    random = History.random(~seed);
    hasControlledShutdown = random.nextBoolean();
    keepsRecoveryPoints = random.nextBoolean();
    List<String> jvm =
        Stream.concat(
                TakeoverCluster.SMALL_JVM.stream(),
                Stream.of(
                    "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                    "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info"))
            .toList();
    var layout = new TakeoverCluster.Layout(KafkaRelease.KRAFT_4_4, 3, false, jvm, settings());
    nodes = new TakeoverCluster(layout, Applications.launcher(), directory);
  }

  private Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>();
    settings.put("controlled.shutdown.enable", Boolean.toString(hasControlledShutdown));
    settings.put("log.flush.offset.checkpoint.interval.ms", "2000");
    settings.put("log.flush.start.offset.checkpoint.interval.ms", "1000");
    settings.put("log.initial.task.delay.ms", "0");
    settings.put("log.retention.ms", "-1");
    // The same task deletes the segments below the log start offset.
    settings.put("log.retention.check.interval.ms", "5000");
    settings.put("log.roll.ms", "2000");
    settings.put("log.index.size.max.bytes", "4096");
    settings.put("log.cleaner.backoff.ms", "300");
    settings.put("log.cleaner.min.cleanable.ratio", "0.01");
    settings.put("log.cleaner.dedupe.buffer.size", "2000000");
    settings.put("offsets.topic.replication.factor", "2");
    settings.put("transaction.state.log.replication.factor", "2");
    settings.put("transaction.max.timeout.ms", "86400000");
    settings.put("auto.leader.rebalance.enable", "false");
    settings.put("controller.quorum.fetch.timeout.ms", "5000");
    return settings;
  }

  TakeoverCluster nodes() {
    return nodes;
  }

  List<History> histories() {
    return histories;
  }

  /** The brokers whose replicas of a history had all its records when Kafka stopped. */
  List<Integer> completeReplicas(History history) {
    List<Integer> replicas = history.replicas();
    return replicas.size() == 1 ? replicas : replicas.stream().filter(running::contains).toList();
  }

  /** Starts Kafka, and runs the histories. */
  void run() throws Exception {
    nodes.startKafka(nodes.ids());
    running.addAll(nodes.ids());
    try (Admin admin = nodes.clients().admin()) {
      awaitIsrs(admin, List.of());
      for (int i = 0; i < HISTORIES; i++) {
        histories.add(new History(nodes, admin, seed * HISTORIES + i));
      }
      forEach(History::begin);
      for (int round = 0; round < ROUNDS; round++) {
        if (round > 0) {
          changeBrokers(admin);
        }
        forEach(history -> history.run(STEPS_PER_ROUND, List.copyOf(running)));
        moveInternalTopics(admin);
        settle(admin);
      }
      forEach(history -> history.addReplica(running));
      settle(admin);
    }
  }

  /** A node that still runs. */
  int runningNode() {
    return running.getFirst();
  }

  /** Stops the running nodes in a random order, each cleanly or by a kill. */
  void stopAll() throws Exception {
    List<Integer> order = shuffled(running);
    for (int id : order) {
      // The last node has no quorum for a controlled shutdown.
      boolean mustBeKilled = hasControlledShutdown && id == order.getLast();
      stop(id, random.nextBoolean() || mustBeKilled);
    }
    histories.forEach(History::close);
  }

  /** Runs a task for all histories at once. */
  void forEach(Task task) throws Exception {
    var threads = Executors.newCachedThreadPool();
    try {
      Map<History, Future<?>> results = new LinkedHashMap<>();
      for (History history : histories) {
        results.put(
            history,
            threads.submit(() -> {
              task.run(history);
              return history;
            }));
      }
      for (var result : results.entrySet()) {
        try {
          result.getValue().get();
        } catch (ExecutionException e) {
          throw new AssertionError(this + ", " + result.getKey(), e.getCause());
        }
      }
    } finally {
      threads.shutdownNow();
    }
  }

  /** At most one node is stopped at a time, so that the controllers have a majority. */
  private void changeBrokers(Admin admin) throws Exception {
    List<Integer> stopped = nodes.ids().stream().filter(id -> !running.contains(id)).toList();
    if (stopped.isEmpty()) {
      int id = shuffled(running).getFirst();
      stop(id, random.nextBoolean());
      running.removeIf(each -> each == id);
    } else if (random.nextInt(3) == 0) {
      events.add("start " + stopped);
      nodes.startKafka(stopped);
      running.addAll(stopped);
    }
    awaitIsrs(admin, topics());
  }

  private void stop(int id, boolean kills) throws Exception {
    events.add((kills ? "kill " : "stop ") + id);
    if (kills) {
      nodes.node(id).kill();
      tearWrites(id);
      if (!keepsRecoveryPoints) {
        events.add("drop recovery points");
        Files.deleteIfExists(nodes.data(id).resolve(KafkaDirectory.RECOVERY_POINTS));
      }
    } else {
      nodes.node(id).stop();
    }
  }

  /** Leaves the beginning of a batch at the end of some logs, as a kill during a write does. */
  private void tearWrites(int id) throws IOException {
    for (History history : histories) {
      if (random.nextInt(4) == 0 && history.replicas().contains(id)) {
        Path last = Segments.of(nodes, id, history.name()).files().lastEntry().getValue();
        byte[] batches = Files.readAllBytes(last);
        byte[] torn = Arrays.copyOf(batches, Math.min(batches.length, TORN_BYTES));
        Files.write(last, torn, StandardOpenOption.APPEND);
      }
    }
  }

  /** The coordinators' topics are compacted all the time, so their new replicas copy gaps too. */
  private void moveInternalTopics(Admin admin) throws Exception {
    for (String topic : INTERNAL_TOPICS) {
      History.reassign(admin, topic, shuffled(running).subList(0, 2), running);
    }
  }

  /** Waits until nothing is under way whose outcome would depend on the moment of a stop. */
  private void settle(Admin admin) throws Exception {
    awaitMarkers(admin);
    awaitIsrs(admin, topics());
    forEach(history -> history.awaitStoredStart(running));
  }

  /** Waits until the markers of all transactions that have ended are written. */
  static void awaitMarkers(Admin admin) throws Exception {
    History.retry(
        "all markers are written",
        () ->
            admin.listTransactions().all().get().stream()
                .noneMatch(it ->
                    it.state() == TransactionState.PREPARE_COMMIT
                        || it.state() == TransactionState.PREPARE_ABORT));
  }

  private void awaitIsrs(Admin admin, List<String> topics) throws Exception {
    History.retry(
        "just the running brokers %s are in the ISRs".formatted(running),
        () ->
            admin.describeCluster().nodes().get().size() == running.size()
                && admin.describeTopics(topics).allTopicNames().get().values().stream()
                    .allMatch(topic -> hasRunningIsr(topic.partitions().getFirst())));
  }

  private boolean hasRunningIsr(TopicPartitionInfo partition) {
    List<Integer> expected =
        partition.replicas().stream().map(Node::id).filter(running::contains).sorted().toList();
    return expected.isEmpty()
        || partition.isr().stream().map(Node::id).sorted().toList().equals(expected);
  }

  private List<String> topics() {
    return Stream.concat(INTERNAL_TOPICS.stream(), histories.stream().map(History::name)).toList();
  }

  private List<Integer> shuffled(List<Integer> brokers) {
    List<Integer> shuffled = new ArrayList<>(brokers);
    Collections.shuffle(shuffled, random);
    return shuffled;
  }

  @Override
  public String toString() {
    return "cluster %s %s".formatted(seed, events);
  }

  @Override
  public void close() {
    histories.forEach(History::close);
    nodes.close();
  }
}
