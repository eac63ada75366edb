package io.barnabas.cli;

import io.barnabas.metadata.settings.SimilarName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggests corrections for an argument that a command does not take. */
final class UnknownArgument {
  /**
   * The largest edit distance at which a command is suggested for a typo. Two swapped letters count
   * as two edits.
   */
  private static final int MAX_EDITS = 2;

  /**
   * Maps command names that other tools use to the equivalent commands here. A "doctor" command
   * probes each node's advertised address, as {@code cluster status} does.
   */
  private static final Map<String, String> OTHER_NAMES = Map.of("doctor", "status", "rm", "delete");

  /**
   * Command names that users of kafka-storage.sh may try. They get the hint that no formatting is
   * needed.
   */
  private static final Set<String> FORMATTING = Set.of("format", "storage", "random-uuid");

  /** Commands that are subcommands of {@code topic} in rpk, but top-level commands here. */
  private static final Set<String> OF_RECORDS = Set.of("produce", "consume");

  private UnknownArgument() {}

  /**
   * Returns a hint such as "Did you mean ...?" for an unknown argument, or empty if no command or
   * option is similar.
   */
  static Optional<String> hint(UnmatchedArgumentException wrong) {
    CommandLine command = wrong.getCommandLine();
    String name = wrong.getUnmatched().getFirst().replaceFirst("^-+", "");
    if (command.getParent() == null && FORMATTING.contains(name)) {
      return Optional.of(
          "No formatting is needed: 'barnabas start' prepares empty directories, and a new cluster"
              + " makes its own id. The settings cluster.id and initial.scram.users give it an id"
              + " and its first users.");
    }
    List<String> meant = new ArrayList<>();
    if (command.getCommandName().equals("topics") && OF_RECORDS.contains(name)) {
      meant.add(path(command.getParent()) + name);
    }
    if (wrong.isUnknownOption()) {
      suggestPositionalParameter(command, name, meant);
    }
    suggestCommandsNamed(command, OTHER_NAMES.getOrDefault(name, name), meant);
    if (meant.isEmpty()) {
      SimilarName.of(name, command.getSubcommands().keySet(), MAX_EDITS)
          .ifPresent(similar -> meant.add(path(command) + similar));
    }
    if (meant.isEmpty() && wrong.isUnknownOption()) {
      meant.addAll(wrong.getSuggestions());
    }
    return meant.isEmpty()
        ? Optional.empty()
        : Optional.of("Did you mean '%s'?".formatted(String.join("' or '", meant)));
  }

  /**
   * Adds a suggestion if the unknown option has the name of a positional parameter. Kafka's tools
   * take options, such as --topic, where these commands take positional arguments.
   */
  private static void suggestPositionalParameter(
      CommandLine command, String name, List<String> meant) {
    String label = name.toUpperCase(Locale.ROOT);
    if (command.getCommandSpec().positionalParameters().stream()
        .anyMatch(parameter -> parameter.paramLabel().equals(label))) {
      meant.add(path(command) + label);
    }
  }

  /**
   * Adds to the suggestions the full path of every subcommand with the given name, at any depth
   * below the group.
   */
  private static void suggestCommandsNamed(CommandLine group, String name, List<String> meant) {
    for (Map.Entry<String, CommandLine> command : group.getSubcommands().entrySet()) {
      if (command.getKey().equals(name)) {
        meant.add(path(group) + name);
      }
      suggestCommandsNamed(command.getValue(), name, meant);
    }
  }

  private static String path(CommandLine command) {
    return command.getCommandSpec().qualifiedName(" ") + " ";
  }
}
