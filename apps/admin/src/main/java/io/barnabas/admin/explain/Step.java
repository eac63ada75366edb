package io.barnabas.admin.explain;

import io.barnabas.reports.json.Json;
import java.util.Optional;

/**
 * One thing to do about a finding.
 *
 * @param text a sentence
 * @param command a line for the shell that does it
 * @param words the same command, to which the command line adds its connection options
 */
public record Step(
    String text, Optional<String> command, @Json.Ignore Optional<ShellCommand> words) {
  public static Step of(String text) {
    return new Step(text, Optional.empty(), Optional.empty());
  }

  public static Step of(String text, ShellCommand command) {
    return new Step(text, Optional.of(command.toString()), Optional.of(command));
  }

  /** A step with a command that reads a node's files, and so takes no connection options. */
  public static Step onNode(String text, ShellCommand command) {
    return new Step(text, Optional.of(command.toString()), Optional.empty());
  }

  /** The text and the command on one line. */
  public String sentences() {
    return text + command.map(" Run '%s'."::formatted).orElse("");
  }
}
