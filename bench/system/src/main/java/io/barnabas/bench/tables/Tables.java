package io.barnabas.bench.tables;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;

/** The last step of {@code bench/tables}: fills in the templates, and writes all pages or none. */
public final class Tables {
  private static final String BEGIN = "<!-- bench/tables writes from here -->\n";
  private static final String END = "<!-- to here -->\n";
  private static final String NOTICE =
      "\n<!-- bench/tables writes this page. Edit its template in bench/pages. -->\n";

  private final Path root;
  private final String commit;
  private final Path results;
  private final Cells cells;
  private final Set<String> problems = new LinkedHashSet<>();

  /**
   * Takes the results and reports of one commit only, from the directories of its name.
   *
   * @param root of the checkout
   */
  public Tables(Path root, String commit) {
    this.root = root;
    this.commit = commit;
    results = root.resolve("bench/target/tables").resolve(commit);
    cells = new Cells(results, root.resolve("target/soak").resolve(commit));
  }

  /** Takes the commit's full hash. */
  public static void main(String[] arguments) throws IOException {
    List<String> problems = new Tables(Path.of(""), arguments[0]).write();
    if (!problems.isEmpty()) {
      problems.forEach(System.err::println);
      System.err.println("No page was changed.");
      System.exit(1);
    }
  }

  /** Writes the pages and the chart, unless there are problems, which it returns. */
  public List<String> write() throws IOException {
    String benchmarks = fill("benchmarks.md.in");
    String chaos = fill("chaos.md.in");
    String headline = fill("headline.md.in");
    String readme = Files.readString(root.resolve("README.md"));
    int begin = readme.indexOf(BEGIN);
    int end = readme.indexOf(END, begin);
    if (begin < 0 || end < 0) {
      problems.add("README.md lacks the lines %s and %s.".formatted(BEGIN.strip(), END.strip()));
    }
    if (problems.isEmpty()) {
      Files.writeString(root.resolve("docs/images/benchmarks.svg"), Chart.of(headline));
      Files.writeString(root.resolve("docs/benchmarks.md"), benchmarks + NOTICE);
      Files.writeString(root.resolve("docs/chaos.md"), chaos + NOTICE);
      Files.writeString(
          root.resolve("README.md"),
          readme.substring(0, begin) + BEGIN + "\n" + headline + "\n" + readme.substring(end));
    }
    return List.copyOf(problems);
  }

  private String fill(String name) throws IOException {
    String template =
        Files.readString(root.resolve("bench/pages").resolve(name))
            .replace("{{commit}}", commit.substring(0, 8))
            .replace("{{machine}}", Files.readString(results.resolve("machine")).strip());
    String page =
        Reference.PATTERN
            .matcher(template)
            .replaceAll(match -> Matcher.quoteReplacement(textOf(Reference.of(match))));
    page.lines()
        .filter(line -> line.contains("{{") || line.contains("}}"))
        .forEach(line -> problems.add(name + " has a malformed reference in: " + line));
    return page;
  }

  private String textOf(Reference reference) {
    try {
      return cells.of(reference);
    } catch (IOException e) {
      problems.add(reference.source() + ": " + e.getMessage());
      return "";
    }
  }
}
