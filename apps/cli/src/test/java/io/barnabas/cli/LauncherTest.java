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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The script {@code ./barnabas} in a clone. Maven and the JVMs are scripts that report their
 * arguments; only {@link AotTraining} really runs.
 */
@Timeout(300)
@Tag("slow")
class LauncherTest {
  private static final String MAVEN =
      """
      #!/bin/sh
      mkdir -p apps/cli/target/barnabas/lib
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
      here=${0%/jdk*}
      echo "$*" >>"$here/jvms"
      case "$*" in
        *AotTraining*)
          until [ "$1" = io.barnabas.cli.AotTraining ]; do shift; done
          exec "$REAL_JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "$@"
          ;;
        *Main\\ start*) echo "$*" >"$here/options" ;;
      esac
      case "$*" in
        *AOTCacheOutput*)
          all=$*
          kind=${all##* rehearse }
          echo "${kind%% *}" >>"$here/rehearsed"
          if [ -p "$here/prepares" ]; then
            echo held >"$here/prepares"
            cat "$here/goes-on" >/dev/null
          fi
          [ -e "$here/works" ] && [ -d "$(pwd -P)" ] || exit 1
          cache=${all##*AOTCacheOutput=}
          echo classes >"${cache%% io.barnabas.*}"
          exit
          ;;
        *AOTMode=on*) exit ;;
        *AOTCache=*) printf cached ;;
        *Main\\ consume*) exec sleep 300 ;;
      esac
      echo "${*##*io.barnabas.cli.Main} in ${LC_ALL-no locale}"
      """;

  @TempDir private Path directory = Path.of("none");

  @BeforeEach
  void cloned() throws IOException {
    Path root = Path.of("../..").toAbsolutePath().normalize();
    script("barnabas", Files.readString(root.resolve("barnabas")));
    String findJdk = Files.readString(root.resolve("packaging/find-jdk"));
    script("packaging/find-jdk", findJdk);
    script("bin/find-jdk", findJdk);
    script("path/mvn", MAVEN);
    script("jdk/bin/java", JAVA);
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    Files.writeString(directory.resolve("pom.xml"), "");
    Files.createDirectories(directory.resolve("apps/cli/src/main"));
  }

  /** Waits for all trainings, which inherit the launcher's shared lock on the directory. */
  @AfterEach
  void awaitPreparation() throws Exception {
    execute("flock", directory.toString(), "true");
  }

