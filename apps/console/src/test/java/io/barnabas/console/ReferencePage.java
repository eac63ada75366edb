package io.barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A page in docs/reference whose tables have a row for each item of the code. The text around the
 * tables is edited in the page, and so are the cells that the code cannot supply. {@code
 * -Ddocs.rewrite=true} writes the rows.
 */
final class ReferencePage {
  private static final String MISSING = "(write this in the page)";

  private final Path file;
  private final List<String> lines;

  ReferencePage(String name) throws IOException {
    file = Path.of("../../docs/reference", name);
    lines = new ArrayList<>(Files.readAllLines(file));
  }

  /** Replaces the rows of the first table below a heading. */
  void table(String heading, Stream<List<String>> rows) {
    List<String> text = rows.map(cells -> "| " + String.join(" | ", cells) + " |").toList();
    assertThat(text).as("the rows of '%s'", heading).isNotEmpty();
    List<String> old = rows(heading);
    old.clear();
    old.addAll(text);
  }

  /** Returns a cell that is edited in the page, from the row whose first cell is the key. */
  String edited(String heading, String key, int column) {
    return rows(heading).stream()
        .filter(row -> row.startsWith("| " + key + " |"))
        .map(row -> row.split("\\|", -1)[column + 1].strip())
        .filter(cell -> !cell.isEmpty())
        .findFirst()
        .orElse(MISSING);
  }

  private List<String> rows(String heading) {
    int from = lines.indexOf("## " + heading);
    assertThat(from).as("the heading '%s' in %s", heading, file).isNotNegative();
    while (!lines.get(from).startsWith("| ---")) {
      from++;
    }
    int to = from + 1;
    while (to < lines.size() && lines.get(to).startsWith("|")) {
      to++;
    }
    return lines.subList(from + 1, to);
  }

  String text() {
    return String.join("\n", lines) + "\n";
  }

  void assertCurrent() throws IOException {
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(file, text());
    }
    assertThat(file).as("-Ddocs.rewrite=true updates the page").content().isEqualTo(text());
    assertThat(lines.stream().filter(line -> line.contains(MISSING))).isEmpty();
  }

  /**
   * Searches a Java file, or those in a folder, with split string literals joined.
   *
   * @param path relative to the root of the repository
   */
  static List<MatchResult> inSources(String path, String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<MatchResult> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("../..", path))) {
      for (Path each : files.filter(it -> it.toString().endsWith(".java")).sorted().toList()) {
        String source = Files.readString(each).replaceAll("\"\\s*\\+ \"", "");
        pattern.matcher(source).results().forEach(found::add);
      }
    }
    assertThat(found).as("matches of %s in %s", regex, path).isNotEmpty();
    return found;
  }

  static String code(Object text) {
    return "`" + text + "`";
  }
}
