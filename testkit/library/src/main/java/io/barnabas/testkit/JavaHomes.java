package io.barnabas.testkit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a Java runtime that is new enough for the nodes. */
final class JavaHomes {
  private static final String PROPERTY = "barnabas.testkit.java.home";
  private static final int NEEDED = 25;
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"([0-9]{1,4})");

  /** Where installers put JDKs. Relative paths are in the user's home. */
  private static final List<String> USUAL =
      List.of(
          "/usr/lib/jvm",
          "/opt",
          "/opt/java",
          "/Library/Java/JavaVirtualMachines",
          "Library/Java/JavaVirtualMachines",
          ".jdks",
          ".gradle/jdks",
          ".sdkman/candidates/java");

  private JavaHomes() {}

  static Path find() throws IOException {
    String chosen = System.getProperty(PROPERTY);
    if (chosen != null) {
      if (!isSupportedJavaHome(Path.of(chosen))) {
        throw new TestClusterException(
            "Set %s to the home of Java %s or newer, not %s.".formatted(PROPERTY, NEEDED, chosen));
      }
      return Path.of(chosen).toRealPath();
    }
    Optional<Path> packed = Archives.unpacked("runtime-" + platform());
    return packed.isPresent() ? packed.get() : firstOf(installed());
  }

  static Path firstOf(List<Path> homes) throws IOException {
    for (Path home : homes) {
      if (isSupportedJavaHome(home)) {
        return home.toRealPath();
      }
    }
    throw new TestClusterException(
        ("Barnabas's nodes need Java %s: add the test dependency"
             + " io.barnabas:barnabas-testkit-runtime with the classifier %s, or install a JDK %s"
             + " and name it in the system property %s.")
            .formatted(NEEDED, platform(), NEEDED, PROPERTY));
  }

  private static String platform() {
    String system = System.getProperty("os.name").toLowerCase(Locale.ROOT).replace(" ", "");
    return system + "-" + System.getProperty("os.arch");
  }

  private static List<Path> installed() throws IOException {
    List<Path> homes = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"))));
    // CI services name further JDKs in variables such as JAVA_HOME_25_X64.
    System.getenv().keySet().stream()
        .filter(name -> name.startsWith("JAVA_HOME"))
        .sorted()
        .forEach(name -> homes.add(Path.of(System.getenv(name))));
    for (String folder : System.getenv().getOrDefault("PATH", "").split(":", -1)) {
      Path java = Path.of(folder, "java");
      if (Files.isExecutable(java)) {
        homes.add(java.toRealPath().resolveSibling(".."));
      }
    }
    for (String place : USUAL) {
      Path parent = Path.of(System.getProperty("user.home")).resolve(place);
      if (Files.isDirectory(parent) && Files.isReadable(parent)) {
        try (Stream<Path> children = Files.list(parent)) {
          children.sorted().forEach(it -> homes.addAll(List.of(it, it.resolve("Contents/Home"))));
        }
      }
    }
    return homes;
  }

  private static boolean isSupportedJavaHome(Path home) throws IOException {
    Path release = home.resolve("release");
    if (!Files.isReadable(release) || !Files.isExecutable(home.resolve("bin/java"))) {
      return false;
    }
    Matcher version = VERSION.matcher(Files.readString(release, StandardCharsets.ISO_8859_1));
    return version.find() && Integer.parseInt(version.group(1)) >= NEEDED;
  }
}
