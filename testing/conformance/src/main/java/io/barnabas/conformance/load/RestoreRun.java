package io.barnabas.conformance.load;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * One backup of a cluster under load, and its restore. In every other pair of runs the first copy
 * is older than the others by many records and a change of the leader.
 */
final class RestoreRun {
  static final String HEADING =
      "| seed | nodes while copied | order | first copy older by records | leader"
          + " between the copies | records restored | written after the last copy"
          + " | all led after, ms |\n"
          + "|---:|---|---|---:|---|---:|---:|---:|\n";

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

  private final LoadOptions options;
  private final LoadReport report;
  private final long seed;
  private final int hour;
  private final long limitMs;
  private final Copying copying;
  private final List<Integer> order = new ArrayList<>(List.of(1, 2, 3));
  private final List<NumberedProducer> producers = new ArrayList<>();
  private final List<String> created = new ArrayList<>();

  /**
   * A run that has not begun.
   *
   * @param report takes a row and the complaints; its directory is emptied first
   * @param hour how many records are written after the first copy, if it is to be older
   */
  RestoreRun(LoadOptions options, LoadReport report, long seed, int hour) {
    this.options = options;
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
    try (ClusterProcess cluster = options.startCluster(report.directory(), NODES, settings)) {
      createTopic(cluster, TOPIC);
      List<RestingGroup> groups =
          RestingGroup.ofEachProtocol("readers", cluster.bootstrapServers(), TOPIC, PARTITIONS);
      NumberedProducer before = producer(cluster, PER_SECOND);
      readOn(groups);
      created.add("__consumer_offsets");
      NumberedProducer between = producer(cluster, PER_SECOND);
      before.finish();
      copy(cluster, order.getFirst());
      Gap gap = hour > 0 ? growOlder(cluster) : new Gap(0, "");
      copy(cluster, order.get(1));
      readOn(groups);
      NumberedProducer last = producer(cluster, PER_SECOND);
      between.finish();
      copy(cluster, order.getLast());
      awaitMore(last, FEW);
      last.finish();
      for (int id : cluster.ids()) {
        cluster.node(id).kill();
      }
      long acknowledged = producers.stream().mapToLong(NumberedProducer::acknowledgedCount).sum();
      restore(cluster);
      long ledMs = start(cluster);
      long restored = checkRecords(cluster, last);
      goOn(cluster, groups, last, restored);
      report.tell(
          String.format(
              Locale.ROOT,
              "| %s | %s | %s | %,d | %s | %,d | %,d | %,d |%n",
              seed,
              copying.name().toLowerCase(Locale.ROOT),
              order,
              gap.records(),
              gap.leaders(),
              restored,
              acknowledged - restored,
              ledMs));
    }
  }

  private NumberedProducer producer(ClusterProcess cluster, int perSecond) {
    NumberedProducer producer =
        new NumberedProducer(
            producers.size(),
            cluster.bootstrapServers(),
            new NumberedProducer.Load(TOPIC, PARTITIONS, "none", perSecond, seed));
    producers.add(producer);
    return producer;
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
    try (Admin admin = admin(cluster)) {
      admin.createTopics(List.of(new NewTopic(name, PARTITIONS, (short) NODES))).all().get();
    }
    for (int id : cluster.ids()) {
      Path folder = cluster.node(id).dataDirectory().resolve(name + "-" + (PARTITIONS - 1));
      Until.holds("node " + id + " has the topic", () -> Files.isDirectory(folder));
    }
    created.add(name);
  }

  private static Admin admin(ClusterProcess cluster) {
    return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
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
      LoadedBroker.copy(node.dataDirectory(), backup);
      node.restart();
    } else {
      node.pause();
      LoadedBroker.copy(node.dataDirectory(), backup);
      node.resume();
    }
    awaitInSync(cluster);
  }

  private Path backupOf(int id) {
    return report.directory().resolve("backup-" + id);
  }

  /** The first copy then lacks many records, and what the next leaders' epochs begin with. */
  private Gap growOlder(ClusterProcess cluster) throws IOException, InterruptedException {
    NumberedProducer quick = producer(cluster, UNLIMITED_PER_SECOND);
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
    List<String> command = new ArrayList<>(List.of(options.launcher().toString(), "restore"));
    for (int id : cluster.ids()) {
      Path data = cluster.node(id).dataDirectory();
      LoadedBroker.delete(data);
      Files.move(backupOf(id), data);
      command.add(data.toString());
    }
    Process marking = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(marking.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (marking.waitFor() != 0) {
      throw new IOException("barnabas restore: " + said);
    }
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

  private Collection<TopicDescription> topics(ClusterProcess cluster)
      throws InterruptedException, ExecutionException {
    try (Admin admin = admin(cluster)) {
      return admin.describeTopics(created).allTopicNames().get().values();
    }
  }

  private boolean everyPartitionIsLed(ClusterProcess cluster)
      throws InterruptedException, ExecutionException {
    return topics(cluster).stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(TopicPartitionInfo::leader)
        .allMatch(leader -> leader != null && !leader.isEmpty());
  }

  private boolean areAllInSync(ClusterProcess cluster)
      throws InterruptedException, ExecutionException {
    return topics(cluster).stream()
        .flatMap(topic -> topic.partitions().stream())
        .allMatch(partition -> partition.isr().size() == partition.replicas().size());
  }

  private void awaitInSync(ClusterProcess cluster) throws IOException, InterruptedException {
    Until.holds("all are in sync", limitMs, () -> areAllInSync(cluster));
  }

  private void readOn(List<RestingGroup> groups) throws IOException, InterruptedException {
    for (RestingGroup group : groups) {
      group.readOn().forEach(report::complain);
    }
  }

  /**
   * Returns how many records the topic has.
   *
   * @param last the producer that wrote during and after the last copy
   */
  private long checkRecords(ClusterProcess cluster, NumberedProducer last) throws IOException {
    Ledger.Verdict verdict =
        Ledger.check(cluster.bootstrapServers(), TOPIC, PARTITIONS, producers, Set.of(last));
    verdict.complaints().forEach(report::complain);
    return verdict.read();
  }

  /** Clients use the restored cluster. It must keep their records beside the restored ones. */
  private void goOn(
      ClusterProcess cluster, List<RestingGroup> groups, NumberedProducer last, long restored)
      throws IOException, InterruptedException, ExecutionException {
    try (Admin admin = admin(cluster)) {
      for (RestingGroup group : groups) {
        group.checkOffsets(admin).forEach(report::complain);
      }
    }
    NumberedProducer after = producer(cluster, PER_SECOND);
    readOn(groups);
    awaitMore(after, FEW);
    after.finish();
    awaitInSync(cluster);
    long expected = restored + after.acknowledgedCount();
    long found = checkRecords(cluster, last);
    if (found != expected) {
      report.complain("the topic ends with %s records, not %s".formatted(found, expected));
    }
  }
}
