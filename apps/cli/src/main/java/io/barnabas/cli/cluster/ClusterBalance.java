package io.barnabas.cli.cluster;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.balance.MoveExecutor;
import io.barnabas.admin.balance.Pins;
import io.barnabas.admin.balance.Rebalance;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.options.ThrottleOption;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "balance",
    description = {
      "Show which partitions should move to other nodes, and why. The plan evens out"
          + " replicas and leaders within each topic, and spreads replicas over racks.",
      "--execute submits the plan to the active controller, which continues even"
          + " if this command is interrupted."
    },
    subcommands = {
      BalancerCommands.Pause.class,
      BalancerCommands.Resume.class,
      BalancerCommands.Cancel.class
    })
final class ClusterBalance extends ClientCommand.WithReports {
  @Option(names = "--execute", description = "Run the plan, and wait until it has finished.")
  private boolean execute;

  @Mixin private ThrottleOption throttle = new ThrottleOption();

  @Option(
      names = "--at-once",
      paramLabel = "COUNT",
      description = "How many partitions are moved at a time; default: 10.")
  private int atOnce = MoveExecutor.AT_ONCE;

  @Option(
      names = "--most",
      paramLabel = "COUNT",
      description = "Change at most this many partitions; default: 10000.")
  private int most = 10_000;

  @Override
  protected void run(Admin admin, Reports reports, Output out) {
    if (atOnce < 1 || most < 1) {
      throw new InvalidArgumentException("The options --at-once and --most must be 1 or more.");
    }
    MoveExecutor executor =
        new MoveExecutor(admin, reports, throttle.bytesPerSecond(), atOnce, out::progress);
    Rebalance plan = Rebalance.plan(executor, most);
    if (!out.isJson()) {
      print(out, plan);
      warnOfPins(out, plan, new Pins(admin, reports));
      out.flush();
    }
    out.show(execute ? plan.execute(executor, most) : plan, () -> {});
  }

  private static void warnOfPins(Output out, Rebalance plan, Pins pins) {
    Set<TopicPartition> moved =
        plan.moves().stream().map(Rebalance.Move::id).collect(Collectors.toSet());
    long pinned = moved.isEmpty() ? 0 : pins.countAmong(moved);
    if (pinned > 0) {
      out.line(
          "The plan releases %s: see 'barnabas cluster pins list'."
              .formatted(Amounts.count(pinned, "pin")));
    }
  }

  private void print(Output out, Rebalance plan) {
    if (plan.underWay() > 0) {
      out.line(
          "%s already being reassigned.".formatted(Amounts.countIs(plan.underWay(), "partition")));
    }
    Table loads = new Table(">NODE", "RACK", ">REPLICAS", ">THEN", ">PREFERRED LEADER OF", ">THEN");
    for (Rebalance.Load each : plan.nodes()) {
      loads.add(
          each.node(),
          each.rack(),
          Amounts.count(each.replicas()),
          Amounts.count(each.replicasThen()),
          Amounts.count(each.preferredLeaderOf()),
          Amounts.count(each.preferredLeaderOfThen()));
    }
    out.line(loads);
    if (plan.moves().isEmpty()) {
      out.line("Nothing is to be moved.");
      return;
    }
    Table moves = new Table("TOPIC", ">PARTITION", "FROM", "TO", ">COPIES", "WHY");
    for (Rebalance.Move each : plan.moves()) {
      moves.add(
          each.id().topic(),
          each.id().partition(),
          each.from(),
          each.to(),
          Amounts.bytes(each.bytes()),
          String.join("; ", each.reasons()));
    }
    out.line("");
    out.line(moves);
    out.line(
        "%s to be changed, %s to be copied.%s%s"
            .formatted(
                Amounts.countIs(plan.moves().size(), "partition"),
                Amounts.bytes(plan.moves().stream().mapToLong(Rebalance.Move::bytes).sum()),
                plan.isWhole() ? "" : " More could be changed then.",
                execute ? "" : " Do it with --execute."));
  }
}
