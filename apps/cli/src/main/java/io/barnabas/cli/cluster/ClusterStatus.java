package io.barnabas.cli.cluster;

import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.cluster.BalancerText;
import io.barnabas.admin.cluster.ClusterHealth;
import io.barnabas.admin.cluster.ClusterView;
import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.cluster.QuorumView;
import io.barnabas.admin.cluster.UpgradeStatus;
import io.barnabas.admin.schemas.UnsupportedRecords;
import io.barnabas.admin.topics.TieringView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "status",
    description = {
      "Show the cluster as one node sees it: brokers, the quorum, and partition health.",
      "The exit code is 0 if the cluster is healthy, 3 if it is not, and 1 if no"
          + " node responds. Healthy means that all brokers and voters are up and"
          + " responsive; no disk is full, failed or hung; tiered storage and the"
          + " background tasks work; no partition is offline or under-replicated; no"
          + " certificate has expired; and no loss of records is waiting to be accepted."
    })
final class ClusterStatus extends ClientCommand {
  private static final int UNHEALTHY = 3;

  private boolean isHealthy;

  @Override
  protected void run(ClientFactory cluster, Output out) {
    try (NodeProbe node = cluster.probeReachableNode()) {
      ClusterHealth health = ClusterHealth.read(node);
      isHealthy = health.isHealthy();
      out.show(
          health,
          () -> {
            health
                .view()
                .ifPresentOrElse(
                    view -> print(out, view, node), () -> print(out, health.quorumView()));
            health.toDo().forEach(sentence -> out.line("To do: " + sentence));
          });
    }
  }

  @Override
  protected int exitCode() {
    return isHealthy ? 0 : UNHEALTHY;
  }

  /**
   * Prints the state of the quorum and its voters. This is all that a node can report while it is
   * still starting.
   */
  private static void print(Output out, QuorumView quorum) {
    out.line(quorum.sentence());
    Table table = new Table(">CONTROLLER", "ADDRESS", "STATE");
    for (QuorumView.Controller voter : quorum.voters()) {
      table.add(voter.id(), voter.address(), voter.isSilent() ? "no response" : "ok");
    }
    if (!quorum.voters().isEmpty()) {
      out.line(table);
    }
  }

  private static void print(Output out, ClusterView view, NodeProbe node) {
    boolean isLed = view.activeController().isPresent();
    out.line(
        "Cluster %s: %s, %s, %s%s."
            .formatted(
                view.clusterId(),
                Amounts.count(view.members().size(), "node"),
                Amounts.count(view.topics().size(), "topic"),
                Amounts.count(view.partitions().size(), "partition"),
                isLed ? "" : ", as %s knew them last".formatted(node.address())));
    out.line(describePartitionHealth(view));
    view.losses().sentences().forEach(out::line);
    UnsupportedRecords.finding(view.unsupportedSchemaRecords())
        .ifPresent(it -> out.line(it.what()));
    int reassigning = view.reassigning().orElse(0);
    if (reassigning > 0) {
      out.line(Amounts.countIs(reassigning, "partition") + " being reassigned.");
    }
    view.balancer().map(BalancerText::lines).orElse(List.of()).forEach(out::line);
    view.tiering().ifPresent(tiering -> print(out, tiering));
    view.tasks().backupSentence().ifPresent(out::line);
    view.tasks().takeoverSentence().ifPresent(out::line);
    view.tasks().failing().forEach(it -> out.line(it.what() + " " + it.why().orElseThrow()));
    view.tasks().certificates().forEach(it -> out.line(it.what()));
    out.line(describeActiveController(view));
    view.quorum().upgrade().map(UpgradeStatus::sentence).ifPresent(out::line);
    out.line(nodeTable(view));
  }

  private static void print(Output out, TieringView tiering) {
    out.line(tiering.describeSizes());
    tiering
        .failure()
        .ifPresent(
            it -> out.line(tiering.describeFailure() + " " + ErrorMessages.sentence(it.reason())));
  }

  private static String describePartitionHealth(ClusterView view) {
    List<String> known = new ArrayList<>();
    if (view.withoutLeader() > 0 || view.underReplicated() > 0) {
      known.add(
          "%s without leader, %s under-replicated."
              .formatted(
                  Amounts.count(view.withoutLeader(), "partition"),
                  Amounts.count(view.underReplicated(), "partition")));
    }
    if (view.partitionsLedBySilentNodes() > 0) {
      known.add(
          "%s led by nodes that do not respond."
              .formatted(Amounts.countIs(view.partitionsLedBySilentNodes(), "partition")));
    }
    if (!known.isEmpty()) {
      return String.join(" ", known);
    }
    return view.activeController().isPresent()
        ? "All partitions have a leader and all their replicas in sync."
        : "The node last heard that all partitions had a leader and all their replicas in sync.";
  }

  private static String describeActiveController(ClusterView view) {
    QuorumView quorum = view.quorum();
    if (view.activeController().isEmpty()) {
      return quorum.sentence().isEmpty()
          ? "The node did not report in time which controller is active."
          : "Nothing can be changed. " + quorum.sentence();
    }
    return "Node %s is the active controller%s."
        .formatted(
            view.activeController().getAsInt(),
            quorum.epoch() < 0 ? "" : ", in epoch " + quorum.epoch());
  }

  private static Table nodeTable(ClusterView view) {
    Table table =
        new Table(
            ">NODE",
            "ADDRESS",
            "RACK",
            "ROLES",
            "STATE",
            ">LEADS",
            ">REPLICAS",
            ">DATA",
            ">METADATA LAG");
    for (Member member : view.members()) {
      table.add(
          member.id(),
          member.address(),
          member.rack(),
          member.roles(),
          state(member, view),
          Amounts.count(member.leads()),
          Amounts.count(member.replicas()),
          member.disks().map(disks -> Amounts.bytes(disks.bytes())),
          member.lag());
    }
    return table;
  }

  private static String state(Member member, ClusterView view) {
    return switch (member.state()) {
      case OK ->
          view.balancer().flatMap(it -> it.maintenanceOf(member.id())).isPresent()
              ? "maintenance"
              : "ok";
      case FENCED -> "fenced";
      case SILENT ->
          view.failedHandshakes().containsKey(member.id()) ? "handshake fails" : "no response";
    };
  }
}
