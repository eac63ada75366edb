package io.barnabas.cli.explain;

import io.barnabas.admin.client.Reports;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.CommandGroup;
import io.barnabas.cli.text.Output;
import picocli.CommandLine.Command;

/** {@code barnabas explain}. */
@Command(
    name = "explain",
    description = {
      "Say what is wrong, since when, why, and what to do.",
      "The exit code is 0 if no problem is found, 3 if one is, and 1 if the command fails."
    },
    subcommands = {})
public final class ExplainCommand extends CommandGroup {
  private static final int UNHEALTHY = 3;

  /** Prints the explanation of one subject. */
  abstract static class Subject extends ClientCommand {
    private boolean isHealthy;

    abstract Explanation explain(ClientFactory cluster, Reports reports);

    @Override
    protected final void run(ClientFactory cluster, Output out) {
      try (Reports reports = cluster.reports()) {
        Explanation explanation = explain(cluster, reports);
        isHealthy = explanation.isHealthy();
        out.show(
            explanation,
            () -> ExplanationText.lines(explanation, cluster::withOptions).forEach(out::line));
      }
    }

    @Override
    protected final int exitCode() {
      return isHealthy ? 0 : UNHEALTHY;
    }
  }
}
