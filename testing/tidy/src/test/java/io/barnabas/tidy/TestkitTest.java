package io.barnabas.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The testkit runs in real time and outside the product, so it has rules of its own. */
class TestkitTest {
  /** Users may have neither JUnit nor Spring, so only these files may import them. */
  private static final Map<String, String> FRAMEWORKS =
      Map.of(
          "BarnabasTest.java",
          "|org.junit",
          "BarnabasExtension.java",
          "|org.junit|org.opentest4j",
          "SpringContexts.java",
          "|org.springframework");

  @Test
  void theLibraryNeedsOnlyTheJdk() throws IOException {
    List<Path> files =
        Sources.javaFiles().stream()
            .filter(file -> Sources.name(file).startsWith("testkit/library/src/main/"))
            .toList();
    assertThat(files).isNotEmpty();
    for (Path file : files) {
      String more = FRAMEWORKS.getOrDefault(String.valueOf(file.getFileName()), "");
      assertThat(Files.readAllLines(file))
          .as(Sources.name(file))
          .filteredOn(line -> line.startsWith("import "))
          .allMatch(line -> line.matches("import (static )?(java|org.jspecify" + more + ")\\..*"));
    }
  }

  @Test
  void theProductNeverUsesTheHooksForFaults() {
    assertThat(Compiled.CLASSES.stream().flatMap(each -> each.getMethods().stream()))
        .filteredOn(
            method -> Set.of("wrapHandlers", "rollAndRequestCompaction").contains(method.getName()))
        .hasSize(2)
        .allSatisfy(hook -> assertThat(hook.getAccessesToSelf()).isEmpty());
  }
}
