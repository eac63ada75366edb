package io.barnabas.cli.cluster;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.balance.BalancerControl;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.BalancerText;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Output;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that direct the cluster's balancer. */
final class BalancerCommands {
  private BalancerCommands() {}

  abstract static class Request extends ClientCommand {
    @Spec private @Nullable CommandSpec spec;

    abstract BalancerView send(BalancerControl balancer);

    abstract String describeOutcome(BalancerView after);

    @Override
    protected final void run(ClientFactory cluster, Output out) {
      // With a misplaced --bootstrap, the request would go to another cluster.
      if (spec != null
          && !spec.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
        throw new InvalidArgumentException("Give the options after '%s'.".formatted(spec.name()));
      }
      try (Reports reports = cluster.reports()) {
        BalancerView after = send(new BalancerControl(reports));
        out.show(after, describeOutcome(after));
      }
    }

    static String runningMovesSentence(BalancerView view) {
      return view.running() == 0
          ? ""
          : " %s still running.".formatted(Amounts.countIs(view.running(), "move"));
    }
  }

  @Command(
      name = "pause",
      description = "Pause the balancer: no new moves start, and running moves continue.")
  static final class Pause extends Request {
    @Override
    BalancerView send(BalancerControl balancer) {
      return balancer.pause();
    }

    @Override
    String describeOutcome(BalancerView after) {
      return "The balancer is paused." + runningMovesSentence(after);
    }
  }

  @Command(name = "resume", description = "Resume the balancer after pause or cancel.")
  static final class Resume extends Request {
    @Override
    BalancerView send(BalancerControl balancer) {
      return balancer.resume();
    }

    @Override
    String describeOutcome(BalancerView after) {
      return "The balancer is resumed. balancer.mode is %s.".formatted(after.mode());
    }
  }

  @Command(
      name = "cancel",
      description =
          "Drop the queued moves, revert the running ones, and pause the balancer."
              + " New replicas that are already in sync are kept.")
  static final class Cancel extends Request {
    @Override
    BalancerView send(BalancerControl balancer) {
      return balancer.cancel();
    }

    @Override
    String describeOutcome(BalancerView after) {
      return "The moves are cancelled, and the balancer is paused.%s %s"
          .formatted(runningMovesSentence(after), BalancerText.sentence(BalancerText.resumeStep()));
    }
  }

  @Command(
      name = "maintenance",
      description = {
        "Turn maintenance mode on or off for a node. The node hands over its"
            + " leaderships, and the balancer gives it no new replicas. It keeps its"
            + " replicas and remains a voter, however long it is down."
      })
  static final class Maintenance extends Request {
    @Parameters(
        index = "0",
        paramLabel = "NODE",
        description = "The node.id of the broker or controller.")
    private int node;

    @Parameters(
        index = "1",
        paramLabel = "on|off",
        description = "Whether maintenance mode is turned on or off.")
    private String state = "";

    @Override
    BalancerView send(BalancerControl balancer) {
      if (!List.of("on", "off").contains(state)) {
        throw new InvalidArgumentException("Maintenance is on or off, not '%s'.".formatted(state));
      }
      return balancer.setMaintenance(node, state.equals("on"));
    }

    @Override
    String describeOutcome(BalancerView after) {
      return after
          .maintenanceOf(node)
          .map(BalancerText::describeMaintenance)
          .orElse("Node %s is not in maintenance.".formatted(node));
    }
  }
}
