package io.barnabas.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The Java runtime in the packages and the image, which has only some of the JDK's modules. */
final class PackagedRuntime {
  private PackagedRuntime() {}

  /** Returns the option with which a JVM has only the modules of that runtime. */
  static String limitModules() throws IOException {
    return Files.readAllLines(Path.of("../../packaging/make")).stream()
        .filter(line -> line.startsWith("modules="))
        .flatMap(line ->
            Pattern.compile("(java|jdk)\\.[a-z.]+").matcher(line.split("#", 2)[0]).results())
        .map(MatchResult::group)
        .collect(Collectors.joining(",", "--limit-modules=", ""));
  }
}
