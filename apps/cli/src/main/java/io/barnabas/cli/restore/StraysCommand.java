package io.barnabas.cli.restore;

import io.barnabas.admin.AdminException;
import io.barnabas.api.StartupException;
import io.barnabas.cli.text.Table;
import io.barnabas.server.StrayRecovery;
import io.barnabas.world.real.RealWorld;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code barnabas strays}: recovers partitions that are on a stopped node's disks but not in its
 * metadata.
 */
@Command(
    name = "strays",
    description = {
      "Recover stray partitions: those on a node's disks that its metadata does not list.",
      "",
      "Use it when the node's quorum/ directory is lost, or when an earlier start"
          + " has renamed partition directories to ...-stray, even in the data directory"
          + " of an Apache Kafka broker. No record is changed or deleted. If you still"
          + " have the old quorum/, stop the node and put it back first, because it has"
          + " the topics' settings.",
      "",
      "In a cluster, a node recovers the replicas that the cluster metadata"
          + " assigns to it. Run the command on all nodes before you start any.",
      "",
      "Without --execute it changes nothing, and says what it would do. It can be repeated."
    })
public final class StraysCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "DIR",
      arity = "1..*",
      description =
          "All data directories of a stopped node, as in its log.dirs, and its metadata.log.dir.")
  private List<Path> directories = List.of();

  @Option(names = "--execute", description = "Make the changes. Default: only show them.")
  private boolean execute;

  @Override
  public Integer call() {
    try (StrayRecovery recovery = StrayRecovery.open(RealWorld.create(), directories)) {
      if (!recovery.parts().isEmpty()) {
        Table table = new Table("topic", ">partitions", "outcome");
        recovery
            .parts()
            .forEach((part, count) -> table.add(part.topic(), count, text(part.outcome())));
        System.out.println(table);
      }
      if (recovery.isDone()) {
        System.out.println("There is nothing to bring back.");
      } else if (execute) {
        recovery.bringBack();
        System.out.println(
            recovery.isKafkas()
                ? "Done. Start Apache Kafka there: it checks its logs first."
                : "Done. Start the node.");
      } else {
        System.out.println("Nothing was changed. To do it, add --execute.");
      }
      return 0;
    } catch (StartupException e) {
      throw new AdminException(String.valueOf(e.getMessage()), e);
    }
  }

  private static String text(StrayRecovery.Outcome outcome) {
    return switch (outcome) {
      case COMES_BACK -> "comes back as it was";
      case WITHOUT_SETTINGS -> "comes back; its settings are lost, and it keeps all records";
      case NAME_IS_TAKEN -> "stays away: another topic has its name. Delete that one first";
      case IS_THERE_TWICE -> "stays away: several directories have records of the same partition";
      case IS_NO_REPLICA -> "stays away: the cluster has no such replica on this node";
      case HAS_GONE_ON ->
          "stays away: other replicas would overrule it. Make this node its only one first";
      case HAS_OLD_FORMAT ->
          "stays away: only Kafka reads its records of format v0 or v1. Serve it from Kafka, and"
              + " copy it with 'barnabas mirror'";
    };
  }
}
