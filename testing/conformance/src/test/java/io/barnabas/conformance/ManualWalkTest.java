package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.TakeoverCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the manual's commands as they are printed, against real nodes. Each script has namespaces of
 * its own, so the pages' ports are free, no other machine is in reach, and no process stays behind.
 */
@Tag("soak")
class ManualWalkTest {
  private static final int LIMIT_SECONDS = 540;
  private static final String UNSHARE =
      "unshare --map-root-user --net --mount --pid --fork --kill-child --mount-proc bash";

  @ParameterizedTest
  @MethodSource("io.barnabas.conformance.ManualScript#walks")
  void theCommandsDoWhatThePagesSay(String walk) throws Exception {
    Path subjects = Files.createDirectories(Path.of("target/subjects").toAbsolutePath());
    Path directory = Files.createTempDirectory(subjects, "manual-" + walk);
    writePrograms(directory);
    Path script =
        Files.writeString(
            directory.resolve(walk),
            Files.readString(ManualScript.DIRECTORY.resolve("prelude.sh"))
                + ManualScript.read(walk, ManualPage.all()).text()
                + "echo The script has ended.\n");
    List<String> command = new ArrayList<>(List.of(UNSHARE.split(" ", -1)));
    command.add(script.toString());
    Path transcript = directory.resolve("transcript");

    String output = JavaProcess.run(command, LIMIT_SECONDS, transcript.toFile()).output();

    assertThat(output.lines().filter(it -> it.contains("CHECK FAILED")))
        .as("%s", transcript)
        .isEmpty();
    assertThat(output).endsWith("The script has ended.\n");
  }

  private static void writePrograms(Path directory) throws IOException {
    ClassPaths paths = ClassPaths.ofBuild();
    // The cache is named relative to this directory, and the scripts run in another.
    List<String> options =
        StartCache.options(paths.barnabas(), "-XX:-UsePerfData").stream()
            .map(it -> it.replace("Cache=target", "Cache=" + Path.of("target").toAbsolutePath()))
            .toList();
    List<String> barnabas =
        JavaProcess.command(
            options, paths.barnabasForTakeover(), "io.barnabas.cli.Main", List.of());
    writeProgram(directory.resolve("barnabas"), barnabas);
    String tools = "org.apache.kafka.tools.";
    writeKafkas(directory, "topics", paths.kafka(), tools + "TopicCommand");
    writeKafkas(directory, "console-consumer", paths.kafka(), tools + "consumer.ConsoleConsumer");
    writeKafkas(directory, "storage", paths.kafka(), "kafka.tools.StorageTool");
    writeKafkas(directory, "server-start", paths.kafka(), "kafka.Kafka");
  }

  private static void writeKafkas(Path directory, String name, String classPath, String mainClass)
      throws IOException {
    writeProgram(
        directory.resolve("kafka-%s.sh".formatted(name)),
        JavaProcess.command(TakeoverCluster.SMALL_JVM, classPath, mainClass, List.of()));
  }

  private static void writeProgram(Path file, List<String> command) throws IOException {
    Files.writeString(
        file,
        "#!/bin/sh\nexec %s $BARNABAS_JVM_OPTIONS %s \"$@\"\n"
            .formatted(
                ManualScript.words(command.subList(0, 1)),
                ManualScript.words(command.subList(1, command.size()))));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
