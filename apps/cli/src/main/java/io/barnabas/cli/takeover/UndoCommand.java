package io.barnabas.cli.takeover;

import io.barnabas.cli.text.Output;
import io.barnabas.takeover.KeptFiles;
import io.barnabas.takeover.plan.NodeFile;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "undo",
    description = {
      "Restore the data directories of one stopped node to their state before the" + " takeover.",
      "It deletes everything written to them since the takeover. If the node has"
          + " run, it lists the new records and changes nothing, unless --accept-loss is"
          + " given. Undo all nodes before you start Kafka."
    })
final class UndoCommand extends NodeCommand {
  @Option(
      names = "--accept-loss",
      description = "Accept the loss of all records and changes since the takeover.")
  private boolean acceptsLoss;

  @Override
  boolean run(World world, NodeFile node, Output out) throws IOException {
    KeptFiles.Undo undo = new KeptFiles(world.disk(), node).undo(acceptsLoss);
    out.show(
        undo,
        () -> {
          if (undo.loss().hasRun()) {
            print(out, undo);
          }
          out.line(conclusion(undo));
        });
    return undo.isDone();
  }

  private static String conclusion(KeptFiles.Undo undo) {
    if (!undo.hasKafkaFiles()) {
      return "Nothing was changed: this node has no files of Kafka. If it was added after the"
          + " takeover, leave it stopped, and undo the other nodes. After 'barnabas takeover"
          + " finish' there is no way back.";
    }
    if (!undo.isDone()) {
      return "Nothing was changed. To go back nevertheless, add --accept-loss.";
    }
    return "The directories are Kafka's. Once all nodes are undone, either run 'barnabas takeover"
        + " plan' for another attempt, or start Kafka and restart its clients.";
  }

  private static void print(Output out, KeptFiles.Undo undo) {
    KeptFiles.Loss loss = undo.loss();
    out.line("Kafka lacks all changes of topics, settings, users and ACLs since the takeover.");
    if (loss.records().isEmpty()) {
      out.line("This node has no new records.");
    } else {
      out.line(undo.hasKafkaFiles() ? "It also lacks these records:" : "It may also lack these:");
    }
    List<String> ranges =
        loss.records().stream()
            .map(each ->
                "%s, offsets %s to %s"
                    .formatted(each.partition(), each.fromOffset(), each.toOffset()))
            .toList();
    OutcomeText.limitedLines("  ", ranges).forEach(out::line);
    if (loss.mayBeMore()) {
      out.line(
          "The node did not stop cleanly. After a power loss, its journal may have more records.");
    }
  }
}
