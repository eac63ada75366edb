package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.cluster.LoggedErrors;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.OldKafka;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Option;

/** A planned move of running applications to three nodes, while nodes on both sides are killed. */
final class Move implements AutoCloseable {
  static final String SHOWN =
      "All records are equal at equal offsets, the groups and Kafka Streams went on exactly,"
          + " and the new producers lost nothing.";

  private static final TopicPartition TRIMMED = new TopicPartition("trimmed", 0);

  /** Longer than the sessions on both sides, so that leaders change. */
  private static final int DOWN_MS = OldKafka.SESSION_MS + 2_000;

  /** The options of the scenarios. */
  static final class Options {
    @Option(names = "--kills", description = "Kills on each side. Default: ${DEFAULT-VALUE}.")
    private int kills = 2;

    @Option(names = "--rate", description = "Orders a second. Default: ${DEFAULT-VALUE}.")
    private int perSecond = 1_000;

    int kills() {
      return kills;
    }

    int perSecond() {
      return perSecond;
    }
  }

  private final List<BrokerProcess> brokers;
  private final ClientAccess source;
  private final ClusterProcess nodes;
  private final Link link;
  private final Path directory;
  private final Report report;
  private final long beganNanos = System.nanoTime();

  /** Starts the target for a source that runs. */
  Move(List<BrokerProcess> brokers, Testbed bed, Report report)
      throws IOException, InterruptedException {
    this.brokers = brokers;
    this.report = report;
    directory = bed.directory();
    source =
        ClientAccess.open(
            brokers.stream().map(BrokerProcess::bootstrapServers).collect(Collectors.joining(",")));
    nodes = bed.in("target").startCluster(3, Link.settings(3));
    link = new Link(source, nodes.clients(), bed, report);
  }

  /** Moves the usual applications, further ones, and a group of each protocol. */
  void carryOut(Options options, List<GroupProtocol> protocols, List<Application> further)
      throws Exception {
    List<Application> applications = new ArrayList<>(further);
    applications.addAll(
        List.of(
            new Events(TRIMMED.topic(), Map.of()),
            new Profiles(),
            new Payments(),
            new Words(directory),
            new Orders(options.perSecond())));
    List<MovingGroup> groups = protocols.stream().map(MovingGroup::new).toList();
    link.atSource()
        .createTopics(applications.stream().flatMap(each -> each.topics().stream()).toList())
        .all()
        .get();
    try (OpenTransaction open = new OpenTransaction(source)) {
      for (Application application : applications) {
        application.start(source);
      }
      groups.forEach(group -> group.start(source));
      copyUnderFaults(options.kills());
      // The groups stop first, so that they have records of the source left to read at the target.
      for (MovingGroup group : groups) {
        group.awaitOffsets(link.atSource());
        group.stop();
      }
      for (Application application : applications) {
        application.stop();
      }
      cutOver(open);
    }
    for (BrokerProcess broker : brokers) {
      broker.kill();
    }
    goOn(applications, groups);
  }

  private void copyUnderFaults(int kills) throws Exception {
    trim(7);
    Profiles.awaitGaps(source, link.atSource());
    step("the source is under load, with gaps, deleted records and an open transaction");
    link.create();
    link.awaitCopy();
    step("the mirror has caught up");

    for (int kill = 0; kill < kills; kill++) {
      killOnBothSides(kill);
    }
    // After the kills, because Kafka forgets a log start that it has not checkpointed.
    trim(150);
    link.command("status");
  }

  private void trim(long offset) throws InterruptedException, ExecutionException {
    link.atSource()
        .deleteRecords(Map.of(TRIMMED, RecordsToDelete.beforeOffset(offset)))
        .all()
        .get();
  }

  /** The target loses its active controller and a leader in turn. */
  private void killOnBothSides(int round) throws Exception {
    List<String> orders = List.of(Orders.TOPIC);
    int id =
        round % 2 == 0
            ? link.atTarget().describeMetadataQuorum().quorumInfo().get().leaderId()
            : nodes.clients().partitions(orders).getFirst().leader().id();
    BrokerProcess node = nodes.node(id);
    BrokerProcess broker = brokers.get(round % brokers.size());
    LoggedErrors.of(node).forEach(report::complain);
    broker.kill();
    node.kill();
    Thread.sleep(DOWN_MS);
    broker.relaunch();
    node.restart();
    broker.awaitReady();
    for (ClientAccess side : List.of(source, nodes.clients())) {
      Until.holds(
          "all replicas are in sync",
          () -> {
            Thread.sleep(500);
            return side.areInSync(orders);
          });
    }
    link.awaitCopy();
    step("a broker of the source and node " + id + " were killed, and the mirror has caught up");
  }

  private void cutOver(OpenTransaction open) throws Exception {
    step("the applications have stopped");
    link.expectNoPromotion("a transaction is open");
    OpenTransaction.expect(nodes.clients(), List.of(), report);
    open.commit();
    step("the transaction is committed");
    link.command("promote", "--execute");
    step("the topics are writable");
    OpenTransaction.expect(nodes.clients(), List.of("open"), report);
    link.compare();
    link.command("verify");
  }

  private void goOn(List<Application> applications, List<MovingGroup> groups) throws Exception {
    for (Application application : applications) {
      application.start(nodes.clients());
    }
    for (Application application : applications) {
      application.stop();
    }
    step("the applications have worked at the target, without the source");
    for (Application application : applications) {
      application.check(nodes.clients(), report);
    }
    for (MovingGroup group : groups) {
      if (group.finish(nodes.clients(), report) > 0) {
        report.complain("a group has read records twice");
      }
    }
    LoggedErrors.check(nodes, report);
  }

  private void step(String what) {
    report.tell("- %s s: %s", Until.millisSince(beganNanos) / 1_000, what);
  }

  @Override
  public void close() {
    link.close();
    nodes.close();
  }
}
