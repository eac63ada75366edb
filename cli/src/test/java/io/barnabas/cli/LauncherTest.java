package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The script {@code ./barnabas} in a clone, with a Maven and a JVM that only say what they get. */
class LauncherTest {
  private static final String MAVEN =
      """
      #!/bin/sh
      mkdir -p cli/target/barnabas/lib
      echo "[INFO] Building Barnabas 0.1.0-SNAPSHOT                                  [1/3]"
      echo "[INFO] Building Barnabas: simulated world 0.1.0-SNAPSHOT                 [2/3]"
      for file in 0 1 2 3 4 5 6 7 8 9; do
        for half in 0 1 2 3 4 5 6 7 8 9; do
          echo "[INFO] Downloaded from central: https://repo.example.org/$file$half"
        done
      done
      echo "[INFO] Building Barnabas: log 0.1.0-SNAPSHOT                             [3/3]"
      [ ! -e broken ] || { echo "[ERROR] A class is wrong"; exit 1; }
      """;

  private static final String JAVA =
      """
      #!/bin/sh
      case "$*" in
        *Main\\ --help\\ dev\\ --nodes\\ 6*) exit 2 ;;
        *AOTCacheOutput*)
          if [ -p "${0%/jdk*}/prepares" ]; then
            echo "it does" >"${0%/jdk*}/prepares"
            cat "${0%/jdk*}/goes-on" >/dev/null
          fi
          exit 1
          ;;
        *AOT*) exit 1 ;;
      esac
      echo "${*##*io.barnabas.cli.Main} in ${LC_ALL-no locale}"
      """;

  @TempDir private Path directory = Path.of("none");

  @BeforeEach
  void cloned() throws IOException {
    Path root = Path.of("..").toAbsolutePath().normalize();
    script("barnabas", Files.readString(root.resolve("barnabas")));
    script("bin/find-jdk", Files.readString(root.resolve("bin/find-jdk")));
    script("path/mvn", MAVEN);
    script("jdk/bin/java", JAVA);
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    Files.writeString(directory.resolve("pom.xml"), "");
    Files.createDirectories(directory.resolve("cli/src/main"));
  }

  private void script(String name, String text) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private record Result(int exitCode, String output, String errors) {}

  private Result run(Map<String, String> environment, String... arguments) throws Exception {
    Path out = directory.resolve("out");
    Path err = directory.resolve("err");
    int exitCode =
        launcher(environment, arguments)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start()
            .waitFor();
    return new Result(exitCode, Files.readString(out), Files.readString(err));
  }

  private ProcessBuilder launcher(Map<String, String> environment, String... arguments) {
    List<String> command = new ArrayList<>(List.of(directory.resolve("barnabas").toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().remove("BARNABAS_JVM_OPTIONS");
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    builder.environment().merge("PATH", directory.resolve("path") + ":", (old, own) -> own + old);
    builder.environment().putAll(environment);
    return builder;
  }

  @Test
  void theFirstCommandShowsHowFarTheBuildIs() throws Exception {
    assertThat(run(Map.of(), "topics", "list").errors())
        .isEqualTo(
            """
            Building Barnabas; the first time this takes a few minutes.
              2/3: simulated world
              100 files downloaded
              3/3: log
            Preparing quick starts; this happens once.
            """);
    assertThat(run(Map.of(), "start").errors()).isEmpty();
    Result second = run(Map.of(), "topics", "list");
    assertThat(second.errors()).isEmpty();
    assertThat(second.output()).startsWith(" topics list in ");
  }

  @Test
  void aBuildThatFailsSaysWhy() throws Exception {
    Files.writeString(directory.resolve("broken"), "");
    Result result = run(Map.of(), "start");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.errors())
        .endsWith("  3/3: log\n[ERROR] A class is wrong\nBarnabas could not be built.\n");
  }

  @Test
  void nothingIsPreparedForACommandThatIsWrong() throws Exception {
    assertThat(run(Map.of(), "dev", "--nodes", "6").errors()).doesNotContain("Preparing");
    assertThat(run(Map.of(), "dev", "--nodes", "5").errors()).contains("Preparing");
  }

  /** The JVM that prepares outlives the launcher, and uses the folder for as long. */
  @Test
  @Timeout(300)
  void whatAnEndedStartLeftIsRemovedOnceNothingUsesIt() throws Exception {
    assertThat(run(Map.of(), "produce").exitCode()).isZero();
    Path caches = directory.resolve("cli/target/barnabas/start-cache");
    Path prepares = directory.resolve("prepares");
    Path goesOn = directory.resolve("goes-on");
    execute("mkfifo", prepares.toString(), goesOn.toString());
    Process ended = launcher(Map.of(), "dev", "--nodes", "3").start();
    assertThat(Files.readString(prepares)).isEqualTo("it does\n");
    ended.destroyForcibly().waitFor();
    Files.delete(prepares);
    assertThat(foldersIn(caches)).hasSize(1);

    assertThat(run(Map.of(), "dev", "--nodes", "3").errors()).isEmpty();
    assertThat(foldersIn(caches)).hasSize(1);

    Files.writeString(goesOn, "", StandardOpenOption.WRITE);
    execute("flock", caches.toString(), "true");
    assertThat(run(Map.of(), "produce").errors()).isEmpty();
    assertThat(foldersIn(caches)).isEmpty();
  }

  @Test
  @Timeout(300)
  void anInstalledNodeStartsWhileItsCacheIsPrepared() throws Exception {
    Files.delete(directory.resolve("pom.xml"));
    Path prepares = directory.resolve("prepares");
    Path goesOn = directory.resolve("goes-on");
    execute("mkfifo", prepares.toString(), goesOn.toString());
    Process node = launcher(Map.of(), "start", "-o", "controller.quorum.voters=1@h:1").start();
    assertThat(node.getInputStream()).asString(StandardCharsets.UTF_8).startsWith(" start -o ");
    assertThat(node.waitFor()).isZero();
    assertThat(Files.readString(prepares)).isEqualTo("it does\n");
    Files.writeString(goesOn, "", StandardOpenOption.WRITE);
    Path caches = directory.resolve("start-cache");
    execute("flock", caches.toString(), "true");
    assertThat(caches).isDirectoryContaining("glob:**/several-*.aot");
  }

  private static void execute(String... command) throws Exception {
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
  }

  private static List<Path> foldersIn(Path caches) throws IOException {
    try (Stream<Path> files = Files.list(caches)) {
      return files.filter(Files::isDirectory).toList();
    }
  }

  @Test
  void textBeyondAsciiIsReadWithoutALocale() throws Exception {
    assertThat(run(Map.of("LC_ALL", "C"), "produce").output()).isEqualTo(" produce in C.UTF-8\n");
    assertThat(run(Map.of("LC_ALL", "C.UTF-8"), "produce").output())
        .isEqualTo(" produce in C.UTF-8\n");
  }
}
