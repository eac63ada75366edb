package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.clients.RestingGroup;
import io.barnabas.chaos.clients.Traffic;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.cluster.ChangeClock;
import io.barnabas.chaos.scenario.cluster.ClusterView;
import io.barnabas.chaos.scenario.cluster.LoggedErrors;
import io.barnabas.chaos.scenario.cluster.QuorumFiles;
import io.barnabas.chaos.scenario.cluster.TopicChanges;
import io.barnabas.chaos.scenario.cluster.TopicState;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.config.ConfigResource;

/** Three nodes whose build changes one node at a time, under load. For one thread. */
final class UpgradeRun implements AutoCloseable {
  private static final int NODES = 3;
  private static final int CHANGE_PAUSE_MS = 100;
  private static final int STOP_SECONDS = 60;

  /** Before the first step, because a cluster that is upgraded has had its load for a while. */
  private static final int WARM_UP_CHANGES = 400;

  /** So few that each node writes a snapshot before its next stop. */
  private static final int SNAPSHOT_AFTER_BYTES = 2_000;

  /** A node logs this when it has written a snapshot, and not when it has received one. */
  private static final String SNAPSHOT_TAKEN = "- Snapshot snapshot.";

  private static final TopicState STATE = new TopicState(Traffic.PARTITIONS, 1_000_000_000L);
  private static final String OFFSETS = "__consumer_offsets";
  private static final TopicState OFFSETS_STATE = new TopicState(NODES, 604_800_000L);
  private static final String LEVEL = "barnabas.version";

  private final ClusterProcess cluster;
  private final Traffic traffic;
  private final Optional<FeatureLoad> features;
  private final Report report;
  private final long longestWaitMs;
  private final TopicChanges changes;
  private final List<ChangeClock> clocks =
      Stream.generate(() -> ChangeClock.ofOneClient(CHANGE_PAUSE_MS)).limit(NODES).toList();
  private final List<RestingGroup> resting = new ArrayList<>();

  /** The topics that no client creates or deletes. */
  private final List<String> topics = new ArrayList<>(List.of(Traffic.TOPIC, OFFSETS));

  /** The level that the release began with; 0 for the first release, which has none. */
  private short releasedLevel;

  /** How long a client may wait, and the seed of the changes. */
  record Plan(long longestWaitMs, long seed) {}

  UpgradeRun(
      ClusterProcess cluster,
      Traffic traffic,
      Optional<FeatureLoad> features,
      Report report,
      Plan plan) {
    this.features = features;
    this.cluster = cluster;
    this.traffic = traffic;
    this.report = report;
    longestWaitMs = plan.longestWaitMs();
    changes = new TopicChanges(cluster, plan.seed());
  }

