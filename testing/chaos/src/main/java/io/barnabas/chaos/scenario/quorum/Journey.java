package io.barnabas.chaos.scenario.quorum;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.cluster.ChangeClock;
import io.barnabas.chaos.scenario.cluster.ImageCheck;
import io.barnabas.chaos.scenario.cluster.TopicChanges;
import io.barnabas.chaos.scenario.cluster.TopicState;
import io.barnabas.harness.ClusterProcess;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;

/** What the steps of the journey share: the cluster, its clients and the report. For one thread. */
final class Journey implements Closeable {
  private static final int CLIENTS = 3;
  private static final int REPLICAS = 3;
  private static final int PAUSE_MS = 30;
  private static final long RETENTION_MS = 1_000_000_000L;

  private final ClusterProcess cluster;
  private final JourneyPlan plan;
  private final Report report;
  private final TopicChanges changes;
  private ChangeClock clock = ChangeClock.untilStopped(PAUSE_MS);
  private int witnesses;

  /** Takes over a cluster of three voters. */
  Journey(ClusterProcess cluster, JourneyPlan plan, Report report) {
    this.cluster = cluster;
    this.plan = plan;
    this.report = report;
    changes = new TopicChanges(cluster, plan.seed());
  }

  /** Of every node. */
  static Map<String, String> settings() {
    return Map.of(
        // Steps move leaders and look at them.
        "auto.leader.rebalance.enable",
        "false",
        // So that what a node misses does not stay in the others' logs.
        "metadata.log.max.record.bytes.between.snapshots",
        Integer.toString(1 << 20));
  }

  JourneyPlan plan() {
    return plan;
  }

  ClusterProcess cluster() {
    return cluster;
  }

  Report report() {
    return report;
  }

  /** What the quorum's leader tells. */
  static QuorumInfo quorum(Admin admin) throws ExecutionException, InterruptedException {
    return admin.describeMetadataQuorum().quorumInfo().get();
  }

  /** From now on a topic must have this state. */
  void expect(String topic, TopicState state) {
    changes.expect(topic, state);
  }

  /** Creates a topic with chosen replicas that no client changes. */
  void createTopic(String name, Map<Integer, List<Integer>> replicas, Map<String, String> settings)
      throws IOException, InterruptedException {
    Map<String, String> all = new TreeMap<>(settings);
    all.put("retention.ms", Long.toString(RETENTION_MS));
    cluster.clients().createTopic(new NewTopic(name, replicas).configs(all));
    expect(name, new TopicState(replicas.size(), RETENTION_MS));
  }

  /** Has clients change topics until {@link #stopChanges}. */
  void startChanges() {
    clock = ChangeClock.untilStopped(PAUSE_MS);
    for (int i = 0; i < CLIENTS; i++) {
      changes.start(clock, REPLICAS);
    }
    clock.gapsBegin();
  }

  /** Knows when changes were acknowledged. */
  ChangeClock clock() {
    return clock;
  }

  /** Waits for as long as changes go on before and after each event. */
  void letChangesGoOn() throws InterruptedException {
    Thread.sleep(plan.loadMs());
  }

  void stopChanges() throws InterruptedException {
    report.tell("- longest time without a change: %,d ms", clock.longestGapNanos() / 1_000_000);
    clock.stop();
    changes.join(report);
  }

  /** Compares the nodes' topics and, by one more change, the digests of their metadata images. */
  void check() throws IOException, InterruptedException {
    changes.check(report);
    String witness = "witness-" + witnesses++;
    createTopic(witness, Map.of(0, List.of(cluster.ids().getFirst())), Map.of());
    ImageCheck.everyNodeTakes(cluster, witness);
    report.tell("- their metadata images have the same digest%n");
  }

  @Override
  public void close() {
    clock.stop();
    cluster.close();
  }
}
