package io.barnabas.tidy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The repository's own Java files. */
final class Sources {
  private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");

  private Sources() {}

  /** The nearest directory upwards that is no module of a larger build. */
  static Path root() {
    for (Path path = Path.of("").toAbsolutePath(); path != null; path = path.getParent()) {
      if (Files.exists(path.resolve(".ci")) && Files.exists(path.resolve("pom.xml"))) {
        return path;
      }
    }
    throw new AssertionError("not inside the repository");
  }

  /** The directories of the modules that have sources; absolute. */
  static List<Path> modules() throws IOException {
    return MODULE
        .matcher(Files.readString(root().resolve("pom.xml")))
        .results()
        .map(module -> root().resolve(module.group(1)))
        .distinct()
        .filter(module ->
            Files.isDirectory(module.resolve("src/main/java"))
                || Files.isDirectory(module.resolve("src/test/java")))
        .toList();
  }

  /** All Java files of all modules, tests included, sorted; absolute. */
  static List<Path> javaFiles() throws IOException {
    return modules().stream()
        .flatMap(module -> javaFilesIn(module.resolve("src")))
        .sorted()
        .toList();
  }

  /** The same with the projects that are no modules, because they use installed artifacts. */
  static List<Path> javaFilesWithExamples() throws IOException {
    Stream<Path> projects =
        Stream.of("examples", "testkit/trials", "packaging/clients").map(root()::resolve);
    return Stream.concat(javaFiles().stream(), projects.flatMap(Sources::javaFilesIn)).toList();
  }

  static Stream<Path> javaFilesIn(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".java")).toList().stream();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** The name that people know a file by: its path from the root. */
  static String name(Path file) {
    return root().relativize(file).toString();
  }

  /** Counts the lines that are not comments. Blank lines count as code. */
  static long countCodeLines(Stream<String> lines) {
    return lines
        .map(String::strip)
        .filter(line -> Stream.of("//", "/*", "*").noneMatch(line::startsWith))
        .count();
  }
}
