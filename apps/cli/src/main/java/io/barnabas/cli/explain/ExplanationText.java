package io.barnabas.cli.explain;

import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Scope;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.events.Event;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** Formats the result of {@code barnabas explain} as human-readable lines. */
public final class ExplanationText {
  private static final String INDENT = "         ";

  /** The format of event times. It always includes milliseconds, so that the lines align. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private ExplanationText() {}

  /**
   * Formats an explanation as lines of text, which are not yet escaped for the terminal.
   *
   * @param connected adds the user's connection options to a suggested command
   */
  static List<String> lines(Explanation explanation, UnaryOperator<ShellCommand> connected) {
    List<String> lines = new ArrayList<>(List.of(headline(explanation)));
    List<Finding> ofClients = findings(explanation, true);
    for (Finding finding : findings(explanation, false)) {
      paragraph(lines, lines(finding, explanation.timeMs(), connected));
    }
    paragraph(lines, explanation.facts());
    explanation
        .verdicts()
        .map(Explanation.Verdicts::clients)
        .filter(verdict -> verdict != Verdict.WELL || !ofClients.isEmpty())
        .ifPresent(it -> paragraph(lines, List.of(headline("Its clients", it, ofClients))));
    for (Finding finding : ofClients) {
      paragraph(lines, lines(finding, explanation.timeMs(), connected));
    }
    if (!explanation.events().isEmpty()) {
      paragraph(lines, List.of("Latest events:"));
      explanation.events().forEach(event -> lines.add("  " + line(event)));
    }
    if (!explanation.unknowns().isEmpty()) {
      paragraph(lines, List.of("This may be incomplete:"));
      explanation.unknowns().forEach(unknown -> lines.add("  " + unknown.text()));
    }
    return lines;
  }

  static String line(Event event) {
    return TIME.format(Instant.ofEpochMilli(event.timeMs())) + " " + event.message();
  }

  /**
   * Returns the findings for either the clients' section or the main section of the output. Only
   * the explanation of a whole cluster has a clients' section; otherwise all findings are in the
   * main section.
   */
  private static List<Finding> findings(Explanation explanation, boolean ofClients) {
    boolean hasSections = explanation.verdicts().isPresent();
    return explanation.findings().stream()
        .filter(it -> ofClients == (hasSections && it.scope() == Scope.CLIENTS))
        .toList();
  }

  private static String headline(Explanation explanation) {
    List<Finding> own = findings(explanation, false);
    String line = headline(explanation.subject(), explanation.ownVerdict(), own);
    return explanation.ownVerdict() == explanation.verdict()
        ? line
        : line + " See below for its clients.";
  }

  private static String headline(String subject, Verdict verdict, List<Finding> findings) {
    long problems = findings.stream().filter(Finding::isProblem).count();
    String words =
        switch (verdict) {
          case WELL -> "no problem found";
          case NOT_WELL -> Amounts.count(problems, "problem");
          case CANNOT_TELL -> "cannot tell whether all is well";
        };
    return "%s: %s.".formatted(subject, words);
  }

  private static void paragraph(List<String> lines, List<String> more) {
    if (!more.isEmpty()) {
      lines.add("");
      lines.addAll(more);
    }
  }

  public static List<String> lines(
      Finding finding, long nowMs, UnaryOperator<ShellCommand> connected) {
    String label =
        switch (finding.severity()) {
          case ERROR -> "Error:   ";
          case WARNING -> "Warning: ";
          case NOTE -> "Note:    ";
        };
    List<String> lines = new ArrayList<>(List.of(label + finding.what()));
    finding.why().ifPresent(why -> lines.add("  Why:   " + why));
    finding.details().forEach(detail -> lines.add(INDENT + "- " + detail));
    finding
        .sinceMs()
        .ifPresent(sinceMs ->
            lines.add(
                "  Since: %s, %s ago"
                    .formatted(
                        Amounts.timestampToSecond(sinceMs), Amounts.duration(nowMs - sinceMs))));
    for (Step step : finding.steps()) {
      lines.add("  To do: " + step.text());
      step.words()
          .map(connected)
          .map(ShellCommand::toString)
          .or(step::command)
          .ifPresent(command -> lines.add(INDENT + "$ " + command));
    }
    return lines;
  }
}
