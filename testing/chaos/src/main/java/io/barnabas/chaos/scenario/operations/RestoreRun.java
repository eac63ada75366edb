package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.clients.Ledger;
import io.barnabas.chaos.clients.NumberedProducer;
import io.barnabas.chaos.clients.RestingGroup;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.cluster.ClusterView;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Commands;
import io.barnabas.harness.Directories;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * One backup of a cluster under load, and its restore. In every other pair of runs the first copy
 * is older than the others by many records and a change of the leader.
 */
final class RestoreRun {

  private static final int NODES = 3;
  private static final int PARTITIONS = 4;
  private static final int PER_SECOND = 1_000;
  private static final int UNLIMITED_PER_SECOND = Integer.MAX_VALUE;
  private static final int FEW = 200;
  private static final String TOPIC = "ledger";

  /** A wait for the records of the hour fails if the cluster is slower than this. */
  private static final int SLOWEST_PER_SECOND = 5_000;

  /** How a node is copied. */
  private enum Copying {
    /** After a stop in good order. */
    STOPPED,
    /** While it stands still, which is what a snapshot of its file system has. */
    RUNNING
  }

  private final Testbed bed;
  private final Report report;
  private final long seed;
  private final int hour;
  private final long limitMs;
  private final Copying copying;
  private final List<Integer> order = new ArrayList<>(List.of(1, 2, 3));
  private final Ledger ledger;
  private final List<String> created = new ArrayList<>();

  /**
   * A run that has not begun.
   *
   * @param report takes a row and the complaints
   * @param hour how many records are written after the first copy, if it is to be older
   */
  RestoreRun(Testbed bed, Report report, long seed, int hour) {
    this.bed = bed;
    ledger = new Ledger(TOPIC, PARTITIONS, seed);
    this.report = report;
    this.seed = seed;
    this.hour = seed / 2 % 2 == 0 ? hour : 0;
    limitMs = Until.LIMIT_MS + 1_000L * this.hour / SLOWEST_PER_SECOND;
    copying = seed % 2 == 0 ? Copying.STOPPED : Copying.RUNNING;
    Collections.shuffle(order, new Random(seed));
  }

  /**
   * What happened between the first and the second copy.
   *
   * @param leaders of one partition, before and after
   */
  private record Gap(long records, String leaders) {}

  void carryOut() throws IOException, InterruptedException, ExecutionException {
    Map<String, String> settings = Map.of("group.initial.rebalance.delay.ms", "0");
    try (ClusterProcess cluster = bed.startCluster(NODES, settings)) {
      createTopic(cluster, TOPIC);
      List<RestingGroup> groups =
          RestingGroup.ofEachProtocol("readers", cluster.clients(), TOPIC, PARTITIONS);
      NumberedProducer before = ledger.startProducer(cluster.clients(), PER_SECOND);
      readOn(groups);
      created.add("__consumer_offsets");
      NumberedProducer between = ledger.startProducer(cluster.clients(), PER_SECOND);
      before.finish();
      copy(cluster, order.getFirst());
      Gap gap = hour > 0 ? growOlder(cluster) : new Gap(0, "");
      copy(cluster, order.get(1));
      readOn(groups);
      NumberedProducer last = ledger.startProducer(cluster.clients(), PER_SECOND);
      between.finish();
      copy(cluster, order.getLast());
      awaitMore(last, FEW);
      last.finish();
      last.allowLoss();
      cluster.killAll();
      long acknowledged = ledger.acknowledgedCount();
      restore(cluster);
      long ledMs = start(cluster);
      long restored = ledger.check(cluster.clients(), report);
      goOn(cluster, groups, restored);
      report.row(
          seed,
          copying.name().toLowerCase(Locale.ROOT),
          order,
          gap.records(),
          gap.leaders(),
          restored,
          acknowledged - restored,
          ledMs);
    }
  }

  private void awaitMore(NumberedProducer producer, int records)
      throws IOException, InterruptedException {
    long from = producer.acknowledgedCount();
    Until.holds(
        "records are written", limitMs, () -> producer.acknowledgedCount() >= from + records);
  }

  /** Returns when each node has the topic, so that copies have it from then on. */
  private void createTopic(ClusterProcess cluster, String name)
      throws IOException, InterruptedException, ExecutionException {
    cluster.clients().createTopic(new NewTopic(name, PARTITIONS, (short) NODES));
    for (int id : cluster.ids()) {
      Path folder = cluster.node(id).dataDirectory().resolve(name + "-" + (PARTITIONS - 1));
      Until.holds("node " + id + " has the topic", () -> Files.isDirectory(folder));
    }
    created.add(name);
  }

