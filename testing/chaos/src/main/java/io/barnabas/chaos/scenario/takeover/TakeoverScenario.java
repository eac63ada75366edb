package io.barnabas.chaos.scenario.takeover;

import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.ReplicaFiles;
import io.barnabas.chaos.clients.AckTimes;
import io.barnabas.chaos.clients.ClientThreads;
import io.barnabas.chaos.clients.Clients;
import io.barnabas.chaos.clients.Parts;
import io.barnabas.chaos.clients.Reader;
import io.barnabas.chaos.clients.TransactionRun;
import io.barnabas.chaos.clients.Workload;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.mirror.Words;
import io.barnabas.harness.KafkaRelease;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.TakeoverCluster;
import io.barnabas.harness.Until;
import io.barnabas.harness.WordCounts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Barnabas takes over three Kafka brokers, while the same clients run before and after. */
@Command(
    name = "takeover",
    header = "Three Kafka brokers are taken over under load, after a stop and after a crash.",
    description =
        "Transactional writers, transformers, readers and Kafka Streams with exactly-once run"
            + " throughout.")
public final class TakeoverScenario extends Scenario {
  private static final int NODES = 3;
  private static final int CLIENTS = 2;
  private static final long MAX_RUN_MS = 3_600_000;

  /** The last node has no quorum for its controlled shutdown, and would wait for five minutes. */
  private static final int STOP_SECONDS = 20;

  enum Stop {
    IN_TURN,
    KILLED
  }

  @Option(names = "--stop", description = "IN_TURN or KILLED. Default: one run of each.")
  private List<Stop> stops = List.of(Stop.values());

  @Option(names = "--release", description = "${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
  private KafkaRelease release = KafkaRelease.KRAFT_4_4;

  @Option(names = "--seconds", description = "Of load before and after. Default: ${DEFAULT-VALUE}.")
  private int seconds = 20;

  @Option(
      names = "--rate",
      description = "Records a second of each writer. Default: ${DEFAULT-VALUE}.")
  private int perSecond = 500;

  @Override
  protected String run(Testbed bed, Report report) throws Exception {
    var layout =
        new TakeoverCluster.Layout(
            release,
            NODES,
            false,
            TakeoverCluster.SMALL_JVM,
            Map.of("min.insync.replicas", "2", "default.replication.factor", "3"));
    for (Stop stop : stops) {
      report.tell("%n## %s, %s%n", release, stop);
      Path directory = bed.in(stop.name()).directory();
      try (TakeoverCluster cluster = new TakeoverCluster(layout, bed.launcher(), directory)) {
        cluster.startKafka(cluster.ids());
        run(cluster, stop, new Words(directory, streamsSettings()), report);
      }
    }
    return "No acknowledged record was lost or doubled, and no aborted one was read.";
  }

  private List<String> streamsSettings() {
    String protocol = release == KafkaRelease.KRAFT_4_4 ? "streams" : "classic";
    return List.of("commit.interval.ms=1000", "group.protocol=" + protocol);
  }

  private void run(TakeoverCluster cluster, Stop stop, Words words, Report report)
      throws Exception {
    Findings findings = new Findings();
    Parts parts = new Parts(List.of("chaos-0", "chaos-1"), NODES, findings);
    AckTimes acks = new AckTimes(parts.all().size(), MAX_RUN_MS);
    Clients clients = new Clients(cluster.clients().bootstrapServers(), Optional.empty());
    Workload work = new Workload(clients, parts, acks, findings, 1, seconds * 1_000);
    TransactionRun transactions = new TransactionRun(work);
    ClientThreads threads = new ClientThreads(work.stopped(), findings);
    try (Admin admin = cluster.clients().admin()) {
      createTopics(admin, parts, words);
      words.start(cluster.clients());
      for (int i = 0; i < CLIENTS; i++) {
        threads.start(transactions.writer(i, perSecond));
        threads.start(new Reader(work, i, IsolationLevel.READ_COMMITTED));
      }
      transactions.startTransformers();
      awaitWork(admin, acks);
      long stoppedMs = acks.nowMs();
      stop(cluster, stop);
      int before = transactions.transactions().size();
      cluster.takeOver();
      awaitWork(admin, acks);
      threads.stop();
      acks.finish();
      report.tell(
          "- %,d transactions before the takeover and %,d after; no acknowledgement for %,d ms",
          before,
          transactions.transactions().size() - before,
          acks.longestOfAll(stoppedMs, acks.nowMs()));
      words.stop();
      words.check(cluster.clients(), report);
      Until.holds("all replicas are in sync", () -> cluster.clients().areInSync(parts.topics()));
      compareReplicas(cluster, work, transactions.finish(admin));
    } finally {
      threads.stop();
      transactions.stopTransformers();
    }
    findings.forbidden().forEach(report::complain);
  }

  private static void createTopics(Admin admin, Parts parts, Words words) throws Exception {
    Until.holds(
        "all brokers are there", () -> admin.describeCluster().nodes().get().size() == NODES);
    List<NewTopic> topics = new ArrayList<>(words.topics());
    for (String name : parts.topics()) {
      topics.add(new NewTopic(name, NODES, (short) NODES).configs(Map.of("segment.ms", "5000")));
    }
    admin.createTopics(topics).all().get();
  }

  /**
   * Returns when all partitions and Kafka Streams have gone on, and the load has run for a while.
   */
  private void awaitWork(Admin admin, AckTimes acks) throws Exception {
    long beganMs = acks.nowMs();
    Until.holds("all partitions acknowledge", () -> acks.silentSince(beganMs).isEmpty());
    long counted = Offsets.sum(admin, WordCounts.COUNTS, OffsetSpec.latest());
    Until.holds(
        "Kafka Streams counts",
        () -> Offsets.sum(admin, WordCounts.COUNTS, OffsetSpec.latest()) > counted);
    Thread.sleep(seconds * 1_000L);
  }

  private static void stop(TakeoverCluster cluster, Stop stop)
      throws IOException, InterruptedException {
    if (stop == Stop.IN_TURN) {
      for (int id : cluster.ids()) {
        var _ = cluster.node(id).stop(STOP_SECONDS);
      }
    }
    cluster.killAll();
  }

  private static void compareReplicas(
      TakeoverCluster cluster, Workload work, Map<TopicPartition, Long> ends)
      throws IOException, InterruptedException {
    cluster.killAll();
    for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
      String name = end.getKey().toString();
      Map<Integer, List<ReplicaFiles.Batch>> replicas = new TreeMap<>();
      for (int id : cluster.ids()) {
        replicas.put(id, ReplicaFiles.read(cluster.data(id).resolve(name), end.getValue()));
      }
      work.parts().of(end.getKey()).history().checkTransactional();
      ReplicaFiles.compare(name, replicas, work.findings());
    }
  }
}
