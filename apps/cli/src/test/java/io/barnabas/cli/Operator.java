package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Cause;
import io.barnabas.admin.explain.Severity;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Tests advice by following it. A test provokes a finding, waits for it with {@link #sees}, runs
 * the command that the finding itself suggests, and checks the result. Register it as an extension.
 */
final class Operator implements AfterEachCallback {
  private static final String PROGRAM = "barnabas ";
  private static final Pattern IN_SENTENCE = Pattern.compile("'(barnabas [^']+)'");
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\\\\'|[^ '])+");

  /** The part of the JSON of {@code explain} that an operator acts on. */
  record Explained(List<Found> findings) {}

  record Found(String cause, Severity severity, String what, List<Suggested> steps) {}

  record Suggested(String text, Optional<String> command) {}

  private final Set<String> followed = new HashSet<>();

  /**
   * Waits for a finding.
   *
   * @param subject the arguments of {@code explain}, such as {@code topic orders}
   */
  Advice sees(Terminal terminal, String subject, Cause cause) {
    Predicate<Found> wanted = it -> it.cause().equals(cause.name());
    List<Found> all = await(terminal, subject, found -> found.stream().anyMatch(wanted));
    return new Advice(
        terminal, subject, all.stream().filter(wanted).findFirst().orElseThrow(), all);
  }

  private static List<Found> await(Terminal terminal, String subject, Predicate<List<Found>> done) {
    Terminal.Polling polling = new Terminal.Polling();
    while (true) {
      Terminal.Result result = terminal.run("explain %s --json".formatted(subject));
      if (!result.output().isBlank()) {
        List<Found> findings = Json.read(result.output(), Explained.class).findings();
        if (done.test(findings)) {
          return findings;
        }
      }
      polling.pause("explain %s: %s".formatted(subject, result));
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (context.getExecutionException().isEmpty()) {
      for (Follows each : context.getRequiredTestMethod().getAnnotationsByType(Follows.class)) {
        assertThat(followed).as("followed advice").contains(each.cause() + " " + each.command());
      }
    }
  }

  /** One finding, with the other findings that its subject had at that time. */
  final class Advice {
    private final Terminal terminal;
    private final String subject;
    private final Found finding;
    private final List<Found> before;

    private Advice(Terminal terminal, String subject, Found finding, List<Found> before) {
      this.terminal = terminal;
      this.subject = subject;
      this.finding = finding;
      this.before = before;
    }

    Found finding() {
      return finding;
    }

    /** The advice of {@code cluster status} on the same problem, which has other words. */
    Advice ofStatus() {
      var steps = List.of(new Suggested(terminal.run("cluster status").output(), Optional.empty()));
      return withSteps(steps);
    }

    /** The advice with a value in the place of a word such as {@code NODE}. */
    Advice filling(String placeholder, Object value) {
      return withSteps(
          commands().stream()
              .map(it -> PROGRAM + it.replace(placeholder, value.toString()))
              .map(line -> new Suggested("", Optional.of(line)))
              .toList());
    }

    private Advice withSteps(List<Suggested> steps) {
      Found other = new Found(finding.cause(), finding.severity(), finding.what(), steps);
      return new Advice(terminal, subject, other, before);
    }

    /** The suggested commands without the program's name, also those within sentences. */
    List<String> commands() {
      return finding.steps().stream()
          .flatMap(step ->
              Stream.concat(
                  step.command().stream(),
                  IN_SENTENCE.matcher(step.text()).results().map(it -> it.group(1))))
          .map(line -> line.substring(PROGRAM.length()))
          .toList();
    }

    /**
     * Runs the last suggested command with this name, which must succeed, and returns its output.
     *
     * @param more arguments that the command's preview asks for, such as {@code --execute}
     */
    String follow(String command, String... more) {
      Terminal.Result result = run(command, more);
      assertThat(result.exitCode()).as("%s: %s", command, result).isZero();
      return result.output();
    }

    /** The same for a command that may end with another exit code, such as {@code explain}. */
    Terminal.Result run(String command, String... more) {
      List<String> lines =
          commands().stream().filter(it -> (it + " ").startsWith(command + " ")).toList();
      assertThat(lines).as("%s among the steps of %s", command, finding).isNotEmpty();
      List<String> words =
          new ArrayList<>(
              WORD.matcher(lines.getLast()).results().map(it -> unquoted(it.group())).toList());
      List<String> options = new ArrayList<>(List.of(more));
      // The commands under "log" read files, and have no connection options.
      if (!command.startsWith("log ")) {
        options.addAll(List.of(terminal.options().split(" ", -1)));
      }
      words.addAll(words.contains("--") ? words.indexOf("--") : words.size(), options);
      followed.add(finding.cause() + " " + command);
      return Terminal.execute(words);
    }

    private static String unquoted(String word) {
      return word.replaceAll("'([^']*)'|\\\\(')", "$1$2");
    }

    /** Waits until the finding is gone, and its subject has no problem that it did not have. */
    void isResolved() {
      var _ =
          await(
              terminal,
              subject,
              now -> now.stream().noneMatch(it -> it.cause().equals(finding.cause()) || isNew(it)));
    }

    /** For a finding that stays, such as a note on the past: waits until nothing is worse. */
    void isNoWorse() {
      var _ = await(terminal, subject, now -> now.stream().noneMatch(this::isNew));
    }

    private boolean isNew(Found problem) {
      return problem.severity() != Severity.NOTE
          && before.stream()
              .noneMatch(it ->
                  it.cause().equals(problem.cause())
                      && it.severity().compareTo(problem.severity()) <= 0);
    }
  }
}
