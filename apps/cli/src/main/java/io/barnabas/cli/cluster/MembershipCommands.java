package io.barnabas.cli.cluster;

import io.barnabas.admin.balance.BrokerDrain;
import io.barnabas.admin.balance.BrokerRemoval;
import io.barnabas.admin.balance.MoveExecutor;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.cluster.StopCheck;
import io.barnabas.admin.cluster.Voters;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.Confirmation;
import io.barnabas.cli.options.ThrottleOption;
import io.barnabas.cli.text.Output;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code barnabas cluster} that add, stop and remove nodes. */
final class MembershipCommands {
  private static final int NOT_READY = 3;

  private MembershipCommands() {}

  @Command(
      name = "ready-to-stop",
      description = {
        "Check whether a node may be stopped now, such as in a rolling upgrade.",
        "The exit code is 0 if the cluster stays available without it, 3 if not, 1 if no node"
            + " responds."
      })
  static final class ReadyToStop extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NODE", description = "The node.id of the node.")
    private int id;

    @Option(
        names = "--avoidable",
        description =
            "Ignore outages that waiting cannot avoid, such as that of a partition with"
                + " only one replica.")
    private boolean isOnlyAvoidable;

    private boolean isReady;

    @Override
    protected void run(ClientFactory cluster, Output out) {
      try (NodeProbe node = cluster.probeReachableNode()) {
        StopCheck.Harm harm = isOnlyAvoidable ? StopCheck.Harm.AVOIDABLE : StopCheck.Harm.ANY;
        StopCheck.Readiness readiness = StopCheck.read(node, id, harm);
        isReady = readiness.isReady();
        out.show(
            readiness,
            () -> {
              out.line(
                  isReady
                      ? "Node %s may be stopped now.".formatted(id)
                      : "Node %s should not be stopped now:".formatted(id));
              readiness.reasons().forEach(each -> out.line("- " + each));
            });
      }
    }

    @Override
    protected int exitCode() {
      return isReady ? 0 : NOT_READY;
    }
  }

  @Command(
      name = "add-controller",
      description = "Add a running controller to the quorum's voters.")
  static final class AddController extends ClientCommand.WithAdmin {
    @Parameters(paramLabel = "NODE", description = "The node.id of the node.")
    private int id;

    @Override
    protected void run(Admin admin, Output out) {
      Voters.Change change = Voters.add(admin, id);
      out.show(
          change, "Node %s is a voter %s.".formatted(id, change.isChanged() ? "now" : "already"));
    }
  }

  @Command(
      name = "remove-controller",
      description =
          "Remove a controller from the quorum's voters. If the node is also a"
              + " broker, it remains one.")
  static final class RemoveController extends ClientCommand.WithAdmin {
    @Parameters(paramLabel = "NODE", description = "The node.id of the controller.")
    private int id;

    @Override
    protected void run(Admin admin, Output out) {
      Voters.Change change = Voters.remove(admin, id);
      out.show(
          change,
          () -> {
            out.line(
                "Node %s is not a voter%s.".formatted(id, change.isChanged() ? " any more" : ""));
            out.line(Voters.describeFaultTolerance(Voters.countWithout(admin, id)));
          });
    }
  }

  @Command(
      name = "drain",
      description = {
        "Move all replicas off brokers, which keep running, and cordon their directories.",
        "The command can be repeated if it was interrupted. To use such a broker again, run"
            + " 'barnabas cluster config unset --node NODE cordoned.log.dirs'."
      })
  static final class Drain extends ClientCommand.WithReports {
    @Mixin private ChosenBrokers brokers = new ChosenBrokers();
    @Mixin private ThrottleOption throttle = new ThrottleOption();

    @Override
    protected void run(Admin admin, Reports reports, Output out) {
      MoveExecutor executor =
          new MoveExecutor(
              admin, reports, throttle.bytesPerSecond(), MoveExecutor.AT_ONCE, out::progress);
      BrokerDrain drain = BrokerDrain.run(executor, brokers.registeredIds(admin));
      out.show(
          drain,
          () -> {
            out.line(Amounts.countIs(drain.nodes().size(), "broker") + " drained.");
            if (!drain.nodes().isEmpty()) {
              out.line(
                  "A drained broker stays cordoned. To take it out of the cluster, run '%s'."
                      .formatted(
                          ShellCommand.of("cluster remove-broker", drain.nodes().toArray())));
              out.line(
                  "To use it again, run 'barnabas cluster config unset cordoned.log.dirs --node"
                      + " NODE'.");
            }
          });
    }
  }

  @Command(
      name = "ready-to-remove",
      description = {
        "Check whether brokers are drained, so that they can be shut down" + " permanently.",
        "The exit code is 0 if they are, 3 if not, 1 if no node responds."
      })
  static final class ReadyToRemove extends ClientCommand {
    @Mixin private ChosenBrokers brokers = new ChosenBrokers();

    private boolean isReady;

    @Override
    protected void run(ClientFactory cluster, Output out) {
      try (Admin admin = cluster.admin();
          Reports reports = cluster.reports()) {
        BrokerDrain.Readiness readiness =
            BrokerDrain.check(admin, reports, brokers.registeredIds(admin));
        isReady = readiness.isReady();
        out.show(readiness, () -> print(readiness, cluster, out));
      }
    }

    private static void print(BrokerDrain.Readiness readiness, ClientFactory cluster, Output out) {
      if (readiness.isReady()) {
        out.line(Amounts.countIs(readiness.nodes().size(), "broker") + " drained.");
        return;
      }
      readiness.reasons().forEach(out::line);
      out.line(
          "First run: "
              + cluster.withConnectionOptions(
                  ShellCommand.of("cluster drain", readiness.nodes().toArray())));
    }

    @Override
    protected int exitCode() {
      return isReady ? 0 : NOT_READY;
    }
  }

  @Command(
      name = "remove-broker",
      description = {
        "Remove a broker permanently: cordon it, copy its replicas to other brokers, remove it from"
            + " the voters if it is a controller, wait until it is stopped, and unregister it.",
        "The command can be repeated if it was interrupted."
      })
  static final class RemoveBroker extends ClientCommand.WithReports {
    @Mixin private ChosenBrokers brokers = new ChosenBrokers();
    @Mixin private ThrottleOption throttle = new ThrottleOption();

    @Override
    protected void run(Admin admin, Reports reports, Output out) {
      MoveExecutor executor =
          new MoveExecutor(
              admin, reports, throttle.bytesPerSecond(), MoveExecutor.AT_ONCE, out::progress);
      List<Integer> leaving = brokers.ids(admin);
      for (int id : leaving) {
        out.show(
            BrokerRemoval.run(executor, id, leaving), "Node %s is unregistered.".formatted(id));
      }
    }
  }

  @Command(
      name = "unregister",
      description = {
        "Unregister a node that is permanently gone. Partitions stop waiting for it, so records"
            + " that only this node has are lost.",
        "For a running broker, use remove-broker instead, which copies its replicas"
            + " first. After unregister, run remove-broker to replace the node's replicas."
      })
  static final class Unregister extends ClientCommand.WithAdmin {
    @Parameters(paramLabel = "NODE", description = "The node.id of the node.")
    private int id;

    @Mixin private Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin, Output out) {
      confirmation.askIfNeeded(out, "Records that only node %s has are lost.".formatted(id));
      BrokerRemoval.unregister(admin, id);
      out.show(Map.of("node", id), "Node %s is unregistered.".formatted(id));
    }
  }
}
