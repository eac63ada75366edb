package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.cluster.LoggedErrors;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Offsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.GroupProtocol;
import picocli.CommandLine.Command;

/** A forced promotion from Barnabas to Barnabas. */
@Command(
    name = "standby",
    header = "A standby cluster takes over from a dead source.",
    description = {
      "Mirrors three nodes to three others, kills the whole source under load and with an open",
      "transaction, and promotes with --force. The source then restarts for the comparison."
    })
public final class StandbyScenario extends Scenario {
  private final Orders orders = new Orders(1_000);
  private final List<MovingGroup> groups =
      List.of(new MovingGroup(GroupProtocol.CLASSIC), new MovingGroup(GroupProtocol.CONSUMER));

  @Override
  protected String run(Testbed bed, Report report) throws Exception {
    try (ClusterProcess source = bed.in("source").startCluster(3, Link.settings(3));
        ClusterProcess target = bed.in("target").startCluster(3, Link.settings(3));
        Link link = new Link(source.clients(), target.clients(), bed, report);
        var _ = new OpenTransaction(source.clients())) {
      link.atSource().createTopics(orders.topics()).all().get();
      orders.start(source.clients());
      groups.forEach(group -> group.start(source.clients()));
      link.create();
      for (MovingGroup group : groups) {
        group.awaitOffsets(link.atTarget());
        group.stop();
      }
      failOver(source, link, report);
      goOn(target, report);
    }
    return "The standby had a prefix of the source, the open transaction is aborted, the groups"
        + " skipped nothing, and the new producers lost nothing.";
  }

  private void failOver(ClusterProcess source, Link link, Report report) throws Exception {
    link.awaitCopy();
    long copied = Offsets.sum(link.atTarget(), Orders.TOPIC, OffsetSpec.latest());
    source.killAll();
    link.expectNoPromotion("the source is dead");
    link.command("promote", "--force", "--execute");
    long promoted = Offsets.sum(link.atTarget(), Orders.TOPIC, OffsetSpec.latest());
    source.relaunchAll();
    source.awaitAllReady();
    orders.stop();
    orders.allowLoss();
    link.requirePrefix(Orders.TOPIC);
    if (promoted < copied) {
      report.complain("the promotion has dropped copied records");
    }
    if (promoted != Offsets.sum(link.atTarget(), Orders.TOPIC, OffsetSpec.latest())) {
      report.complain("a promoted topic has copied from the restarted source");
    }
    source.killAll();
  }

  private void goOn(ClusterProcess nodes, Report report) throws Exception {
    ClientAccess target = nodes.clients();
    orders.start(target);
    try (var producer = target.producer(Map.of())) {
      Records.send(producer, List.of(Records.of(OpenTransaction.TOPIC, "later", Optional.of(""))));
    }
    OpenTransaction.expect(target, List.of("later"), report);
    orders.stop();
    orders.check(target, report);
    for (MovingGroup group : groups) {
      group.finish(target, report);
    }
    LoggedErrors.check(nodes, report);
  }
}
