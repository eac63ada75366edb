package io.barnabas.cli.takeover;

import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.takeover.KeptFiles;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.world.World;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "finish",
    description = {
      "Delete Kafka's original files on one node, so that retention can free"
          + " their space. The takeover cannot be undone afterwards.",
      "The node may be running. Without --execute the command only shows what it" + " would delete."
    })
final class FinishCommand extends NodeCommand {
  @Option(names = "--execute", description = "Delete the files. Default: only show them.")
  private boolean execute;

  @Override
  boolean run(World world, NodeFile node, Output out) throws IOException {
    KeptFiles.Finish finish = new KeptFiles(world.disk(), node).finish(execute);
    out.show(finish, () -> print(out, finish));
    return true;
  }

  private static void print(Output out, KeptFiles.Finish finish) {
    if (finish.directories().isEmpty()) {
      out.line("This node keeps no files of Kafka.");
      return;
    }
    if (!finish.leftOut().isEmpty()) {
      out.line("The records in these folders were not taken over:");
      OutcomeText.limitedLines("  ", finish.leftOut()).forEach(out::line);
    }
    out.line(
        (finish.isDone()
                ? "Deleted Kafka's files in %s."
                : "Nothing was changed. To delete Kafka's files in %s for good, add --execute.")
            .formatted(Amounts.list(finish.directories())));
  }
}