  private Path caches() {
    boolean isClone = Files.exists(directory.resolve("pom.xml"));
    return directory.resolve(isClone ? "apps/cli/target/barnabas/start-cache" : "start-cache");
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
    List<String> command =
        new ArrayList<>(List.of("flock", "--shared", "--no-fork", directory.toString()));
    command.add(directory.resolve("barnabas").toString());
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("BARNABAS_"));
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    builder.environment().put("REAL_JAVA", System.getProperty("java.home") + "/bin/java");
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().merge("PATH", directory.resolve("path") + ":", (old, own) -> own + old);
    builder.environment().putAll(environment);
    return builder;
  }

  @Test
  void theFirstCommandShowsHowFarTheBuildIs() throws Exception {
    assertThat(run(Map.of(), "topics", "list").errors())
        .isEqualTo(
            """
            Building Barnabas; the first time this takes about a minute.
              2/3: simulated world
              100 files downloaded
              3/3: log
            """);
    assertThat(run(Map.of(), "start").errors()).isEmpty();
    Result second = run(Map.of(), "topics", "list");
    assertThat(second.errors()).isEmpty();
    assertThat(second.output()).startsWith(" topics list in ");
  }

  /** The options of a node on a machine with so many processors. */
  private String nodeOptions(int processors, Map<String, String> environment) throws Exception {
    script("path/nproc", "#!/bin/sh\necho " + processors + "\n");
    assertThat(run(environment, "start").exitCode()).isZero();
    return Files.readString(directory.resolve("options"));
  }

  /** Lets the launcher see a machine, and a control group within a parent that has these limits. */
  private void machine(int memoryGiB, String memoryMax, String cpuMax) throws IOException {
    Path system = directory.resolve("system");
    script("system/proc/meminfo", "MemTotal:       " + ((long) memoryGiB << 20) + " kB\n");
    script("system/proc/self/cgroup", "0::/parent/own\n");
    script("system/sys/fs/cgroup/parent/own/memory.max", "max\n");
    script("system/sys/fs/cgroup/parent/memory.max", memoryMax + "\n");
    script("system/sys/fs/cgroup/parent/cpu.max", cpuMax + " 100000\n");
    String launcher = Files.readString(directory.resolve("barnabas"));
    script(
        "barnabas",
        launcher.replace("/proc/", system + "/proc/").replace("/sys/", system + "/sys/"));
  }

  @ParameterizedTest
  @CsvSource({
    // processors, GiB, memory.max, cpu.max, collector, direct MiB
    "2, 64, max, max, Serial, 512",
    "16, 3, max, max, Serial, 512",
    "4, 4, max, max, G1, 512",
    "16, 8, max, max, G1, 512",
    "4, 16, max, max, G1, 1024",
    "64, 512, max, max, G1, 4096",
    "64, 512, 34359738368, max, G1, 2048",
    "64, 512, 1073741824, max, Serial, 512",
    "64, 512, max, 200000, Serial, 512"
  })
  void theMachinesSizeChoosesCollectorAndDirectMemory(
      int processors,
      int memoryGiB,
      String memoryMax,
      String cpuMax,
      String collector,
      int directMiB)
      throws Exception {
    machine(memoryGiB, memoryMax, cpuMax);

    List<String> options = List.of(nodeOptions(processors, Map.of()).split(" ", -1));

    assertThat(options)
        .filteredOn(each -> each.endsWith("GC"))
        .containsExactly("-XX:+Use" + collector + "GC");
    assertThat(options)
        .filteredOn(each -> each.contains("Direct"))
        .last()
        .isEqualTo("-XX:MaxDirectMemorySize=" + directMiB + "m");
    assertThat(options.contains("-XX:MaxInlineLevel=6")).isEqualTo(collector.equals("Serial"));
  }

  @Test
  void theOperatorsCollectorIsTheOnlyOne() throws Exception {
    machine(64, "max", "max");

    assertThat(nodeOptions(32, Map.of("BARNABAS_JVM_OPTIONS", "-XX:+UseZGC")))
        .containsOnlyOnce("GC")
        .contains("-Djdk.readPollers=4");
    assertThat(nodeOptions(32, Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseSerialGC")))
        .doesNotContain("G1GC");
  }

  @Test
  void otherOptionsAreNoCollectorAndTheOperatorsPauseGoalStays() throws Exception {
    machine(64, "max", "max");
    String given = "-XX:+UseContainerSupport -XX:+DisableExplicitGC -XX:MaxGCPauseMillis=200";

    assertThat(nodeOptions(32, Map.of("JAVA_TOOL_OPTIONS", given)))
        .contains("-XX:+UseG1GC")
        .doesNotContain("MaxGCPauseMillis");
  }

  @Test
  void aBlockedTaskDoesNotFillTheCommonPoolOfANode() throws Exception {
    machine(4, "max", "max");

    assertThat(nodeOptions(2, Map.of())).contains("ForkJoinPool.common.parallelism=64");
  }

  @Test
  void aNodeDoesNotCollectItsHeapForLoadedClasses() throws Exception {
    machine(4, "max", "max");

    assertThat(nodeOptions(2, Map.of())).contains("-XX:MetaspaceSize=128m");
    assertThat(nodeOptions(2, Map.of("JAVA_TOOL_OPTIONS", "-XX:MetaspaceSize=64m")))
        .doesNotContain("MetaspaceSize");
  }

  @Test
  void aBuildThatFailsSaysWhy() throws Exception {
    Files.writeString(directory.resolve("broken"), "");
    Result result = run(Map.of(), "start");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.errors())
        .endsWith("  3/3: log\n[ERROR] A class is wrong\nBarnabas could not be built.\n");
  }

  /** Makes the next preparation wait until {@link #letGoOn}. */
  private void holdPreparation() throws Exception {
    Files.writeString(directory.resolve("works"), "");
    execute("mkfifo", directory + "/prepares", directory + "/goes-on");
  }

  private void awaitHeldPreparation() throws IOException {
    assertThat(Files.readString(directory.resolve("prepares"))).isEqualTo("held\n");
    Files.delete(directory.resolve("prepares"));
  }

  private void letGoOn() throws Exception {
    Files.writeString(directory.resolve("goes-on"), "", StandardOpenOption.WRITE);
    awaitPreparation();
  }

  private List<String> rehearsed() throws Exception {
    awaitPreparation();
    return Files.readAllLines(directory.resolve("rehearsed"));
  }

  @ParameterizedTest
  @CsvSource({"true,start", "true,topics", "false,start", "false,--version"})
  void noCommandWaitsForTheCacheOrMakesItASecondTime(boolean isClone, String command)
      throws Exception {
    if (!isClone) {
      Files.delete(directory.resolve("pom.xml"));
    }
    holdPreparation();
    Process first = launcher(Map.of(), command).start();
    awaitHeldPreparation();
    try {
      assertThat(first.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(first.getErrorStream()).asString(StandardCharsets.UTF_8).doesNotContain("AOT");
      assertThat(first.getInputStream()).asString(StandardCharsets.UTF_8).startsWith(" " + command);
      assertThat(run(Map.of(), command).output()).startsWith(" " + command);
    } finally {
      letGoOn();
    }
    assertThat(run(Map.of(), command).output()).startsWith("cached");
    assertThat(rehearsed()).containsExactlyInAnyOrder("node", "commands");
  }

  /**
   * An image or a volume takes a cache to other processors, on which the machine code of this one
   * may be illegal.
   */
  @Test
  void noJvmStoresMachineCodeInACacheOrLoadsItFromOne() throws Exception {
    Files.writeString(directory.resolve("works"), "");
    Map<String, String> waiting = Map.of("BARNABAS_CACHE_WAIT", "true");
    assertThat(run(waiting, "start").output()).startsWith("cached");
    assertThat(run(waiting, "dev", "--nodes", "3").output()).startsWith("cached");

    assertThat(rehearsed()).containsExactly("node", "commands", "several");
    assertThat(Files.readAllLines(directory.resolve("jvms")))
        .filteredOn(options -> options.contains("-XX:AOTCache"))
        .isNotEmpty()
        .allSatisfy(options ->
            assertThat(options)
                .containsSubsequence("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching")
                .contains("-XX:-AOTStubCaching"));
  }

  /** Ctrl-C and {@code timeout} signal the command's whole process group. */
  @Test
  void thePreparationOutlivesTheCommandAndItsDirectory() throws Exception {
    holdPreparation();
    Path working = Files.createDirectory(directory.resolve("working"));
    ProcessBuilder builder = launcher(Map.of(), "consume").directory(working.toFile());
    builder.command().addFirst("setsid");
    Process command = builder.start();
    awaitHeldPreparation();
    execute("bash", "-c", "kill -TERM -- -" + command.pid());
    command.waitFor();
    Files.delete(working);
    letGoOn();
    assertThat(run(Map.of(), "topics").output()).startsWith("cached");
    assertThat(rehearsed()).containsExactly("commands", "node");
  }

  @Test
  void theDirectoryOfAKilledTrainingIsDeletedEvenIfTheCacheExists() throws Exception {
    Files.writeString(directory.resolve("works"), "");
    assertThat(run(Map.of("BARNABAS_CACHE_WAIT", "true"), "topics").output()).startsWith("cached");
    Path unfinished = Files.createDirectory(caches().resolve("preparing-1"));

    assertThat(run(Map.of(), "topics").output()).startsWith("cached");

    assertThat(rehearsed()).containsExactly("commands", "node");
    assertThat(unfinished).doesNotExist();
  }

  @Test
  void aCommandWhoseCacheExistsStartsOnlyOneJvm() throws Exception {
    Files.writeString(directory.resolve("works"), "");
    Map<String, String> waiting = Map.of("BARNABAS_CACHE_WAIT", "true");
    assertThat(run(waiting, "start").exitCode()).isZero();
    Files.delete(directory.resolve("jvms"));

    assertThat(run(Map.of(), "start").output()).startsWith("cached");
    assertThat(run(waiting, "topics").output()).startsWith("cached");

    awaitPreparation();
    assertThat(Files.readAllLines(directory.resolve("jvms"))).hasSize(2);
  }

  @Test
  void aCommandRunsEvenIfItsCacheCannotBeMade() throws Exception {
    assertThat(run(Map.of("BARNABAS_CACHE_WAIT", "true"), "topics").output()).startsWith(" topics");
    assertThat(caches().resolve("commands.log")).exists();
  }

  @ParameterizedTest
  @CsvSource({
    "controller.quorum.voters=1@h:1, several",
    "controller.quorum.bootstrap.servers = h:1, several",
    "'controller.quorum.bootstrap.servers=localhost:1,localhost:2', several",
    "controller.quorum.bootstrap.servers=localhost:9093, node",
  })
  void aClustersNodeHasACacheOfItsOwn(String line, String kind) throws Exception {
    Path file = Files.writeString(directory.resolve("settings"), "node.id=1\r\n" + line + "\r\n");
    assertThat(run(Map.of(), "start", file.toString()).exitCode()).isZero();
    assertThat(rehearsed()).startsWith(kind);
  }

  private static void execute(String... command) throws Exception {
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
  }

  @Test
  void textBeyondAsciiIsReadWithoutALocale() throws Exception {
    assertThat(run(Map.of("LC_ALL", "C"), "produce").output()).isEqualTo(" produce in C.UTF-8\n");
    assertThat(run(Map.of("LC_ALL", "C.UTF-8"), "produce").output())
        .isEqualTo(" produce in C.UTF-8\n");
  }
}
