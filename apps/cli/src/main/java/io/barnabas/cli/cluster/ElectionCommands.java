package io.barnabas.cli.cluster;

import io.barnabas.admin.balance.LeaderElections;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.options.Confirmation;
import io.barnabas.cli.text.Output;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
    private static final int MOST_NAMED = 10;

    private List<LeaderElections.Refusal> refusals = List.of();

    @Override
    protected void run(Admin admin, Output out) {
      LeaderElections.Preferred outcome = LeaderElections.preferred(admin);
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
          .limit(MOST_NAMED)
          .forEach(each -> out.line("- %s: %s".formatted(each.id(), each.reason())));
      if (refusals.size() > MOST_NAMED) {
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
        "Run an unclean election: a replica outside the ISR leads an offline partition.",
        "If only corrupt replicas run, one of them leads with the records that it can read, and"
            + " sets the corrupt bytes aside. All others, stopped ones too, set their files aside"
            + " and copy its log.",
        "Acknowledged records that the new leader lacks or cannot read are lost."
      })
  static final class Unclean extends ClientCommand.WithAdmin {
    @Parameters(
        arity = "1..*",
        paramLabel = "TOPIC[:PARTITIONS]",
        description = "The partitions, such as words:0,3. Those with a leader stay as they are.")
    private List<String> choices = new ArrayList<>();

    @Mixin private Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin, Output out) {
      var chosen = PartitionChoice.read(admin, choices);
      confirmation.askIfNeeded(
          out,
          "Each of these partitions that has no leader loses the acknowledged records that its new"
              + " leader lacks.");
      LeaderElections.unclean(
          admin,
          chosen,
          each ->
              out.show(
                  each,
                  each.id()
                      + (each.isElected()
                          ? " has a leader now. Records that this replica lacks or cannot read are"
                              + " lost."
                          : " has a leader already.")));
    }
  }
}
