package io.barnabas.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.bench.tables.Tables;
import io.barnabas.bench.tables.Tables.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pages are written from made-up results. */
class TablesTest {
  private static final String COMMIT = "0123456789abcdef";
  private static final String RESULTS = "bench/target/tables/" + COMMIT;
  private static final String REPORT = "target/soak/" + COMMIT + "/plain.md";
  private static final String README =
      "before\n<!-- bench/tables writes from here -->\nold\n<!-- to here -->\nafter\n";

  @TempDir private Path root;

  @BeforeEach
  void writeFiles() throws IOException {
    write("README.md", README);
    write("docs/images/benchmarks.svg", "old");
    write("docs/reference/benchmarks.md", "old");
    write(
        "bench/pages/benchmarks.md.in",
        "{{commit}} on {{machine}}: {{warm KAFKA.. BARNABAS BARNABAS/KAFKA: a, b: records/s}}\n");
    write("bench/pages/chaos.md.in", "{{plain: title}}: {{plain: fault / kill / times}}\n");
    write(
        "bench/pages/headline.md.in",
        """
        | | better | Kafka | Barnabas |
        | --- | --- | --- | --- |
        | a < b | higher | {{warm KAFKA BARNABAS: a, b: records/s}} |
        """);
    write(RESULTS + "/machine", "2 processors\n");
    write(
        RESULTS + "/warm/results.json",
        """
        {"other": {"KAFKA": [1]},
         "a, b: records/s": {"KAFKA": [90000, 0.1234, 41489.5], "BARNABAS": [20000, 21500]}}
        """);
    write(
        REPORT,
        """
        # BARNABAS, 3 nodes

        | figure | times |
        | --- | --- |
        | kill | 1 |

        | fault | ms | times |
        | --- | --- | --- |
        | kill | 2 / 3 | 1,234 |
        """);
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).resolveSibling(""));
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void pagesGetTheFiguresAlsoASecondTime() throws IOException {
    assertThat(new Tables(root, COMMIT).write(Page.values())).isEmpty();
    assertThat(new Tables(root, COMMIT).write(Page.values())).isEmpty();

    assertThat(root.resolve("docs/reference/benchmarks.md"))
        .content()
        .startsWith("01234567 on 2 processors: 0.12 to 90,000 | 20,800 | 0.50\n");
    assertThat(root.resolve("docs/reference/chaos.md")).content().startsWith("3 nodes: 1,234\n");
    assertThat(root.resolve("README.md"))
        .content()
        .startsWith("before\n")
        .containsOnlyOnce("| a < b | higher | 41,500 | 20,800 |")
        .doesNotContain("old")
        .endsWith("<!-- to here -->\nafter\n");
    assertThat(root.resolve("docs/images/benchmarks.svg"))
        .content()
        .contains("a &lt; b", "higher is better", ">41,500<", ">20,800<")
        .containsPattern("class=\"Kafka\".* width=\"560\"")
        .containsPattern("class=\"Barnabas\".* width=\"281\"");
  }

  @Test
  void aPageNeedsOnlyItsOwnSources() throws IOException {
    Files.move(root.resolve(RESULTS), root.resolve("elsewhere"));

    assertThat(new Tables(root, COMMIT).write(Page.CHAOS)).isEmpty();

    assertThat(root.resolve("docs/reference/chaos.md")).content().startsWith("3 nodes: 1,234\n");
    assertThat(root.resolve("docs/reference/benchmarks.md")).hasContent("old");
    assertThat(root.resolve("README.md")).hasContent(README);
  }

  @Test
  void everyMissingFigureIsNamed() throws IOException {
    write(
        "bench/pages/chaos.md.in",
        """
        {{warm BARNABAS: other}} {{warm KAFKA: absent}} {{start KAFKA: other}}
        {{plain: fault / pause / times}} {{warm kafka: other}}
        """);

    assertRefused(
        "no \"other\" of BARNABAS",
        "no \"absent\" of KAFKA",
        "start/results.json is missing",
        "no \"fault / pause / times\"",
        "malformed");
  }

  @Test
  void aReportOfAnotherCommitIsNotTaken() throws IOException {
    Files.move(root.resolve("target/soak/" + COMMIT), root.resolve("target/soak/fedcba98"));

    assertRefused("plain.md is missing");
  }

  @Test
  void aFailedRunIsNotPublished() throws IOException {
    write(REPORT, Files.readString(root.resolve(REPORT)) + "\nFAILED, see the nodes\n");

    assertRefused("a run that failed");
  }

  private void assertRefused(String... problems) throws IOException {
    assertThat(String.join("\n", new Tables(root, COMMIT).write(Page.values()))).contains(problems);
    assertThat(root.resolve("docs/reference/benchmarks.md")).hasContent("old");
    assertThat(root.resolve("README.md")).hasContent(README);
  }
}
