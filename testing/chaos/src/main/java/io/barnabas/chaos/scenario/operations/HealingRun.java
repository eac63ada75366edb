package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.clients.Latencies;
import io.barnabas.chaos.clients.Ledger;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Until;
import io.barnabas.harness.faults.Disks;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/** The steps of {@link HealingScenario}. Its admin client only looks. For one thread. */
final class HealingRun {
  static final int VOTERS = 3;
  static final int NEW_NODE = 6;

  /** Only the waits are shorter than by default. */
  static final Map<String, String> SETTINGS =
      Map.of(
          "balancer.heal.after.ms",
          "15000",
          "balancer.settle.ms",
          "5000",
          "balancer.check.interval.ms",
          "2000");

  private static final int SPARE_CONTROLLER = 4;
  private static final int FILLED_NODE = 5;
  private static final String TOPIC = "ledger";
  private static final int PARTITIONS = 20;
  private static final int REPLICAS = 3;
  private static final int PER_SECOND = 1_000;

  /** Some 300 MB, so that moves take a while. */
  private static final int BACKLOG_RECORDS = 600_000;

  private static final int BACKLOG_PER_SECOND = 25_000;
  private static final long CALM_MS = 20_000;
  private static final long LIMIT_MS = 300_000;

  private final ClusterProcess cluster;
  private final Disks disks;
  private final Report report;
  private final Ledger ledger = new Ledger(TOPIC, PARTITIONS, 1);

  HealingRun(ClusterProcess cluster, Disks disks, Report report) {
    this.cluster = cluster;
    this.disks = disks;
    this.report = report;
  }

  void carryOut() throws IOException, InterruptedException, ExecutionException {
    cluster.launchVoter(SPARE_CONTROLLER, -1, SETTINGS).awaitReady();
    launchBroker(FILLED_NODE);
    ClientAccess access = cluster.clients();
    try (Admin admin = access.admin()) {
      startLoad(access, admin);
      report.table("period", "seconds", "records", "p50, ms", "p99, ms", "longest, ms");
      ledger.takeWaits();
      Thread.sleep(CALM_MS);
      row("before", CALM_MS);

      int lost = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
      cluster.node(lost).kill();
      period("node " + lost + " is killed, until moves begin", () -> isMoving(admin));
      period("its replicas are replaced", () -> isWholeWithout(admin, List.of(lost)));

      launchBroker(NEW_NODE);
      period("a broker has joined, until moves begin", () -> isMoving(admin));
      period(
          "it is filled",
          () -> leaders(admin, NEW_NODE) == PARTITIONS / 5 && isWholeWithout(admin, List.of(lost)));

      disks.fill(FILLED_NODE);
      period("a disk is full, until moves begin", () -> isMoving(admin));
      period("it is drained", () -> isWholeWithout(admin, List.of(lost, FILLED_NODE)));

      Until.holds("the quorum has its size", () -> hasReplaced(admin, lost));
      report.tell("%n- the voters are %s", voters(admin));
    }
    ledger.conclude(access, report);
  }

  private void launchBroker(int id) throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put("process.roles", "broker");
    cluster.launch(id, settings).awaitReady();
  }

  private void startLoad(ClientAccess access, Admin admin)
      throws IOException, InterruptedException {
    Until.holds("five brokers are there", () -> admin.describeCluster().nodes().get().size() == 5);
    access.createTopic(new NewTopic(TOPIC, PARTITIONS, (short) REPLICAS));
    var backlog = ledger.startProducer(access, BACKLOG_PER_SECOND);
    Until.holds(
        "the backlog is written", LIMIT_MS, () -> backlog.acknowledgedCount() >= BACKLOG_RECORDS);
    backlog.finish();
    ledger.startProducer(access, PER_SECOND);
    ledger.startProducer(access, PER_SECOND);
    Thread.sleep(CALM_MS / 2);
  }

  private void period(String name, Callable<Boolean> end) throws IOException, InterruptedException {
    row(name, Until.holds("the end of: " + name, LIMIT_MS, end));
  }

  private void row(String name, long tookMs) {
    Latencies.Summary waits = ledger.takeWaits();
    report.row(
        name,
        tookMs / 1_000.0,
        waits.count(),
        waits.medianMs(),
        waits.percentile99Ms(),
        waits.longestMs());
  }

  private static boolean isMoving(Admin admin) throws InterruptedException, ExecutionException {
    return !admin.listPartitionReassignments().reassignments().get().isEmpty();
  }

  private static List<TopicPartitionInfo> partitions(Admin admin)
      throws InterruptedException, ExecutionException {
    return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().values().stream()
        .flatMap(topic -> topic.partitions().stream())
        .toList();
  }

  private static boolean isWholeWithout(Admin admin, List<Integer> gone)
      throws InterruptedException, ExecutionException {
    return partitions(admin).stream()
        .allMatch(each ->
            each.replicas().size() == REPLICAS
                && each.isr().size() == REPLICAS
                && each.replicas().stream().map(Node::id).noneMatch(gone::contains));
  }

  private static long leaders(Admin admin, int broker)
      throws InterruptedException, ExecutionException {
    return partitions(admin).stream()
        .filter(each -> each.leader() != null && each.leader().id() == broker)
        .count();
  }

  private static boolean hasReplaced(Admin admin, int lost)
      throws InterruptedException, ExecutionException {
    List<Integer> voters = voters(admin);
    return voters.size() == VOTERS && !voters.contains(lost);
  }

  private static List<Integer> voters(Admin admin) throws InterruptedException, ExecutionException {
    return admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
        .map(QuorumInfo.ReplicaState::replicaId)
        .sorted()
        .toList();
  }
}
