package io.barnabas.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.bench.tables.Reference;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.Measure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The measures take hours, so this finds a template's mistakes without them, as far as it can. */
class TemplatesTest {
  private static final Path PAGES = Path.of("../pages");
  private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\\n]|\\\\.)*+)\"");

  private final List<Reference> references = new ArrayList<>();

  TemplatesTest() throws IOException {
    for (String page : List.of("benchmarks", "chaos", "headline")) {
      references.addAll(Reference.in(Files.readString(PAGES.resolve(page + ".md.in"))));
    }
  }

  @Test
  void exactlyTheMeasuresAndContendersOfThePagesAreRun() throws IOException {
    Map<String, Set<Contender>> shown = new HashMap<>();
    for (Reference reference : references) {
      for (String column : reference.columns()) {
        for (String name : column.replace("..", "").split("/", -1)) {
          shown
              .computeIfAbsent(reference.source(), _ -> new HashSet<>())
              .add(Contender.valueOf(name));
        }
      }
    }
    Map<String, Set<Contender>> run = new HashMap<>();
    for (String line : Files.readAllLines(PAGES.resolve("measures"))) {
      if (!line.startsWith("#")) {
        String[] arguments = ("--output . --launcher . --measures " + line).split(" +", -1);
        List<Contender> given =
            new CommandLine(new Bench())
                .parseArgs(arguments)
                .matchedOptionValue("--contenders", List.of());
        for (Measure measure : new Bench().all()) {
          if (line.startsWith(measure.name() + " ")) {
            run.put(
                measure.name(),
                given.stream().filter(measure::concerns).collect(Collectors.toSet()));
          }
        }
      }
    }
    assertThat(run).isNotEmpty().isEqualTo(shown);
  }

  @Test
  void eachKeyIsMadeOfNumbersAndOfStringsInTheSources() throws IOException {
    Set<String> ofMeasures = strings(Path.of("src/main/java"));
    Set<String> ofReports = strings(Path.of("../../testing/chaos/src/main/java"));
    ofReports.addAll(Set.of("title", " / "));

    assertThat(isMadeOf(ofMeasures, "idle RSS after the stop, MiB")).isFalse();
    assertThat(references)
        .filteredOn(it -> !isMadeOf(it.columns().isEmpty() ? ofReports : ofMeasures, it.key()))
        .isEmpty();
  }

  private static boolean isMadeOf(Set<String> strings, String key) {
    boolean[] isReached = new boolean[key.length() + 1];
    isReached[0] = true;
    for (int from = 0; from < key.length(); from++) {
      for (int to = from + 1; isReached[from] && to <= key.length(); to++) {
        isReached[to] |= strings.contains(key.substring(from, to));
      }
    }
    return isReached[key.length()];
  }

  /** The digits, and all string literals, split where they have a format's placeholder. */
  private static Set<String> strings(Path sources) throws IOException {
    Set<String> strings = new HashSet<>(Arrays.asList("0123456789".split("", -1)));
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        LITERAL
            .matcher(Files.readString(file))
            .results()
            .forEach(it -> strings.addAll(Arrays.asList(it.group(1).split("%s", -1))));
      }
    }
    return strings;
  }
}
