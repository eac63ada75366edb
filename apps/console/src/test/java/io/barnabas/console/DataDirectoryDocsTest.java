package io.barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The page about data directories has the names that the product uses. Many files exist only after
 * a fault or a restore, so the names come from the sources as well as from a running node.
 */
class DataDirectoryDocsTest {
  private static final String NAME_IN_SOURCES =
      "(?:static final String \\w+ =\\s*|resolve\\(|METADATA\\()\"([a-z.-][\\w.-]*)\"";

  /** The sources that name the files of a data directory. */
  private static final List<String> SOURCES =
      List.of(
          "core/log/src/main",
          "core/control/src/main/java/io/barnabas/control/identity/DirectoryIdentity.java",
          "core/control/src/main/java/io/barnabas/control/identity/DirectoryContent.java",
          "core/control/src/main/java/io/barnabas/control/membership/RestoreMark.java",
          "broker/server/src/main/java/io/barnabas/server/Quorums.java");

  private final String page;

  DataDirectoryDocsTest() throws IOException {
    page = new ReferencePage("data-directory.md").text();
  }

  @Test
  void thePageHasEachNameInTheSources() throws IOException {
    Set<String> names = new TreeSet<>();
    for (String path : SOURCES) {
      ReferencePage.inSources(path, NAME_IN_SOURCES).forEach(match -> names.add(match.group(1)));
    }
    assertThat(names).contains("restored-metadata", "-stray");
    assertThat(names.stream().filter(name -> entries().stream().noneMatch(it -> it.contains(name))))
        .as("names that no row of the page has")
        .isEmpty();
  }

  @Test
  void eachFileOfARunningNodeHasARow() {
    StartedNode.run(
        1,
        node -> {
          node.complete();
          var _ = node.parts().controller().submit(StartedNode.newTopic()).join();
          node.pass(1);
          node.send(StartedNode.produce(0));
          node.pass(70);
          List<Path> files = new ArrayList<>(node.machine().disk().list(Path.of("/data")));
          files.addAll(node.machine().disk().list(Path.of("/data/t-0")));

          assertThat(files.stream().filter(file -> !hasRow(String.valueOf(file.getFileName()))))
              .isEmpty();
        });
  }

  private boolean hasRow(String name) {
    return entries().stream()
        .map(it -> Pattern.quote(it.replace("/", "")).replaceAll("<.*?>", "\\\\E[^.]+\\\\Q"))
        .anyMatch(name::matches);
  }

  /** The names in the first column of the tables, with placeholders such as {@code <id>}. */
  private List<String> entries() {
    return page.lines()
        .filter(line -> line.startsWith("| `"))
        .flatMap(line -> Pattern.compile("`(.+?)`").matcher(line.split("\\|", -1)[1]).results())
        .map(match -> match.group(1))
        .toList();
  }
}
