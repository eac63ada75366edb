package io.barnabas.harness;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The class paths that child processes run with, as the build wrote them down.
 *
 * @param barnabas what ships, without any Apache Kafka server jar
 * @param kafka Apache Kafka's server and its command line tools
 */
public record ClassPaths(String barnabas, String kafka) {

  private static final Pattern KAFKA_JAR = Pattern.compile("kafka[-_][^/\\\\]*\\.jar$");

  /** Reads what the build has left in the target directory of this module. */
  public static ClassPaths ofBuild() {
    try {
      return new ClassPaths(
          Files.readString(target().resolve("barnabas.classpath")).strip(),
          Files.readString(target().resolve("kafka.classpath")).strip());
    } catch (IOException e) {
      throw new IllegalStateException("Build testing/harness in the same Maven run (-am).", e);
    }
  }

  /** The target directory of this module, in which its classes are a folder or a jar. */
  static Path target() {
    try {
      URL classes = ClassPaths.class.getProtectionDomain().getCodeSource().getLocation();
      return Path.of(classes.toURI()).resolveSibling("");
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** What ships, with the libraries that the launcher adds for a takeover. */
  public String barnabasForTakeover() {
    return barnabas
        + File.pathSeparator
        + target().resolve("../../../apps/takeover/target/libraries/*");
  }

  /** The class path of clients with the jars of a folder in place of all of Apache Kafka's own. */
  public String withJarsOf(Path folder) {
    return Stream.concat(
            Stream.of(folder.resolve("*").toString()),
            Arrays.stream(kafka.split(File.pathSeparator, -1))
                .filter(jar -> !KAFKA_JAR.matcher(jar).find()))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
