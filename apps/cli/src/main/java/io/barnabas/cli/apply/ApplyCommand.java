package io.barnabas.cli.apply;

import io.barnabas.admin.apply.Change;
import io.barnabas.admin.apply.Plan;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.security.Acls;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.client.ClientCommand;
import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.options.ThrottleOption;
import io.barnabas.cli.text.Output;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code barnabas apply}: previews or executes the plan for a file. */
@Command(
    name = "apply",
    description = {
      "Make topics, users, ACLs, quotas and schemas match a YAML file.",
      "A topic or a user in the file gets exactly the settings, ACLs and quotas that the file"
          + " gives it. A topic, user or subject is deleted only if the file marks it as absent."
    })
public final class ApplyCommand extends ClientCommand {
  private static final int DIFFERS = 3;
  private static final String CLIENT_ID_PREFIX = "barnabas-apply-";

  /** The output of {@code --json}. */
  private record Result(
      String plan,
      boolean isApplied,
      List<Change> changes,
      List<String> warnings,
      Map<String, List<String>> undeclared) {}

  @Parameters(paramLabel = "FILE", description = "The YAML file, or - for standard input.")
  private Path file = Path.of("-");

  @Option(
      names = "--dry-run",
      description = "Only show the plan. The exit code is 3 if it has changes, and 0 if not.")
  private boolean isDryRun;

  @Option(
      names = "--plan",
      paramLabel = "ID",
      description = "Change nothing unless the plan is still the one that --dry-run gave this ID.")
  private @Nullable String previewed;

  @Option(
      names = "--allow-data-loss",
      description = "Allow deleting topics and subjects, and settings that delete records.")
  private boolean allowsDataLoss;

  @Option(
      names = "--replace-password",
      paramLabel = "USER",
      description = "Give this existing user the password that the file names. May be repeated.")
  private Set<String> replacedPasswords = new HashSet<>();

  @Mixin private ThrottleOption throttle = new ThrottleOption();

  private boolean differs;

  /** A client ID that no other client of the cluster has, as {@link Plan#of} needs it. */
  static String uniqueClientId(String prefix) {
    return "%s%s-%s".formatted(prefix, ProcessHandle.current().pid(), Times.nowMs());
  }

  /** Applies a declaration without any option, and passes on each line of the plan. */
  public static void applyWithDefaults(
      ClientFactory cluster, Declaration declaration, Consumer<String> lines) {
    try (Admin admin = cluster.admin(Acls.CLIENT_ID);
        Reports reports = cluster.reports(uniqueClientId(CLIENT_ID_PREFIX))) {
      applyWithDefaults(admin, reports, declaration, lines);
    }
  }

  static void applyWithDefaults(
      Admin admin, Reports reports, Declaration declaration, Consumer<String> lines) {
    Plan plan = Plan.of(admin, reports, declaration, Plan.Options.defaults(lines));
    plan.warnings().forEach(warning -> lines.accept("Warning: " + warning));
    plan.execute(false, change -> change.lines().forEach(lines));
    lines.accept(summary(plan));
  }

  @Override
  protected void run(ClientFactory cluster, Output out) {
    Plan.Options options =
        new Plan.Options(
            replacedPasswords, throttle.bytesPerSecond(), line -> out.progress("  " + line));
    Declaration declaration = DeclarationFile.read(file);
    try (Admin admin = cluster.admin(Acls.CLIENT_ID);
        Reports reports = cluster.reports(uniqueClientId(CLIENT_ID_PREFIX))) {
      Plan plan = Plan.of(admin, reports, declaration, options);
      if (previewed != null) {
        plan.requireId(previewed);
      }
      Consumer<Change> print = change -> change.lines().forEach(out::progress);
      if (isDryRun) {
        plan.changes().forEach(print);
        differs = !plan.changes().isEmpty();
      } else {
        plan.execute(allowsDataLoss, print);
      }
      out.show(
          new Result(plan.id(), !isDryRun, plan.changes(), plan.warnings(), plan.undeclared()),
          () -> printEnd(plan, out));
    }
  }

  private void printEnd(Plan plan, Output out) {
    plan.warnings().forEach(warning -> out.line("Warning: " + warning));
    plan.undeclared()
        .forEach((section, names) ->
            out.line(
                "These %s are not in the file, and stay as they are: %s."
                    .formatted(section, Amounts.abbreviatedList(names))));
    out.line(
        differs
            ? "Nothing is changed yet. To make %s, replace --dry-run with --plan %s%s"
                .formatted(
                    Amounts.count(plan.changes().size(), "change"),
                    plan.id(),
                    plan.losesData() && !allowsDataLoss ? " --allow-data-loss" : "")
            : summary(plan));
  }

  private static String summary(Plan plan) {
    return plan.changes().isEmpty()
        ? "The cluster matches the file."
        : "Made %s. The cluster matches the file."
            .formatted(Amounts.count(plan.changes().size(), "change"));
  }

  @Override
  protected int exitCode() {
    return differs ? DIFFERS : 0;
  }
}
