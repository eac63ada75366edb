package io.barnabas.cli.cluster;

import io.barnabas.admin.changes.Effect;
import io.barnabas.admin.changes.LossAcceptance;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.RecordLosses;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.options.Confirmation;
import io.barnabas.cli.text.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "accept-loss",
    description = {
      "Accept that partitions have lost acknowledged records, so that the cluster"
          + " stops reporting the loss.",
      "Consumers that have stopped at a corrupt batch then skip it.",
      "Files that were set aside are kept, and 'barnabas log export' can still" + " read them.",
      "The exit code is 3 if some nodes did not confirm: repeat the command when they are back."
    })
final class AcceptLossCommand extends ClientCommand.WithReports {
  private static final int NOT_ALL = 3;

  @Parameters(
      arity = "1..*",
      paramLabel = "TOPIC[:PARTITIONS]",
      description =
          "The partitions, such as words:0,3. Partitions without a loss are not" + " changed.")
  private List<String> choices = new ArrayList<>();

  @Mixin private Confirmation confirmation = new Confirmation();

  private boolean isComplete;

  private record Shown(LossAcceptance acceptance) implements Confirmation.Preview {
    @Override
    public List<String> losses() {
      return acceptance.losses().sentences();
    }

    @Override
    public Effect effect() {
      return acceptance.effect();
    }
  }

  @Override
  protected void run(Admin admin, Reports reports, Output out) {
    Set<TopicPartition> chosen = PartitionChoice.read(admin, choices);
    Supplier<Shown> preview = () -> new Shown(LossAcceptance.preview(reports, chosen));
    LossAcceptance acceptance =
        (confirmation.isNeeded(out) ? confirmation.ask(out, preview) : preview.get()).acceptance();
    LossAcceptance.Outcome outcome = acceptance.accept();
    isComplete = outcome.missing().isEmpty();
    out.show(outcome, () -> print(outcome, out));
  }

  private static void print(LossAcceptance.Outcome outcome, Output out) {
    for (RecordLosses.OnNode each : outcome.accepted()) {
      out.line("Accepted the loss in %s. %s".formatted(each.id(), each.sentence()));
    }
    if (outcome.unlisted() > 0) {
      out.line(
          "Accepted the losses of %s."
              .formatted(Amounts.count(outcome.unlisted(), "further folder")));
    }
    if (outcome.missing().isEmpty()) {
      out.line("No loss is left to accept in these partitions.");
      return;
    }
    outcome.missing().forEach(node -> out.line(node.message()));
    out.line(
        "Repeat the command later: there may still be a loss on %s."
            .formatted(Amounts.nodes(outcome.missing().stream().map(MissingNode::node).toList())));
  }

  @Override
  protected int exitCode() {
    return isComplete ? 0 : NOT_ALL;
  }
}
