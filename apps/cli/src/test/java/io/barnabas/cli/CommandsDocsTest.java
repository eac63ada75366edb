package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The page has the help of each command; {@code -Ddocs.rewrite=true} writes it. */
class CommandsDocsTest {
  private static final Path PAGE = Path.of("../../docs/reference/commands.md");
  private static final String MARK = "writes the rest of this page. -->\n";

  private final CommandSpec root = Commands.parser().getCommandSpec();

  /** The rows of the options that all commands for a running cluster have. */
  private final List<String> common =
      below(root)
          .filter(command -> command.name().equals("events"))
          .flatMap(command -> rows(command).stream())
          .filter(row -> row.matches("(?s)[^=]*`--(bootstrap|client-config|json)[`=].*"))
          .toList();

  @Test
  void thePageIsThatOfTheCode() throws IOException {
    String page = Files.readString(PAGE);
    StringBuilder wanted = new StringBuilder(page.substring(0, page.indexOf(MARK) + MARK.length()));
    assertThat(common).hasSize(3);
    wanted.append(table(common)).append("\n## All commands\n").append(subcommands(root));
    below(root).forEach(command -> describe(command, wanted));
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, wanted);
    }
    assertThat(PAGE).content().isEqualTo(wanted.toString());
  }

  private void describe(CommandSpec command, StringBuilder page) {
    String name = command.qualifiedName(" ");
    page.append(root.equals(command.parent()) ? "\n## " : "\n### ").append(name).append("\n\n");
    // Wraps the description at a space, into lines of at most 160 characters.
    page.append(text(command.usageMessage().description()).replaceAll("(.{1,160})( |$)", "$1\n"));
    List<String> rows = new ArrayList<>(rows(command));
    if (!rows.isEmpty() || command.subcommands().isEmpty()) {
      String synopsis =
          new Help(command, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0).stripTrailing();
      page.append("\n```text\n").append(synopsis).append("\n```\n");
    }
    if (rows.containsAll(common)) {
      rows.removeAll(common);
      page.append("\nThis command takes the [common options](#common-options).\n");
    }
    page.append(table(rows)).append(subcommands(command));
    String footer = String.join("\n", command.usageMessage().footer()).replace("%n", "\n").strip();
    if (!footer.isEmpty()) {
      page.append("\n```text\n").append(footer.replace("%%", "%")).append("\n```\n");
    }
    below(command).forEach(each -> describe(each, page));
  }

  /** Leaves out aliases, and the hidden commands that only the packaging scripts run. */
  private static Stream<CommandSpec> below(CommandSpec command) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(each -> !each.usageMessage().hidden());
  }

  private static String subcommands(CommandSpec command) {
    String rows =
        below(command)
            .map(each ->
                "| [%s](#%s) | %s |\n"
                    .formatted(
                        String.join(", ", each.names()),
                        each.qualifiedName("-"),
                        text(each.usageMessage().description()).split("(?<=\\.) ", 2)[0]))
            .collect(Collectors.joining());
    return rows.isEmpty() ? "" : "\n| command | purpose |\n| --- | --- |\n" + rows;
  }

  private static List<String> rows(CommandSpec command) {
    return Stream.<ArgSpec>concat(
            command.positionalParameters().stream(),
            command.options().stream().filter(option -> !option.usageHelp()))
        .filter(argument -> !argument.hidden())
        .map(it ->
            ("| " + names(it).replace("|", "\\|") + " | ")
                + (text(it.description()).replace("|", "\\|") + " |\n"))
        .toList();
  }

  private static String names(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      String value = option.arity().max() > 0 ? "=" + option.paramLabel() : "";
      return "`" + String.join("`, `", option.names()) + value + "`";
    }
    return "`" + argument.paramLabel() + "`";
  }

  private static String table(List<String> rows) {
    String head = "\n| argument or option | meaning |\n| --- | --- |\n";
    return rows.isEmpty() ? "" : head + String.join("", rows);
  }

  /** Joins the lines of a help text, and escapes what Markdown would take for markup. */
  private static String text(String[] lines) {
    return String.join(" ", lines)
        .replace("%n", " ")
        .replace("%%", "%")
        .replaceAll("\\s+", " ")
        .replaceAll("[*<]", "\\\\$0")
        .strip();
  }
}