  /** Starts the released nodes, and creates the topic of the {@link Traffic}. */
  static ClusterProcess startCluster(Testbed released, Map<String, String> more)
      throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("group.initial.rebalance.delay.ms", "0");
    settings.put(
        "metadata.log.max.record.bytes.between.snapshots", Integer.toString(SNAPSHOT_AFTER_BYTES));
    settings.put("offsets.topic.num.partitions", Integer.toString(OFFSETS_STATE.partitions()));
    ClusterProcess cluster = released.startCluster(NODES, settings);
    Map<String, String> retention = Map.of("retention.ms", Long.toString(STATE.retentionMs()));
    cluster
        .clients()
        .createTopic(
            new NewTopic(Traffic.TOPIC, STATE.partitions(), (short) NODES).configs(retention));
    return cluster;
  }

  /** Starts the other clients, and returns when all are at work. */
  void begin() throws IOException, InterruptedException, ExecutionException {
    changes.expect(Traffic.TOPIC, STATE);
    changes.expect(OFFSETS, OFFSETS_STATE);
    if (features.isPresent()) {
      features.get().begin();
      keepAsTheyAre(FeatureLoad.TOPICS);
    }
    clocks.forEach(clock -> changes.start(clock, NODES - 1));
    traffic.awaitSteady();
    releasedLevel = finalizedLevel(cluster.clients());
    addRestingGroups();
    Until.holds(
        "the cluster has warmed up",
        () -> clocks.stream().mapToInt(ChangeClock::begun).sum() >= WARM_UP_CHANGES);
    var _ = takeWaits();
    clocks.forEach(ChangeClock::gapsBegin);
    report.table(
        "step",
        "node ready after, ms",
        "longest waits, ms: producers",
        "readers",
        "changes",
        "a thread");
  }

  private void keepAsTheyAre(List<String> names) throws IOException {
    ClusterView view = ClusterView.at(cluster.node(1).address());
    for (String name : names) {
      ClusterView.Topic topic = Objects.requireNonNull(view.topics().get(name), name);
      changes.expect(name, new TopicState(topic.partitions().size(), topic.retentionMs()));
    }
    topics.addAll(names);
  }

  /** The waits since the last call; for changes, since the last step. */
  private WaitWatch.Waits takeWaits() {
    Traffic.Waits waits = traffic.takeWaits();
    long featuresMs = features.map(FeatureLoad::takeLongestWaitMs).orElse(0L);
    long changesMs =
        clocks.stream().mapToLong(ChangeClock::longestGapNanos).max().orElseThrow() / 1_000_000;
    return new WaitWatch.Waits(
        Math.max(waits.ackMs(), featuresMs), waits.readMs(), changesMs, waits.threadMs());
  }

  /** Has each node run the current build. */
  void upgrade(List<String> current) throws IOException, InterruptedException, ExecutionException {
    replaceAll("the current build", current, releasedLevel == 0);
  }

  /** Has each node run the release again. */
  void goBack(List<String> released) throws IOException, InterruptedException, ExecutionException {
    replaceAll("the release", released, false);
  }

  private void replaceAll(String build, List<String> launcher, boolean stopsFirstRelease)
      throws IOException, InterruptedException, ExecutionException {
    for (int id : cluster.ids()) {
      String step = "node " + id + " to " + build;
      try (WaitWatch watch = new WaitWatch(this::takeWaits)) {
        endStep(step, replace(step, id, launcher, stopsFirstRelease), watch);
      }
    }
    if (features.isPresent()) {
      features.get().readAll(build);
    }
  }

  /** Returns how many milliseconds the new process took to become ready. */
  private long replace(String step, int id, List<String> launcher, boolean stopsFirstRelease)
      throws IOException, InterruptedException {
    BrokerProcess node = cluster.node(id);
    // The other build then starts from a snapshot that this one wrote.
    Until.holds(
        "node " + id + " has taken a snapshot", () -> QuorumFiles.said(node, SNAPSHOT_TAKEN) > 0);
    int knownErrorFrom =
        stopsFirstRelease ? node.output().lines().toList().size() : Integer.MAX_VALUE;
    if (!node.stop(STOP_SECONDS)) {
      report.complain(step + ": it did not stop within " + STOP_SECONDS + " s");
    }
    LoggedErrors.in(node.output().lines().toList(), knownErrorFrom)
        .forEach(line -> report.complain("before " + step + ": " + line));
    cluster.relaunch(id, launcher);
    node.awaitReady();
    long readyMs = node.uptimeMs();
    Until.holds("all replicas are in sync", () -> cluster.clients().areInSync(topics));
    return readyMs;
  }

  private void endStep(String step, long readyMs, WaitWatch watch)
      throws IOException, InterruptedException, ExecutionException {
    checkOffsets(step);
    traffic.awaitProgress();
    if (features.isPresent()) {
      features.get().awaitProgress(step);
    }
    addRestingGroups();
    WaitWatch.Longest longest = watch.finish();
    clocks.forEach(ChangeClock::gapsBegin);
    WaitWatch.Waits waits = longest.waits();
    report.row(
        step, readyMs, waits.producersMs(), waits.readersMs(), waits.changesMs(), waits.threadMs());
    if (waits.ofClientsMs() > longestWaitMs) {
      report.complain(
          step + ": a client waited for " + waits.ofClientsMs() + " ms, until " + longest.ended());
    }
  }

  /** Two more groups commit once, with the builds that the nodes run now. */
  private void addRestingGroups() throws IOException, InterruptedException {
    String name = "resting-" + resting.size() / 2;
    for (RestingGroup group :
        RestingGroup.ofEachProtocol(name, cluster.clients(), Traffic.TOPIC, Traffic.PARTITIONS)) {
      group.readOn().forEach(report::complain);
      resting.add(group);
    }
  }

  private void checkOffsets(String when) throws InterruptedException, ExecutionException {
    try (Admin admin = cluster.clients().admin()) {
      List<String> complaints = new ArrayList<>(traffic.checkOffsets(admin));
      for (RestingGroup group : resting) {
        complaints.addAll(group.checkOffsets(admin));
      }
      complaints.forEach(complaint -> report.complain(when + ": " + complaint));
    }
  }

  /** 0 for the first release, which has none. */
  static short finalizedLevel(ClientAccess access) throws InterruptedException, ExecutionException {
    try (Admin admin = access.admin()) {
      FinalizedVersionRange range =
          admin.describeFeatures().featureMetadata().get().finalizedFeatures().get(LEVEL);
      return range == null ? 0 : range.maxVersionLevel();
    }
  }

  /** Has the cluster use the newest level of the current build. There is no way back then. */
  void finalizeLevel() throws IOException, InterruptedException, ExecutionException {
    short before = finalizedLevel(cluster.clients());
    if (before != releasedLevel) {
      report.complain(LEVEL + " went from " + releasedLevel + " to " + before + " by itself");
    }
    try (Admin admin = cluster.clients().admin();
        WaitWatch watch = new WaitWatch(this::takeWaits)) {
      var supported = admin.describeFeatures().featureMetadata().get().supportedFeatures();
      short newest = Objects.requireNonNull(supported.get(LEVEL), LEVEL).maxVersion();
      // The nodes are too close together to stream by themselves. Streams begin with the level.
      Configs.set(admin, ConfigResource.Type.BROKER, "", Map.of("replica.stream.mode", "always"));
      if (hasStreams()) {
        report.complain("A node has a stream before " + LEVEL + " is finalized");
      }
      FeatureUpdate update = new FeatureUpdate(newest, FeatureUpdate.UpgradeType.UPGRADE);
      admin.updateFeatures(Map.of(LEVEL, update), new UpdateFeaturesOptions()).all().get();
      Until.holds("records are streamed", this::hasStreams);
      endStep(LEVEL + " from " + before + " to " + newest, 0, watch);
    }
  }

  private boolean hasStreams() throws IOException {
    for (int id : cluster.ids()) {
      if (cluster.node(id).output().contains("are streamed")) {
        return true;
      }
    }
    return false;
  }

  /** Ends the load, compares what is there with what was acknowledged, and stops the nodes. */
  void conclude() throws IOException, InterruptedException, ExecutionException {
    for (RestingGroup group : resting) {
      group.readOn().forEach(report::complain);
    }
    clocks.forEach(ChangeClock::stop);
    traffic.conclude(cluster.clients(), report);
    if (features.isPresent()) {
      features.get().conclude();
    }
    changes.join(report);
    checkOffsets("at the end");
    changes.check(report);
    cluster.close();
    LoggedErrors.check(cluster, report);
  }

  @Override
  public void close() {
    features.ifPresent(FeatureLoad::close);
    clocks.forEach(ChangeClock::stop);
  }
}
