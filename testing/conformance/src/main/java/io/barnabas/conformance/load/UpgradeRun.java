package io.barnabas.conformance.load;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.GroupProtocol;

/**
 * A cluster of three nodes whose release changes one node at a time, under load from beginning to
 * end. For one thread.
 */
final class UpgradeRun implements AutoCloseable {
  private static final int NODES = 3;
  private static final int PARTITIONS = 6;
  private static final int PRODUCERS = 2;
  private static final int PER_SECOND = 200;
  private static final int CHANGE_PAUSE_MS = 100;
  private static final int STOP_SECONDS = 60;

  /** Between two steps all clients have answers from each node. */
  private static final int PAUSE_MS = 2_000;

  /** So few that each node writes a snapshot before its next stop. */
  private static final int SNAPSHOT_AFTER_BYTES = 2_000;

  /** A node logs this when it has written a snapshot, and not when it has received one. */
  private static final String SNAPSHOT_TAKEN = "- Snapshot snapshot.";

  private static final String TOPIC = "ledger";
  private static final TopicState STATE = new TopicState(PARTITIONS, 1_000_000_000L);
  private static final String OFFSETS = "__consumer_offsets";
  private static final TopicState OFFSETS_STATE = new TopicState(NODES, 604_800_000L);
  private static final String LEVEL = "barnabas.version";
  private static final short NEW_LEVEL = 1;

  /** The programs of two releases, each with what comes before {@code start}. */
  record Releases(List<String> released, List<String> current) {}

  private final Releases releases;
  private final ClusterProcess cluster;
  private final UpgradeReport report;
  private final List<NumberedProducer> producers;
  private final List<GroupReader> readers;
  private final List<RestingGroup> resting = new ArrayList<>();
  private final List<ChangeClock> clocks = new ArrayList<>();
  private final List<TopicChanger> changers = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final LateThread late = new LateThread();

