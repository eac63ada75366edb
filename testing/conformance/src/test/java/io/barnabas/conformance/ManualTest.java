package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.cli.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The commands and settings that the manual names exist. {@link ManualWalkTest} runs them. */
class ManualTest {
  private static final Pattern INVOCATION =
      Pattern.compile(
          "(?:\\./|-- |exec \\w+ )barnabas ((?:'[^']*'|[^|&;>#'])+?)(?=\\s*(2?[|&;>#]|$))");
  private static final Pattern WORD = Pattern.compile("'([^']*)'|([^\\s\\\\]+)");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final Pattern SETTING =
      Pattern.compile(
          "(?:listener\\.name\\.\\w+\\.(?:plain\\.|oauthbearer\\.|gssapi\\.)?)?"
              + "([a-z]+(?:\\.[a-z0-9]+)+)(?:=.*)?");

  private static final String FILE_OR_PROVIDER =
      ".*\\.(properties|sh|json|ya?ml|txt|proto|plan|pem|key|bash)|config\\.providers\\..*";

  private final List<ManualPage> pages;
  private final Set<String> violations = new TreeSet<>();

  ManualTest() throws IOException {
    pages = ManualPage.all();
  }

  @Test
  void eachCommandIsRunOrListedWithAReason() throws IOException {
    Set<String> run = new HashSet<>();
    for (String walk : ManualScript.walks()) {
      run.addAll(ManualScript.read(walk, pages).statements());
    }
    List<String> notRun = ManualScript.read("not-run.txt", pages).statements();

    assertThat(pages.stream().flatMap(ManualPage::commands).filter(it -> !run.contains(it)))
        .as("the commands that no script in %s runs", ManualScript.DIRECTORY)
        .hasSameElementsAs(notRun);
  }

  @Test
  void theParserAcceptsEachCommandLine() {
    List<String> lines =
        pages.stream()
            .flatMap(ManualPage::commands)
            .flatMap(it -> found(INVOCATION, it))
            .distinct()
            .toList();
    for (String line : lines) {
      String[] arguments = words(line).toArray(String[]::new);
      try {
        Commands.parser(arguments).parseArgs(arguments);
      } catch (ParameterException e) {
        violations.add(line + ": " + e.getMessage());
      }
    }
    assertThat(lines).contains("dev --nodes 1 --json", "cluster drain 3 4");
    assertThat(violations).isEmpty();
  }

  /** A sentence may leave out the program and the arguments, or have placeholders for them. */
  @Test
  void sentencesNameCommandsAndOptionsThatExist() {
    CommandSpec root = Commands.parser().getCommandSpec();
    for (ManualPage page : pages) {
      for (String code : found(CODE, page.prose()).toList()) {
        String line = code.replaceFirst("^(\\./)?barnabas\\s", "");
        List<String> words = words(line);
        boolean isCommand =
            root.subcommands().containsKey(line.split("\\s", 2)[0]) && !line.contains(" = ");
        if (isCommand || !line.equals(code)) {
          unknownWords(root, words)
              .forEach(it -> violations.add("%s: '%s' in '%s'".formatted(page.name(), it, code)));
        }
      }
    }
    assertThat(violations).isEmpty();
  }

  private static List<String> unknownWords(CommandSpec root, List<String> words) {
    List<String> unknown = new ArrayList<>();
    CommandSpec command = root;
    boolean hasOptions = false;
    for (String word : words) {
      var below = command.subcommands().get(word);
      if (below != null) {
        command = below.getCommandSpec();
      } else if (word.matches("--?[a-z].*")) {
        hasOptions = true;
        if (!command.optionsMap().containsKey(word)) {
          unknown.add(word);
        }
      } else if (!hasOptions && command.positionalParameters().isEmpty() && !word.equals("…")) {
        unknown.add(word);
      }
    }
    return unknown;
  }

  @Test
  void eachSettingIsInTheReferenceOrAClients() throws IOException {
    Set<String> known = new HashSet<>(ProducerConfig.configNames());
    known.addAll(ConsumerConfig.configNames());
    found(CODE, Files.readString(Path.of("../../docs/reference/settings.md"))).forEach(known::add);
    Files.readAllLines(ManualScript.DIRECTORY.resolve("other-names.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .forEach(line -> known.addAll(words(line)));
    for (ManualPage page : pages) {
      Stream<String> inBlocks =
          page.blocks().stream()
              .flatMap(it -> it.statements().stream())
              .flatMap(it -> words(it).stream())
              .filter(it -> it.contains("="));
      Stream.concat(found(CODE, page.prose()), inBlocks)
          .map(SETTING::matcher)
          .filter(it -> it.matches() && !known.contains(it.group(1)))
          .filter(it -> !it.group(1).matches(FILE_OR_PROVIDER))
          .forEach(it -> violations.add(page.name() + ": " + it.group(1)));
    }
    assertThat(violations).isEmpty();
  }

  private static Stream<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(it -> it.group(1));
  }

  private static List<String> words(String line) {
    return WORD.matcher(line).results().map(ManualTest::unquoted).toList();
  }

  private static String unquoted(MatchResult word) {
    return word.group(1) == null ? word.group(2) : word.group(1);
  }
}
