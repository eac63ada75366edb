package io.barnabas.chaos.scenario;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The Markdown that a scenario prints as it goes, and its failed checks. For one thread. */
public final class Report {
  private static final int MOST_COMPLAINTS = 100;

  private final StringBuilder text = new StringBuilder();
  private final List<String> complaints = new ArrayList<>();

  /** Adds a line. */
  @SuppressWarnings("AnnotateFormatMethod") // A library for this one annotation would be too much.
  public void tell(String format, Object... values) {
    String line = String.format(Locale.ROOT, format, values) + "\n";
    System.out.print(line);
    text.append(line);
  }

  /** Begins a table. */
  public void table(String... headings) {
    tell("%n| %s |%n|---%s|", String.join(" | ", headings), "|---:".repeat(headings.length - 1));
  }

  /** Adds a row to the table. */
  public void row(Object... cells) {
    tell("| %s |", Arrays.stream(cells).map(Report::cell).collect(Collectors.joining(" | ")));
  }

  private static String cell(Object value) {
    return switch (value) {
      case Double number -> String.format(Locale.ROOT, "%.1f", number);
      case Number number -> String.format(Locale.ROOT, "%,d", number.longValue());
      default -> value.toString();
    };
  }

  /** A check has failed. The scenario goes on. */
  public void complain(String sentence) {
    if (complaints.size() < MOST_COMPLAINTS) {
      complaints.add(sentence);
    }
  }

  /** Whether no check has failed so far. */
  public boolean isGood() {
    return complaints.isEmpty();
  }

  /** A step did not come to its end, which fails the scenario. */
  public void abort(Exception failure) {
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    complaints.add("a step did not come to its end:\n\n" + trace.toString().indent(4));
  }

  /** Adds the verdict, and returns the whole text. */
  public String conclude(String shown, Path directory) {
    tell("%n%s", isGood() ? shown : "FAILED, see " + directory);
    complaints.forEach(complaint -> tell("- %s", complaint));
    return text.toString();
  }
}
