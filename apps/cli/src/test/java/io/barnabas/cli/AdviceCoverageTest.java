package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * Each place where a finding suggests a command that changes something needs a test that {@link
 * Follows} it. A command that only shows something cannot resolve a problem, and must only exist.
 */
class AdviceCoverageTest {
  private static final Path SOURCES = Path.of("../admin/src/main/java");
  private static final Path TESTS = Path.of("src/test/java/io/barnabas/cli");
  private static final Pattern GIVES_ADVICE = Pattern.compile("\\b(Finding|Step)\\.(of|onNode)\\(");
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?:ShellCommand\\.of\\(\\s*\"|COMMAND = \"|'barnabas |(?<mirror>[ (]command\\(\"))"
              + "(?<words>[a-z][a-z -]*)");

  private static final Pattern ONLY_SHOWS =
      Pattern.compile(
          "explain .*|.* (list|describe|get|status)|events|consume|log (dump|export)|mirror verify"
              + "|cluster (disks|moves|balance)|schemas unsupported");

  /** The suggestions that no test follows, each with its reason. */
  private static final List<String> UNTESTED =
      List.of(
          // RebootstrapClusterTest follows this advice with real processes.
          "MetadataConflicts: cluster recover", "MetadataConflicts: restore");

  @Test
  void eachSuggestedChangeIsFollowedByATest() throws Exception {
    List<String> unfollowed = suggestedChanges();
    followed().forEach(unfollowed::remove);

    assertThat(unfollowed)
        .as("suggested commands without a test; see Operator and Follows")
        .containsExactlyInAnyOrderElementsOf(UNTESTED);
  }

  @Test
  void eachFollowedCommandIsSuggestedWhereItsTestSays() throws Exception {
    assertThat(followed()).isNotEmpty().isSubsetOf(Set.copyOf(suggestedChanges()));
  }

  /** One entry for each place in the sources, as "class: command". */
  private static List<String> suggestedChanges() throws IOException {
    CommandLine root = Commands.parser();
    List<String> found = new ArrayList<>();
    for (Path file : files(SOURCES, ".java")) {
      String source = Files.readString(file).replaceAll("\"\\s*\\+ \"", "");
      var matcher = COMMAND.matcher(GIVES_ADVICE.matcher(source).find() ? source : "");
      while (matcher.find()) {
        String words = (matcher.group("mirror") == null ? "" : "mirror ") + matcher.group("words");
        String command = name(root, words);
        assertThat(command).as("the command '%s' in %s", words, file).isNotEmpty();
        // The bare word is the prefix to which MirrorFindings adds a subcommand.
        boolean onlyShows = ONLY_SHOWS.matcher(command).matches() || words.endsWith(" --help");
        if (!onlyShows && !command.equals("mirror")) {
          found.add(className(file) + ": " + command);
        }
      }
    }
    return found;
  }

  /** The leading words that name a command. */
  private static String name(CommandLine root, String words) {
    List<String> name = new ArrayList<>();
    CommandLine command = root;
    for (String word : words.split(" ", -1)) {
      command = command.getSubcommands().get(word);
      if (command == null) {
        break;
      }
      name.add(word);
    }
    return String.join(" ", name);
  }

  private static List<String> followed() throws Exception {
    List<String> found = new ArrayList<>();
    for (Path file : files(TESTS, "Test.java")) {
      if (Files.readString(file).contains("@" + Follows.class.getSimpleName() + "(")) {
        Class<?> test = Class.forName(Follows.class.getPackageName() + "." + className(file));
        for (Method method : test.getDeclaredMethods()) {
          for (Follows each : method.getAnnotationsByType(Follows.class)) {
            found.add(each.in() + ": " + each.command());
          }
        }
      }
    }
    return found;
  }

  private static List<Path> files(Path root, String ending) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(it -> it.toString().endsWith(ending)).toList();
    }
  }

  private static String className(Path file) {
    return String.valueOf(file.getFileName()).replace(".java", "");
  }
}
