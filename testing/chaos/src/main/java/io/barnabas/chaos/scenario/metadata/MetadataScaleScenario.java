package io.barnabas.chaos.scenario.metadata;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.cluster.Footprint;
import io.barnabas.chaos.scenario.cluster.TopicWatch;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Very many partitions in the metadata of three nodes. Their replicas are on brokers that are made
 * up, so that no node opens a log for them: what is measured is the metadata alone.
 */
@Command(
    name = "metadata-scale",
    header = "What 100,000 partitions in the metadata cost.",
    description = {
      "Creates very many partitions in batches, on fake brokers, and reports what they cost:",
      "time, memory, size of a snapshot, time until every node knows a change, time to restart."
    })
public final class MetadataScaleScenario extends Scenario {
  private static final int NODES = 3;
  private static final List<Integer> MADE_UP = List.of(101, 102, 103);

  @Option(
      names = "--partitions",
      defaultValue = "100000",
      description = "How many (default: ${DEFAULT-VALUE}).")
  private int partitions;

  @Option(
      names = "--batch",
      defaultValue = "1000",
      description = "Partitions in one request (default: ${DEFAULT-VALUE}).")
  private int batch;

  @Option(
      names = "--partitions-per-topic",
      defaultValue = "10",
      description = "Of each topic (default: ${DEFAULT-VALUE}).")
  private int partitionsPerTopic;

  @Option(
      names = "--changes",
      defaultValue = "50",
      description = "Single topics created at the end, to see when all know (default: 50).")
  private int changes;

  /** Few enough that both kinds of broker write a snapshot of so much metadata. */
  private static final Map<String, String> SETTINGS =
      Map.of("metadata.log.max.record.bytes.between.snapshots", Integer.toString(2 << 20));

  @Override
  protected String run(Testbed bed, Report report)
      throws IOException, InterruptedException, ExecutionException {
    report.tell("Three nodes, %,d partitions of 3 replicas, %,d in a request", partitions, batch);
    List<FakeBroker> brokers = new ArrayList<>();
    try (ClusterProcess cluster = bed.startCluster(NODES, SETTINGS);
        Admin admin = cluster.clients().admin()) {
      String clusterId = admin.describeCluster().clusterId().get();
      for (int id : MADE_UP) {
        brokers.add(FakeBroker.join(cluster, clusterId, id));
      }
      footprint(cluster, "at first", report);
      create(admin, report);
      footprint(cluster, "with all partitions", report);
      propagate(cluster, admin, report);
      restart(cluster, report);
      footprint(cluster, "after the restarts", report);
    } finally {
      brokers.forEach(FakeBroker::close);
    }
    return "All partitions were created, and the nodes restarted with them.";
  }

  @Override
  protected boolean supportsKafka() {
    return true;
  }

  private void create(Admin admin, Report report) throws InterruptedException, ExecutionException {
    List<Long> tookMs = new ArrayList<>();
    long beganNanos = System.nanoTime();
    int topics = 0;
    for (int made = 0; made < partitions; made += batch) {
      List<NewTopic> wanted = new ArrayList<>();
      for (int i = 0; i < batch / partitionsPerTopic; i++) {
        wanted.add(topic("scale-" + topics++, partitionsPerTopic));
      }
      long sentNanos = System.nanoTime();
      admin.createTopics(wanted).all().get();
      tookMs.add(Until.millisSince(sentNanos));
    }
    report.tell("%n- created in %,d ms", Until.millisSince(beganNanos));
    int tenth = Math.max(1, tookMs.size() / 10);
    report.tell(
        "%n- a request: the first tenth %,d ms in the median, the last tenth %,d ms, the slowest"
            + " %,d ms",
        median(tookMs.subList(0, tenth)),
        median(tookMs.subList(tookMs.size() - tenth, tookMs.size())),
        tookMs.stream().max(Long::compare).orElseThrow());
  }

  /** Each partition leads on another of the fake brokers. */
  private static NewTopic topic(String name, int partitions) {
    Map<Integer, List<Integer>> replicas = new TreeMap<>();
    for (int partition = 0; partition < partitions; partition++) {
      int first = partition % MADE_UP.size();
      replicas.put(
          partition,
          IntStream.range(0, MADE_UP.size())
              .mapToObj(i -> MADE_UP.get((first + i) % MADE_UP.size()))
              .toList());
    }
    return new NewTopic(name, replicas);
  }

  private void propagate(ClusterProcess cluster, Admin admin, Report report)
      throws IOException, InterruptedException, ExecutionException {
    List<Long> acknowledgedMicros = new ArrayList<>();
    List<Long> everywhereMicros = new ArrayList<>();
    List<TopicWatch> watches = new ArrayList<>();
    try {
      for (int node : cluster.ids()) {
        watches.add(TopicWatch.at(cluster.node(node).address()));
      }
      for (int i = 0; i < changes; i++) {
        String name = "late-" + i;
        long sentNanos = System.nanoTime();
        watches.forEach(watch -> watch.awaitTopic(name));
        admin.createTopics(List.of(topic(name, 1))).all().get();
        acknowledgedMicros.add((System.nanoTime() - sentNanos) / 1_000);
        long lastNanos = sentNanos;
        for (TopicWatch watch : watches) {
          lastNanos = Math.max(lastNanos, watch.seenNanos());
        }
        everywhereMicros.add((lastNanos - sentNanos) / 1_000);
      }
    } finally {
      watches.forEach(TopicWatch::close);
    }
    report.tell(
        "%n- one more topic: answered after %.1f ms in the median, at worst %.1f ms;"
            + " known to every node after %.1f ms in the median, at worst %.1f ms",
        median(acknowledgedMicros) / 1e3,
        acknowledgedMicros.stream().max(Long::compare).orElseThrow() / 1e3,
        median(everywhereMicros) / 1e3,
        everywhereMicros.stream().max(Long::compare).orElseThrow() / 1e3);
  }

  private static void restart(ClusterProcess cluster, Report report)
      throws IOException, InterruptedException {
    BrokerProcess one = cluster.node(1);
    one.stop();
    one.restart();
    report.tell("- node 1 stopped and started: ready after %,d ms", one.uptimeMs());
    one.kill();
    one.restart();
    report.tell("- node 1 killed and started: ready after %,d ms", one.uptimeMs());
    cluster.killAll();
    cluster.relaunchAll();
    cluster.awaitAllReady();
    report.tell("- all nodes killed and started: all ready after %,d ms", one.uptimeMs());
  }

  private static void footprint(ClusterProcess cluster, String when, Report report)
      throws IOException, InterruptedException {
    report.table(when, "resident, MiB", "heap, MiB", "largest snapshot, KiB", "metadata, KiB");
    for (int id : cluster.ids()) {
      Footprint node = Footprint.of(cluster.node(id));
      report.row(
          "node " + id,
          node.residentBytes() >> 20,
          node.heapBytes() >> 20,
          node.snapshotBytes() >> 10,
          node.metadataBytes() >> 10);
    }
  }

  private static long median(List<Long> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }
}