  // --- the backup

  /** The copy of each node is the only one with the topic that was created last. */
  private void copy(ClusterProcess cluster, int id)
      throws IOException, InterruptedException, ExecutionException {
    BrokerProcess node = cluster.node(id);
    createTopic(cluster, "before-copy-of-" + id);
    Path backup = backupOf(id);
    if (copying == Copying.STOPPED) {
      node.stop();
      Directories.copy(node.dataDirectory(), backup);
      node.restart();
    } else {
      node.pause();
      Directories.copy(node.dataDirectory(), backup);
      node.resume();
    }
    awaitInSync(cluster);
  }

  private Path backupOf(int id) {
    return bed.directory().resolve("backup-" + id);
  }

  /** The first copy then lacks many records, and what the next leaders' epochs begin with. */
  private Gap growOlder(ClusterProcess cluster) throws IOException, InterruptedException {
    NumberedProducer quick = ledger.startProducer(cluster.clients(), UNLIMITED_PER_SECOND);
    awaitMore(quick, hour / 2);
    int old = awaitLeader(cluster.node(order.getLast()), -1);
    cluster.node(old).kill();
    int next = awaitLeader(cluster.node(old % NODES + 1), old);
    awaitMore(quick, hour / 2);
    quick.finish();
    cluster.node(old).restart();
    awaitInSync(cluster);
    return new Gap(quick.acknowledgedCount(), old + ", then " + next);
  }

  /** Returns the leader of the first partition, once a node names one other than the former. */
  private static int awaitLeader(BrokerProcess asked, int former)
      throws IOException, InterruptedException {
    int[] leader = {-1};
    Until.holds(
        "the first partition has a leader other than " + former,
        () -> {
          ClusterView.Topic topic = ClusterView.at(asked.address()).topics().get(TOPIC);
          leader[0] = topic == null ? -1 : topic.partitions().getFirst().leader();
          return leader[0] >= 0 && leader[0] != former;
        });
    return leader[0];
  }

  private void restore(ClusterProcess cluster) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(bed.launcher());
    command.add("restore");
    for (int id : cluster.ids()) {
      Path data = cluster.node(id).dataDirectory();
      Directories.delete(data);
      Files.move(backupOf(id), data);
      command.add(data.toString());
    }
    Commands.run(command);
  }

  /**
   * The two older copies would be a majority of the controllers, and have to wait for the newest.
   *
   * @return milliseconds from the start of the last node until each partition has a leader
   */
  private long start(ClusterProcess cluster) throws IOException, InterruptedException {
    List<Integer> older = order.subList(0, NODES - 1);
    for (int id : older) {
      cluster.node(id).relaunch();
    }
    for (int id : older) {
      Until.holds(
          "the older copy waits for the newest",
          () -> cluster.node(id).lastLine().contains("is a copy from a backup"));
    }
    cluster.node(order.getLast()).relaunch();
    return Until.holds("each partition has a leader", limitMs, () -> everyPartitionIsLed(cluster));
  }

  // --- what is there afterwards

  private boolean everyPartitionIsLed(ClusterProcess cluster)
      throws InterruptedException, ExecutionException {
    return cluster.clients().partitions(created).stream()
        .map(TopicPartitionInfo::leader)
        .allMatch(leader -> leader != null && !leader.isEmpty());
  }

  private void awaitInSync(ClusterProcess cluster) throws IOException, InterruptedException {
    Until.holds("all are in sync", limitMs, () -> cluster.clients().areInSync(created));
  }

  private void readOn(List<RestingGroup> groups) throws IOException, InterruptedException {
    for (RestingGroup group : groups) {
      group.readOn().forEach(report::complain);
    }
  }

  /** Clients use the restored cluster. It must keep their records beside the restored ones. */
  private void goOn(ClusterProcess cluster, List<RestingGroup> groups, long restored)
      throws IOException, InterruptedException, ExecutionException {
    try (Admin admin = cluster.clients().admin()) {
      for (RestingGroup group : groups) {
        group.checkOffsets(admin).forEach(report::complain);
      }
    }
    NumberedProducer after = ledger.startProducer(cluster.clients(), PER_SECOND);
    readOn(groups);
    awaitMore(after, FEW);
    after.finish();
    awaitInSync(cluster);
    long expected = restored + after.acknowledgedCount();
    long found = ledger.check(cluster.clients(), report);
    if (found != expected) {
      report.complain("the topic ends with %s records, not %s".formatted(found, expected));
    }
  }
}
