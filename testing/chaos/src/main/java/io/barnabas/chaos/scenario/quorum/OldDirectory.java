package io.barnabas.chaos.scenario.quorum;

import io.barnabas.chaos.clients.Ledger;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.cluster.ClusterView;
import io.barnabas.chaos.scenario.cluster.ClusterView.Partition;
import io.barnabas.chaos.scenario.cluster.TopicState;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Directories;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;

/** A node is started with a copy of its own directory that is old. */
final class OldDirectory {
  private static final int NODE = 2;
  private static final String RECORDS = "records";
  private static final String COUNTED = "counted";

  private final Journey journey;
  private final Report report;
  private final ClusterProcess cluster;
  private final BrokerProcess node;
  private final int other;

  /**
   * The three voters' story.
   *
   * @param other the third voter, beside 1 and 2
   */
  OldDirectory(Journey journey, int other) {
    this.journey = journey;
    this.report = journey.report();
    this.cluster = journey.cluster();
    this.node = cluster.node(NODE);
    this.other = other;
  }

  /** The others go on without it, and are stopped one after the other afterwards. */
  void run() throws IOException, InterruptedException, ExecutionException {
    report.tell("## Node %s with an old copy of its directory%n", NODE);
    journey.createTopic(
        RECORDS,
        Map.of(0, List.of(1, NODE, other), 1, List.of(NODE, other, 1), 2, List.of(other, 1, NODE)),
        Map.of("min.insync.replicas", "2"));
    journey.createTopic(COUNTED, Map.of(0, List.of(1)), Map.of());
    Ledger ledger = startRecords(RECORDS, 3);
    journey.startChanges();
    journey.letChangesGoOn();
    copyDirectory();
    await(RECORDS, "all in sync", p -> p.inSync().size() == 3);
    journey.letChangesGoOn();
    try (Admin admin = journey.cluster().clients().admin()) {
      node.stop();
      putCopyInPlace();
      StaleWatch watch = new StaleWatch(cluster, NODE, COUNTED);
      long counted = watch.countOn(admin);
      node.relaunch();
      watch.begin();
      node.awaitReady();
      report.tell("- ready %,d ms after its start with the old copy", node.uptimeMs());
      await(RECORDS, "in sync again", p -> p.inSync().size() == 3);
      report.tell("- in sync again %,d ms after its start", node.uptimeMs());
      for (int i = 0; i < 20; i++) {
        watch.countOn(admin);
      }
      if (!watch.end(journey, counted)) {
        report.complain("node 2 told what was old, or nothing");
      }
    }
    for (int id : List.of(1, other)) {
      cluster.node(id).stop();
      journey.letChangesGoOn();
      cluster.node(id).restart();
      await(RECORDS, "all in sync", p -> p.inSync().size() == 3);
    }
    journey.stopChanges();
    journey.expect(COUNTED, new TopicState(1, 1_000_000_021L));
    ledger.conclude(cluster.clients(), report);
    journey.check();
  }

  /**
   * It was the last but one in the ISR when it went, and the last one is gone when it comes: it
   * must not lead with what it has. The quorum has all its entries at the third voter.
   */
  void whileTheLastInSyncIsGone() throws IOException, InterruptedException, ExecutionException {
    String topic = "doubted";
    report.tell("## The same while the last replica in sync is gone%n");
    journey.createTopic(
        topic,
        Map.of(0, List.of(1, NODE, ObserverAway.OBSERVER)),
        Map.of("min.insync.replicas", "2"));
    Ledger ledger = startRecords(topic, 1);
    journey.letChangesGoOn();
    cluster.node(ObserverAway.OBSERVER).stop();
    await(topic, "two in sync", p -> p.inSync().size() == 2);
    copyDirectory();
    await(topic, "both in sync", p -> p.inSync().size() == 2);
    long before = ledger.acknowledgedCount();
    Until.holds("more records are acknowledged", () -> ledger.acknowledgedCount() > before + 100);
    node.stop();
    await(topic, "one in sync", p -> p.inSync().equals(List.of(1)));
    BrokerProcess last = cluster.node(1);
    awaitQuorum();
    last.kill();
    putCopyInPlace();
    node.restart();
    journey.letChangesGoOn();
    int leader = partitions(other, topic).getFirst().leader();
    report.tell("- node 1 gone, node 2 back with its old copy: the leader is %s", leader);
    if (leader == NODE) {
      report.complain("node 2 leads " + topic + " with an old copy of its log");
    }
    last.restart();
    cluster.node(ObserverAway.OBSERVER).restart();
    await(topic, "all in sync", p -> p.inSync().size() == 3);
    ledger.conclude(cluster.clients(), report);
    journey.check();
  }

  /** Until the third voter has all that the others have. */
  private void awaitQuorum() throws IOException, InterruptedException {
    try (Admin admin = journey.cluster().clients().admin()) {
      Until.holds(
          "the third voter has caught up",
          () -> {
            var quorum = Journey.quorum(admin);
            return quorum.voters().stream()
                .anyMatch(voter ->
                    voter.replicaId() == other && voter.logEndOffset() >= quorum.highWatermark());
          });
    }
  }

  private Ledger startRecords(String topic, int partitions) {
    Ledger ledger = new Ledger(topic, partitions, journey.plan().seed());
    ledger.startProducer(cluster.clients(), journey.plan().recordsPerSecond());
    return ledger;
  }

  private void await(String topic, String what, Predicate<Partition> condition)
      throws IOException, InterruptedException {
    Until.holds(topic + ": " + what, () -> partitions(other, topic).stream().allMatch(condition));
  }

  private List<Partition> partitions(int asked, String topic) throws IOException {
    ClusterView.Topic told = ClusterView.at(cluster.node(asked).address()).topics().get(topic);
    if (told == null) {
      throw new IOException("node " + asked + " knows no " + topic);
    }
    return told.partitions();
  }

  private Path copy() {
    return node.dataDirectory().resolveSibling("data-old");
  }

  /** With the node stopped in good order, as operators are told to. */
  private void copyDirectory() throws IOException, InterruptedException {
    node.stop();
    Directories.delete(copy());
    Directories.copy(node.dataDirectory(), copy());
    node.restart();
  }

  private void putCopyInPlace() throws IOException {
    Path replaced = node.dataDirectory().resolveSibling("data-replaced");
    Directories.delete(replaced);
    Files.move(node.dataDirectory(), replaced);
    Files.move(copy(), node.dataDirectory());
  }
}
