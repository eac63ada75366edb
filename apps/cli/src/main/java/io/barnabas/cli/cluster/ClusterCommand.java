package io.barnabas.cli.cluster;

import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.restore.RecoverCommand;
import picocli.CommandLine.Command;

@Command(
    name = "cluster",
    description =
        "Show the cluster; change its settings and features; move replicas; add and remove nodes.",
    subcommands = {
      ClusterStatus.class,
      TasksCommand.class,
      ClusterBalance.class,
      ClusterPins.class,
      BalancerCommands.Maintenance.class,
      ElectionCommands.Preferred.class,
      ElectionCommands.Unclean.class,
      AcceptLossCommand.class,
      DiskCommands.Show.class,
      DiskCommands.MoveToDisk.class,
      DiskCommands.Moves.class,
      ClusterConfig.class,
      ClusterLogLevel.class,
      ClusterClientMetrics.class,
      ClusterFeatures.class,
      MembershipCommands.ReadyToStop.class,
      MembershipCommands.AddController.class,
      MembershipCommands.RemoveController.class,
      MembershipCommands.Drain.class,
      MembershipCommands.ReadyToRemove.class,
      MembershipCommands.RemoveBroker.class,
      MembershipCommands.Unregister.class,
      RecoverCommand.class
    })
public final class ClusterCommand extends CommandGroup {}
