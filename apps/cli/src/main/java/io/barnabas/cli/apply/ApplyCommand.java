package io.barnabas.cli.apply;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.apply.Change;
import io.barnabas.admin.apply.Drift;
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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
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
      "Make topics, users, ACLs, quotas and schemas match a YAML file, or a directory of them.",
      "A topic or a user in the file gets exactly the settings, ACLs and quotas that the file"
          + " gives it. A topic, user or subject is deleted only if the file marks it as absent, or"
          + " with --prune."
    })
public final class ApplyCommand extends ClientCommand {
  private static final int DIFFERS = 3;
  private static final String CLIENT_ID_PREFIX = "barnabas-apply-";

  private static final String UNCONFIRMED = "The result cannot be read back. ";

  /** The output of {@code --json}. */
  private record Result(
      String plan,
      boolean isApplied,
      List<Change> changes,
      List<String> warnings,
      Map<String, List<String>> undeclared,
      List<Drift> drift) {}

  @Parameters(
      paramLabel = "FILE",
      description = "The YAML file, a directory of such files, or - for standard input.")
  private Path file = Path.of("-");

  @Option(
      names = "--dry-run",
      description =
          "Only show the plan, which needs neither write access nor passwords. The exit code is 3"
              + " if there are changes or drift, and 0 if not.")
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

  @Option(
      names = "--prune",
      description =
          "Remove drift: delete what lies inside owns and is not in the file, delete newer schemas,"
              + " and replace passwords that differ.")
  private boolean prunes;

  @Option(
      names = "--owns",
      paramLabel = "PREFIX",
      description =
          "The file owns the names with this prefix, and cannot claim any others. May be repeated.")
  private List<String> ownedPrefixes = new ArrayList<>();

  @Mixin private ThrottleOption throttle = new ThrottleOption();

  private boolean differs;

  /** A client ID that no other client of the cluster has, as {@link Plan#of} needs it. */
  static String uniqueClientId(String prefix) {
    return "%s%s-%s".formatted(prefix, ProcessHandle.current().pid(), Times.nowMs());
  }

  /** Applies a declaration without any option, and passes on each line of the plan. */
  public static void applyWithDefaults(
      ClientFactory cluster, Declaration declaration, Consumer<String> lines) {
    try (Admin admin = cluster.bulkAdmin(Acls.CLIENT_ID);
        Reports reports = cluster.reports(uniqueClientId(CLIENT_ID_PREFIX))) {
      applyWithDefaults(admin, reports, declaration, lines);
    }
  }

  static void applyWithDefaults(
      Admin admin, Reports reports, Declaration declaration, Consumer<String> lines) {
    Plan plan = Plan.of(admin, reports, declaration, Plan.Options.defaults(lines));
    plan.warnings().forEach(warning -> lines.accept("Warning: " + warning));
    Optional<String> unconfirmed = plan.execute(false, change -> change.lines().forEach(lines));
    plan.drift().forEach(drift -> lines.accept(drift.line()));
    lines.accept(summary(plan, unconfirmed));
  }

  /** Prints to standard error, because standard output has the plan or the exported file. */
  static void showProgress(Output out, String line) {
    if (!out.isJson()) {
      out.warn(line);
    }
  }

  @Override
  protected void run(ClientFactory cluster, Output out) {
    for (String prefix : ownedPrefixes) {
      // An unset variable in a pipeline must not make a team the owner of everything.
      if (prefix.isEmpty() || !VisibleText.isVisible(prefix)) {
        throw new InvalidArgumentException(
            "--owns takes a prefix that is not empty, and has no invisible characters.");
      }
    }
    Plan.Options options =
        new Plan.Options(
            isDryRun,
            prunes,
            replacedPasswords,
            throttle.bytesPerSecond(),
            line -> showProgress(out, line),
            line -> out.progress("  " + line));
    Declaration declaration = DeclarationFile.read(file, ownedPrefixes, _ -> {});
    try (Admin admin = cluster.bulkAdmin(Acls.CLIENT_ID);
        Reports reports = cluster.reports(uniqueClientId(CLIENT_ID_PREFIX))) {
      Plan plan = Plan.of(admin, reports, declaration, options);
      if (previewed != null) {
        plan.requireId(previewed);
      }
      Consumer<Change> print = change -> change.lines().forEach(out::progress);
      if (isDryRun) {
        plan.changes().forEach(print);
        differs = !plan.changes().isEmpty() || !plan.drift().isEmpty();
      }
      Optional<String> unconfirmed =
          isDryRun ? Optional.empty() : plan.execute(allowsDataLoss, print);
      out.show(resultOf(plan, unconfirmed), () -> printEnd(plan, declaration, unconfirmed, out));
    }
  }

  private Result resultOf(Plan plan, Optional<String> unconfirmed) {
    Map<String, List<String>> undeclared = new TreeMap<>();
    plan.undeclared().forEach((section, names) -> undeclared.put(section.key(), names));
    List<String> warnings =
        Stream.concat(plan.warnings().stream(), unconfirmed.map(UNCONFIRMED::concat).stream())
            .toList();
    return new Result(plan.id(), !isDryRun, plan.changes(), warnings, undeclared, plan.drift());
  }

  private void printEnd(
      Plan plan, Declaration declaration, Optional<String> unconfirmed, Output out) {
    plan.warnings().forEach(warning -> out.line("Warning: " + warning));
    plan.undeclared()
        .forEach((section, names) -> {
          List<String> unowned =
              names.stream()
                  .filter(name -> !declaration.owns().has(section, name))
                  .map(VisibleText::show)
                  .toList();
          if (!unowned.isEmpty()) {
            out.line(
                "These %s are not in the file, and stay as they are: %s."
                    .formatted(section.key(), Amounts.abbreviatedList(unowned)));
          }
        });
    plan.drift().forEach(drift -> out.line(drift.line()));
    out.line(
        isDryRun && !plan.changes().isEmpty()
            ? "Nothing is changed yet. To make %s, replace --dry-run with --plan %s%s"
                .formatted(
                    Amounts.count(plan.changes().size(), "change"),
                    plan.id(),
                    plan.losesData() && !allowsDataLoss ? " --allow-data-loss" : "")
            : summary(plan, unconfirmed));
  }

  private static String summary(Plan plan, Optional<String> unconfirmed) {
    int changes = plan.changes().size();
    String made = changes == 0 ? "" : "Made %s. ".formatted(Amounts.count(changes, "change"));
    if (unconfirmed.isPresent()) {
      return made + UNCONFIRMED + unconfirmed.get();
    }
    return made
        + (plan.drift().isEmpty()
            ? "The cluster matches the file."
            : ("The cluster differs from the file in %s. Update the file, or run 'barnabas apply'"
                    + " with --prune.")
                .formatted(Amounts.count(plan.drift().size(), "place")));
  }

  @Override
  protected int exitCode() {
    return differs ? DIFFERS : 0;
  }
}
