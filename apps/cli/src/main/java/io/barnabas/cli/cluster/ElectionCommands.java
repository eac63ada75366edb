package io.barnabas.cli.cluster;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.balance.LeaderElections;
import io.barnabas.admin.changes.Effect;
import io.barnabas.admin.changes.ElectionEffect;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.options.Confirmation;
import io.barnabas.cli.text.Output;
import io.barnabas.reports.replicas.ElectionPreviewReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code barnabas cluster} that elect the leaders of partitions. */
final class ElectionCommands {
  private ElectionCommands() {}

  @Command(
      name = "elect-leaders",
      description = {
        "Run a preferred leader election for all partitions, such as after a restart.",
        "The exit code is 3 if some preferred leaders cannot lead, and 1 if the request fails."
      })
  static final class Preferred extends ClientCommand.WithAdmin {
    private static final int NOT_ALL = 3;
    private static final int MAX_LISTED_PARTITIONS = 10;

    private List<LeaderElections.Refusal> refusals = List.of();

    @Override
    protected void run(Admin admin, Output out) {
      LeaderElections.Preferred outcome = LeaderElections.electPreferred(admin);
      refusals = outcome.refused();
      out.show(outcome, () -> print(out, outcome.elected()));
    }

    private void print(Output out, long elected) {
      if (elected > 0) {
        out.line(
            "Elected the preferred leader of %s.".formatted(Amounts.count(elected, "partition")));
      }
      if (refusals.isEmpty()) {
        out.line("Each partition is led by its preferred leader.");
        return;
      }
      out.line(
          "The preferred leader cannot lead %s now:"
              .formatted(Amounts.count(refusals.size(), "partition")));
      refusals.stream()
          .limit(MAX_LISTED_PARTITIONS)
          .forEach(each -> out.line("- %s: %s".formatted(each.id(), each.reason())));
      if (refusals.size() > MAX_LISTED_PARTITIONS) {
        out.line("--json names all of them.");
      }
    }

    @Override
    protected int exitCode() {
      return refusals.isEmpty() ? 0 : NOT_ALL;
    }
  }

  @Command(
      name = "elect-unclean",
      description = {
        "Run an unclean election, which makes the running replica with the newest"
            + " records the leader of an offline partition. The command first shows what"
            + " would be lost with each replica.",
        "If the elected replica is corrupt, it copies its missing records from the"
            + " running replicas, and skips those that none has. If its data directory is"
            + " gone, it starts with an empty log. In both cases all other replicas,"
            + " including stopped ones, set their files aside and copy the new leader's"
            + " log. Otherwise they set aside only the records that the new leader lacks.",
        "Acknowledged records that the new leader lacks or cannot read are lost."
      })
  static final class Unclean extends ClientCommand.WithReports {
    @Parameters(
        arity = "1..*",
        paramLabel = "TOPIC[:PARTITIONS]",
        description =
            "The partitions, such as words:0,3. Partitions that are online are not" + " changed.")
    private List<String> choices = new ArrayList<>();

    @Option(names = "--dry-run", description = "Only show what would be lost.")
    private boolean isDryRun;

    @Mixin private Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin, Reports reports, Output out) {
      Set<TopicPartition> chosen = PartitionChoice.read(admin, choices);
      if (isDryRun) {
        dryRun(LeaderElections.previewUnclean(reports, chosen), out);
        return;
      }
      // The preview is skipped with --json, because programs expect exactly one object for each
      // partition.
      Effect shown = out.isJson() ? Effect.NONE : printPreview(reports, chosen, out);
      confirmation.askIfNeeded(
          out,
          "Each of these partitions that is offline loses the acknowledged records that its new"
              + " leader lacks.",
          shown,
          () -> ElectionEffect.of(waiting(reports, chosen, _ -> {})));
      LeaderElections.electUnclean(admin, reports, chosen, each -> out.show(each, result(each)));
    }

    private static void dryRun(List<ElectionPreviewReport.Partition> previews, Output out) {
      for (ElectionPreviewReport.Partition each : previews) {
        if (each.isWaiting()) {
          out.show(each, () -> ElectionPreviewText.print(out, each));
        } else {
          out.show(each, "%s-%s has a leader already.".formatted(each.topic(), each.partition()));
        }
      }
      out.progress("Nothing was changed.");
    }

    private static Effect printPreview(Reports reports, Set<TopicPartition> chosen, Output out) {
      Optional<List<ElectionPreviewReport.Partition>> waiting = waiting(reports, chosen, out::warn);
      waiting.ifPresent(all -> all.forEach(each -> ElectionPreviewText.print(out, each)));
      out.flush();
      return ElectionEffect.of(waiting);
    }

    /** Previews the partitions that wait for an election. It is empty if the cluster cannot. */
    private static Optional<List<ElectionPreviewReport.Partition>> waiting(
        Reports reports, Set<TopicPartition> chosen, Consumer<String> warn) {
      try {
        return Optional.of(
            LeaderElections.previewUnclean(reports, chosen).stream()
                .filter(ElectionPreviewReport.Partition::isWaiting)
                .toList());
      } catch (AdminException | ApiException e) {
        warn.accept("There is no preview of what would be lost. " + e.getMessage());
        return Optional.empty();
      }
    }

    private static String result(LeaderElections.Unclean outcome) {
      if (!outcome.isElected()) {
        return outcome.id() + " has a leader already.";
      }
      String node = outcome.leader().isPresent() ? ": node " + outcome.leader().getAsInt() : "";
      return "%s has a leader now%s. Records that this replica lacks or cannot read are lost."
          .formatted(outcome.id(), node);
    }
  }
}
