package io.barnabas.cli.takeover;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.config.StartSettings;
import io.barnabas.takeover.Outcome;
import io.barnabas.takeover.Takeover;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.world.Printable;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code barnabas start --take-over}, for a node that has directories of Kafka. */
public final class TakeoverAtStart {
  private static final Logger LOG = LoggerFactory.getLogger(TakeoverAtStart.class);

  private TakeoverAtStart() {}

  /**
   * Takes over the data directories of a stopped single Kafka node, before this node starts on
   * them.
   *
   * @throws AdminException with a line for each obstacle
   */
  public static void run(World world, StartSettings given, Optional<Path> zooKeeperData) {
    Outcome outcome;
    try {
      NodeFile node = NodeCommand.nodeFile(given);
      outcome =
          new Takeover(world, node, StartCheck.checkAfterKafkaStopped(world, node))
              .planAndApplySingleNode(
                  new Takeover.Sources(List.of(), zooKeeperData.stream().toList()));
    } catch (IOException e) {
      throw NodeCommand.failure(e);
    }
    List<String> lines = OutcomeText.lines(outcome).stream().map(Printable::line).toList();
    if (!outcome.obstacles().isEmpty()) {
      throw new AdminException(String.join("\n", lines) + "\nNothing was changed.");
    }
    lines.forEach(LOG::info);
    LOG.info("Kafka's directories are taken over. Its files stay until 'barnabas takeover finish'");
  }
}
