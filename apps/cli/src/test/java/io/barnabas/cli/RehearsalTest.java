package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The AOT cache has the classes that the rehearsal loads. */
@Tag("soak")
class RehearsalTest {
  private final Path directory;

  RehearsalTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void aClustersRehearsalLoadsWhatAFailoverNeeds() throws Exception {
    assertThat(rehearse("several", "data")).as("%s", output()).isZero();

    assertThat(output()).contains("Node 0 may be", "Node 1 may be", "Node 2 may be");
    assertThat(Files.readAllLines(directory.resolve("classes")))
        .map(line -> line.split(" ", 2)[0])
        .contains(
            // Ratis describes the last reply to a former leader, even if it logs nothing.
            "org.apache.ratis.thirdparty.com.google.protobuf.TextFormat",
            "io.barnabas.coordinator.FieldReader",
            "io.barnabas.groups.consumer.ConsumerMember",
            "io.barnabas.groups.state.ClassicGroup",
            "io.barnabas.groups.state.CommittedOffset");
  }

  @Test
  void aRehearsalGivesUpAtItsLimit() throws Exception {
    assertThat(rehearse("node", "data", "--load-seconds=600", "--limit-seconds=1")).isOne();

    assertThat(output()).contains("The rehearsal has not ended within 1 s.");
  }

  private String output() throws Exception {
    return Files.readString(directory.resolve("output"));
  }

  /** Returns the exit code. */
  private int rehearse(String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                // The machine of a small container.
                "-XX:ActiveProcessorCount=1",
                "-Xmx128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load:file=classes:none:filecount=0",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "rehearse"));
    command.addAll(List.of(arguments));
    Process rehearsal =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
    try {
      return rehearsal.waitFor();
    } finally {
      rehearsal.descendants().forEach(ProcessHandle::destroyForcibly);
      rehearsal.destroyForcibly();
    }
  }
}
