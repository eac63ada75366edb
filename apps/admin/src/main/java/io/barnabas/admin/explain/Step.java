package io.barnabas.admin.explain;

import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One recommended action for a finding.
 *
 * @param text a sentence
 * @param command a shell command line that performs the action
 * @param words the same command, to which the command line adds its connection options
 * @param explains if the command explains a subject, its kind and name, such as {@code group} and
 *     {@code billing}. The console links to that subject's page
 */
public record Step(
    String text,
    Optional<String> command,
    @Json.Ignore Optional<ShellCommand> words,
    @Json.OmitEmpty Optional<List<String>> explains) {
  private static final String EXPLAIN = "explain ";

  public static Step of(String text) {
    return new Step(text, Optional.empty(), Optional.empty(), Optional.empty());
  }

  public static Step of(String text, ShellCommand command) {
    Optional<List<String>> subject =
        Optional.of(command.name())
            .filter(name -> name.startsWith(EXPLAIN))
            .map(name -> Stream.of(name.substring(EXPLAIN.length())))
            .map(kind -> Stream.concat(kind, command.arguments().stream()).toList());
    return new Step(text, Optional.of(command.toString()), Optional.of(command), subject);
  }

  /** A step with a command that reads a node's files, and so takes no connection options. */
  public static Step onNode(String text, ShellCommand command) {
    return new Step(text, Optional.of(command.toString()), Optional.empty(), Optional.empty());
  }

  /** The text and the command on one line. */
  public String sentences() {
    return text + command.map(" Run '%s'."::formatted).orElse("");
  }
}
