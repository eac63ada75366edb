package io.barnabas.cli.client;

import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.quorum.RecoverCommand;
import picocli.CommandLine.Command;

/** {@code barnabas cluster}. */
@Command(
    name = "cluster",
    description =
        "Show the cluster; change its settings and features; move replicas; add and remove nodes.",
    subcommands = {
      ClusterStatus.class,
      ClusterBalance.class,
      ClusterElectLeaders.class,
      ClusterElectUnclean.class,
      ClusterDisks.class,
      ClusterMoveToDisk.class,
      ClusterMoves.class,
      ClusterConfig.class,
      ClusterLogLevel.class,
      ClusterClientMetrics.class,
      ClusterFeatures.class,
      ClusterReadyToStop.class,
      ClusterAddController.class,
      ClusterRemoveController.class,
      ClusterRemoveBroker.class,
      ClusterUnregister.class,
      RecoverCommand.class
    })
public final class ClusterInfoCommand extends CommandGroup {}
