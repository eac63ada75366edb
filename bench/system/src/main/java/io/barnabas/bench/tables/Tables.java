package io.barnabas.bench.tables;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;

/** The last step of {@code bench/tables}: fills in the templates. */
public final class Tables {
  /** The two have different sources, which take hours each. */
  public enum Page {
    /** With its chart and the README's figures. */
    BENCHMARKS,
    CHAOS
  }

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

  /** Takes the commit's full hash, and the names of the pages. */
  public static void main(String[] arguments) throws IOException {
    Page[] pages = Arrays.stream(arguments).skip(1).map(Page::valueOf).toArray(Page[]::new);
    List<String> problems = new Tables(Path.of(""), arguments[0]).write(pages);
    if (!problems.isEmpty()) {
      problems.forEach(System.err::println);
      System.err.println("No page was changed.");
      System.exit(1);
    }
  }

  /** Writes all of the pages, or none if there are problems, which it returns. */
  public List<String> write(Page... pages) throws IOException {
    Map<String, String> files = new LinkedHashMap<>();
    for (Page page : pages) {
      switch (page) {
        case BENCHMARKS -> {
          String headline = fill("headline.md.in");
          files.put("docs/reference/benchmarks.md", fill("benchmarks.md.in") + NOTICE);
          files.put("README.md", readmeWith(headline));
          if (problems.isEmpty()) {
            files.put("docs/images/benchmarks.svg", Chart.of(headline));
          }
        }
        case CHAOS -> files.put("docs/reference/chaos.md", fill("chaos.md.in") + NOTICE);
      }
    }
    if (problems.isEmpty()) {
      for (var file : files.entrySet()) {
        Files.writeString(root.resolve(file.getKey()), file.getValue());
      }
    }
    return List.copyOf(problems);
  }

  private String readmeWith(String headline) throws IOException {
    String readme = Files.readString(root.resolve("README.md"));
    int begin = readme.indexOf(BEGIN);
    int end = readme.indexOf(END, begin);
    if (begin < 0 || end < 0) {
      problems.add("README.md lacks the lines %s and %s.".formatted(BEGIN.strip(), END.strip()));
      return readme;
    }
    return readme.substring(0, begin) + BEGIN + "\n" + headline + "\n" + readme.substring(end);
  }

  private String fill(String name) throws IOException {
    String template =
        Files.readString(root.resolve("bench/pages").resolve(name))
            .replace("{{commit}}", commit.substring(0, 8));
    if (template.contains("{{machine}}")) {
      template =
          template.replace("{{machine}}", Files.readString(results.resolve("machine")).strip());
    }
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
