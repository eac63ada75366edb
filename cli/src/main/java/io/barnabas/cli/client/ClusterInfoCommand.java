package io.barnabas.cli.client;

import io.barnabas.cli.Group;
import io.barnabas.cli.quorum.RecoverCommand;
import picocli.CommandLine.Command;

/** {@code barnabas cluster}. */
@Command(
    name = "cluster",
    description =
        "Show the cluster: its nodes, their health and their disks; balance it; remove nodes.",
    subcommands = {
      ClusterStatus.class,
      ClusterBalance.class,
      ClusterElectLeaders.class,
      ClusterDisks.class,
      ClusterReadyToStop.class,
      ClusterRemoveBroker.class,
      RecoverCommand.class
    })
public final class ClusterInfoCommand extends Group {}
