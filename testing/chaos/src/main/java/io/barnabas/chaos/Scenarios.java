package io.barnabas.chaos;

import io.barnabas.chaos.scenario.limits.LoginsScenario;
import io.barnabas.chaos.scenario.limits.QuotasScenario;
import io.barnabas.chaos.scenario.metadata.ControllerKillScenario;
import io.barnabas.chaos.scenario.metadata.FrozenControllerScenario;
import io.barnabas.chaos.scenario.metadata.MetadataScaleScenario;
import io.barnabas.chaos.scenario.metadata.RecreatedTopicScenario;
import io.barnabas.chaos.scenario.mirror.MoveScenario;
import io.barnabas.chaos.scenario.mirror.OldMoveScenario;
import io.barnabas.chaos.scenario.mirror.StandbyScenario;
import io.barnabas.chaos.scenario.operations.HealingScenario;
import io.barnabas.chaos.scenario.operations.ReleasedDataScenario;
import io.barnabas.chaos.scenario.operations.RestoreScenario;
import io.barnabas.chaos.scenario.operations.SecuringScenario;
import io.barnabas.chaos.scenario.operations.UpgradeScenario;
import io.barnabas.chaos.scenario.quorum.QuorumJourneyScenario;
import io.barnabas.chaos.scenario.records.KillScenario;
import io.barnabas.chaos.scenario.records.TextScenario;
import io.barnabas.chaos.scenario.takeover.TakeoverPauseScenario;
import io.barnabas.chaos.scenario.takeover.TakeoverScenario;
import io.barnabas.chaos.scenario.tiering.TieringScenario;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The list of scenarios, as the command {@code scenario}. */
@Command(
    name = "scenario",
    description = "Runs a scripted scenario instead of random faults.",
    synopsisSubcommandLabel = "NAME [options]",
    commandListHeading = "%nScenarios:%n",
    footer = "%nThe name 'all' runs each scenario but released-data, with its default options.",
    subcommands = {
      TextScenario.class,
      KillScenario.class,
      ControllerKillScenario.class,
      FrozenControllerScenario.class,
      RecreatedTopicScenario.class,
      MetadataScaleScenario.class,
      QuorumJourneyScenario.class,
      HealingScenario.class,
      RestoreScenario.class,
      UpgradeScenario.class,
      SecuringScenario.class,
      QuotasScenario.class,
      LoginsScenario.class,
      MoveScenario.class,
      OldMoveScenario.class,
      StandbyScenario.class,
      TakeoverScenario.class,
      TakeoverPauseScenario.class,
      TieringScenario.class,
      ReleasedDataScenario.class
    })
final class Scenarios implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @SuppressWarnings("unused") // The parser acts on it.
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  private boolean help;

  @Option(names = "--list", description = "Show the names that 'all' stands for.")
  private boolean list;

  @Override
  public Integer call() {
    if (!list) {
      throw new ParameterException(spec.commandLine(), "Name a scenario.");
    }
    spec.subcommands().values().stream()
        .filter(each -> !(each.getCommand() instanceof ReleasedDataScenario))
        .forEach(each -> System.out.println(each.getCommandName()));
    return 0;
  }
}