  private UpgradeRun(Releases releases, ClusterProcess cluster, UpgradeReport report, long seed) {
    this.releases = releases;
    this.cluster = cluster;
    this.report = report;
    readers =
        List.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER).stream()
            .map(each -> new GroupReader(each, cluster.bootstrapServers(), TOPIC, PARTITIONS))
            .toList();
    producers =
        IntStream.range(0, PRODUCERS)
            .mapToObj(
                id ->
                    new NumberedProducer(
                        id,
                        cluster.bootstrapServers(),
                        new NumberedProducer.Load(
                            TOPIC, PARTITIONS, "none", PER_SECOND, seed + id)))
            .toList();
    for (int id = 0; id < NODES; id++) {
      ChangeClock clock = ChangeClock.ofOneClient(CHANGE_PAUSE_MS);
      TopicChanger changer = new TopicChanger(id, cluster, clock, NODES - 1, seed * 1_000 + id);
      clocks.add(clock);
      changers.add(changer);
      threads.add(Thread.ofPlatform().daemon().start(changer));
    }
  }

  /** Starts the released nodes in an empty directory, and all clients. */
  static UpgradeRun begin(Releases releases, Path directory, long seed, UpgradeReport report)
      throws IOException, InterruptedException, ExecutionException {
    ClusterProcess cluster =
        ClusterProcess.barnabas(
            releases.released(),
            directory,
            NODES,
            Map.of(
                "group.initial.rebalance.delay.ms",
                "0",
                "metadata.log.max.record.bytes.between.snapshots",
                Integer.toString(SNAPSHOT_AFTER_BYTES),
                "offsets.topic.num.partitions",
                Integer.toString(OFFSETS_STATE.partitions())));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      admin
          .createTopics(
              List.of(
                  new NewTopic(TOPIC, STATE.partitions(), (short) NODES)
                      .configs(Map.of("retention.ms", Long.toString(STATE.retentionMs())))))
          .all()
          .get();
    }
    UpgradeRun run = new UpgradeRun(releases, cluster, report, seed);
    run.awaitProgress();
    run.awaitCaughtUp();
    run.addRestingGroups();
    var _ = run.takeWaits();
    return run;
  }

  /** Returns once the groups are at rest, and have read all that was written before. */
  private void awaitCaughtUp() throws IOException, InterruptedException {
    for (GroupReader reader : readers) {
      Until.holds(reader + " is balanced", reader::isBalanced);
    }
    long written = producers.stream().mapToLong(NumberedProducer::acknowledgedCount).sum();
    for (GroupReader reader : readers) {
      Until.holds(reader + " has caught up", () -> reader.readCount() >= written);
    }
  }

  /** Has each node run the current release. */
  void upgrade() throws IOException, InterruptedException, ExecutionException {
    replaceAll("current", releases.current());
  }

  /** Has each node run the first release again. */
  void goBack() throws IOException, InterruptedException, ExecutionException {
    replaceAll("first", releases.released());
  }

  private void replaceAll(String release, List<String> program)
      throws IOException, InterruptedException, ExecutionException {
    for (int id : cluster.ids()) {
      BrokerProcess node = cluster.node(id);
      // The other release then starts from a snapshot that this one wrote.
      Until.holds(
          "node " + id + " has taken a snapshot", () -> QuorumFiles.said(node, SNAPSHOT_TAKEN) > 0);
      stop(id, program.equals(releases.current()));
      cluster.relaunch(id, program);
      node.awaitReady();
      long readyMs = Journey.millisSince(node.launchedNanos());
      Until.holds("all replicas are in sync", this::areAllInSync);
      endStep("node " + id + " to the " + release + " release", readyMs);
    }
  }

  /** Stops a node, and checks its output since its start. */
  private void stop(int id, boolean runsFirstRelease) throws IOException, InterruptedException {
    BrokerProcess node = cluster.node(id);
    int linesBefore = node.output().lines().toList().size();
    if (!node.stop(STOP_SECONDS)) {
      report.complain("node " + id + " did not stop within " + STOP_SECONDS + " s");
    }
    report.checkOutput(
        "node " + id + " of the " + (runsFirstRelease ? "first" : "current") + " release",
        node.output().lines().toList(),
        runsFirstRelease ? linesBefore : Integer.MAX_VALUE);
  }

  private void endStep(String what, long readyMs)
      throws IOException, InterruptedException, ExecutionException {
    checkOffsets(what);
    awaitProgress();
    addRestingGroups();
    report.step(what, readyMs, takeWaits());
  }

  /** Two more groups commit once, with the releases that the nodes run now. */
  private void addRestingGroups() throws IOException, InterruptedException {
    String name = "resting-" + resting.size() / 2;
    for (RestingGroup group :
        RestingGroup.ofEachProtocol(name, cluster.bootstrapServers(), TOPIC, PARTITIONS)) {
      group.readOn().forEach(report::complain);
      resting.add(group);
    }
  }

  private void checkOffsets(String when) throws InterruptedException, ExecutionException {
    List<String> complaints = new ArrayList<>();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      for (GroupReader reader : readers) {
        complaints.addAll(reader.checkOffsets(admin));
      }
      for (RestingGroup group : resting) {
        complaints.addAll(group.checkOffsets(admin));
      }
    }
    complaints.forEach(complaint -> report.complain(when + ": " + complaint));
  }

  private boolean areAllInSync() throws InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      Map<String, TopicDescription> topics =
          admin.describeTopics(List.of(TOPIC, OFFSETS)).allTopicNames().get();
      return topics.values().stream()
          .flatMap(topic -> topic.partitions().stream())
          .allMatch(partition -> partition.isr().size() == partition.replicas().size());
    }
  }

  /** Returns once each client has had an answer that it asked for after this call. */
  private void awaitProgress() throws IOException, InterruptedException {
    Thread.sleep(PAUSE_MS);
    for (NumberedProducer producer : producers) {
      long before = producer.acknowledgedCount();
      Until.holds("a producer goes on", () -> producer.acknowledgedCount() > before);
    }
    for (GroupReader reader : readers) {
      long before = reader.readCount();
      Until.holds(reader + " goes on", () -> reader.readCount() > before);
      long commits = reader.acknowledgedCommits();
      Until.holds(reader + " commits", () -> reader.acknowledgedCommits() > commits);
    }
  }

  /** The longest waits since the last call. */
  private UpgradeReport.Waits takeWaits() {
    long producersMs =
        producers.stream().mapToLong(NumberedProducer::takeLongestWaitNanos).max().orElse(0)
            / 1_000_000;
    long readersMs = readers.stream().mapToLong(GroupReader::takeLongestWaitMs).max().orElse(0);
    long changesMs =
        clocks.stream().mapToLong(ChangeClock::longestGapNanos).max().orElse(0) / 1_000_000;
    clocks.forEach(ChangeClock::gapsBegin);
    return new UpgradeReport.Waits(producersMs, readersMs, changesMs, late.takeMs());
  }

  /** Has the cluster use what only the current release knows. There is no way back then. */
  void finalizeLevel() throws IOException, InterruptedException, ExecutionException {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      FinalizedVersionRange before =
          admin.describeFeatures().featureMetadata().get().finalizedFeatures().get(LEVEL);
      if (before != null) {
        report.complain(LEVEL + " was " + before + " before it was finalized");
      }
      admin
          .updateFeatures(
              Map.of(LEVEL, new FeatureUpdate(NEW_LEVEL, FeatureUpdate.UpgradeType.UPGRADE)),
              new UpdateFeaturesOptions())
          .all()
          .get();
    }
    endStep(LEVEL + " to " + NEW_LEVEL, 0);
  }

  /** Ends the load, and compares what is there with what clients were told. */
  void conclude() throws IOException, InterruptedException, ExecutionException {
    for (RestingGroup group : resting) {
      group.readOn().forEach(report::complain);
    }
    clocks.forEach(ChangeClock::stop);
    for (Thread thread : threads) {
      thread.join();
    }
    for (NumberedProducer producer : producers) {
      producer.finish();
    }
    Ledger.Verdict records = Ledger.check(cluster.bootstrapServers(), TOPIC, PARTITIONS, producers);
    records.complaints().forEach(report::complain);
    for (GroupReader reader : readers) {
      Until.holds(reader + " reads all records", () -> reader.readCount() >= records.read());
      reader.finish();
      reader.failure().ifPresent(failure -> report.complain(reader + " ended: " + failure));
    }
    checkOffsets("at the end");
    checkTopics();
    report.tell(
        String.format(
            Locale.ROOT,
            "%n%,d records acknowledged, %,d commits of running groups, %s resting groups,"
                + " %,d changes of topics acknowledged, %,d without an answer%n",
            producers.stream().mapToLong(NumberedProducer::acknowledgedCount).sum(),
            readers.stream().mapToLong(GroupReader::acknowledgedCommits).sum(),
            resting.size(),
            changers.stream().mapToInt(TopicChanger::acknowledgedCount).sum(),
            changers.stream().mapToInt(TopicChanger::unansweredCount).sum()));
  }

  private void checkTopics() throws IOException, InterruptedException {
    Map<String, List<Optional<TopicState>>> possible = new TreeMap<>();
    possible.put(TOPIC, List.of(Optional.of(STATE)));
    possible.put(OFFSETS, List.of(Optional.of(OFFSETS_STATE)));
    changers.forEach(changer -> possible.putAll(changer.possible()));
    changers.forEach(changer -> changer.complaints().forEach(report::complain));
    TopicAudit.check(cluster, possible).complaints().forEach(report::complain);
  }

  /** Stops all nodes at once, and checks their output. */
  void stopAll() throws IOException {
    cluster.close();
    for (int id : cluster.ids()) {
      List<String> lines = cluster.node(id).output().lines().toList();
      report.checkOutput("node " + id + " at the end", lines, Integer.MAX_VALUE);
    }
  }

  @Override
  public void close() {
    late.close();
    clocks.forEach(ChangeClock::stop);
    cluster.close();
  }
}
