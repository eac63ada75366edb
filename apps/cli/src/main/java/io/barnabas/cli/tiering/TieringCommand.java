package io.barnabas.cli.tiering;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.cli.options.CommandGroup;
import java.util.List;
import org.apache.kafka.common.Node;
import picocli.CommandLine.Command;

@Command(
    name = "tiering",
    description = "Repair a cluster's use of tiered storage.",
    subcommands = {ClaimCommand.class, RelistCommand.class})
public final class TieringCommand extends CommandGroup {
  /** Returns the IDs of the brokers that are not fenced. */
  static List<Integer> activeBrokers(Reports reports) {
    return reports.brokers().stream().filter(node -> !node.isFenced()).map(Node::id).toList();
  }

  /**
   * The first response of a broker.
   *
   * @throws AdminException if none responds, or if the cluster has no tiered storage
   */
  static <R> R firstResponse(Responses<R> responses) {
    if (responses.first().isEmpty()
        && responses.missing().stream().anyMatch(it -> it.reason() == MissingNode.Reason.TOO_OLD)) {
      throw new AdminException(
          "This needs remote.log.storage.system.enable=true and this release on all nodes.");
    }
    return responses.firstOrThrow();
  }
}
