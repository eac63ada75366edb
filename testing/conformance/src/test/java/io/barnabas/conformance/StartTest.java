package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.fixtures.FreePorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starting and stopping a node at the prompt. */
class StartTest {
  private static final Path SETTINGS =
      Path.of("../../broker/server/src/test/resources/io/barnabas/server/settings");

  private static final String TWO_FREE_PORTS = "INTERNAL://127.0.0.1:0,EXTERNAL://127.0.0.1:0";

  @TempDir Path directory = Path.of("target");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "node.id=x                | node.id",
        "listeners=SSL://h:1      | set ssl.keystore.location.",
        "advertised.listeners=X:1 | NAME://host:port",
      })
  void aWrongSettingIsASentence(String setting, String says) throws Exception {
    refused(says, "-o", setting);
  }

  @Test
  void aMissingFileIsASentence() throws Exception {
    Path file = directory.resolve("nowhere.properties");
    refused("There is no file " + file + ".", "--config", file.toString());
  }

  @Test
  void aMissingKeyStoreIsASentence() throws Exception {
    refused(
        "stores of the listener SSL cannot be used",
        "-o",
        "listeners=SSL://127.0.0.1:0",
        "-o",
        "ssl.keystore.location=" + directory.resolve("nowhere.jks"));
  }

  @Test
  void aTakenPortIsASentence() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      refused(
          Integer.toString(taken.getLocalPort()),
          "-o",
          "listeners=PLAINTEXT://127.0.0.1:" + taken.getLocalPort());
    }
  }

  /** With the file that Apache Kafka comes with, but for the port. */
  @Test
  void aNodeSaysWhenItIsReadyAndStopsWhenItIsTold() throws Exception {
    Path own = Files.createDirectory(directory.resolve("own"));
    List<String> start =
        start(
            "--config",
            SETTINGS.resolve("shipped.properties").toAbsolutePath().toString(),
            "-o",
            "node.id=5",
            "-o",
            "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:9093");
    Process node = CommandLine.begin(own, start);
    try {
      assertThat(firstLine(node, own))
          .matches(
              "ready node\\.id=5 listeners=PLAINTEXT://127\\.0\\.0\\.1:[1-9][0-9]*"
                  + " cluster\\.id=[A-Za-z0-9_-]{22} in [0-9]+ ms\n");
      assertThat(own.resolve("err")).content().contains("data is new\n");
      assertThat(Files.readAllLines(own.resolve("err")))
          .filteredOn(line -> line.contains("change nothing here"))
          .singleElement(as(InstanceOfAssertFactories.STRING))
          .contains("num.io.threads", "socket.send.buffer.bytes");
      refused("in use by another process.", "-o", "listeners=PLAINTEXT://127.0.0.1:0");
      node.destroy();
      assertThat(node.waitFor(180, TimeUnit.SECONDS)).isTrue();
      assertThat(node.exitValue()).isZero();
    } finally {
      node.destroyForcibly();
    }
    refused("of cluster", "-o", "node.id=5", "-o", "cluster.id=AAAAAAAAAAAAAAAAAAAAAA");
    refused("node 5", "-o", "node.id=6");
  }

  /** Other lines than those that people rely on are no reason to refuse it. */
  @Test
  void aFileThatGrewForYearsStartsOnceWhatIsNotHereIsTakenOut() throws Exception {
    Path file = directory.resolve("server.properties");
    List<String> lines = new ArrayList<>(Files.readAllLines(SETTINGS.resolve("grown.properties")));
    Files.write(file, lines);
    CommandLine.Result refused = run(start("--config", file.toString()));
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.errors().lines())
        .singleElement(as(InstanceOfAssertFactories.STRING))
        .startsWith(file + ":88: metric.reporters: Metrics reporters are not");
    CommandLine.Result checked = run(List.of("config", "check", file.toString()));
    assertThat(checked.exitCode()).isEqualTo(1);
    assertThat(checked.output()).endsWith("taken out: 88.\n");

    lines.subList(91, 97).clear();
    lines.remove(87);
    Files.write(file, lines);
    assertThat(run(List.of("config", "check", file.toString())).exitCode()).isZero();
    List<String> start = start("--config", file.toString(), "-o", "listeners=" + TWO_FREE_PORTS);
    Process node = CommandLine.begin(directory, start);
    try {
      assertThat(firstLine(node, directory)).startsWith("ready node.id=3 ");
    } finally {
      node.destroy();
      assertThat(node.waitFor(180, TimeUnit.SECONDS)).isTrue();
    }
  }

  /** What a node prints when it is ready; nothing if it ends before that. */
  private static String firstLine(Process node, Path output) throws Exception {
    Await.until(
        "it is ready, or has ended",
        180_000,
        () -> Files.readString(output.resolve("out")).contains("\n") || !node.isAlive());
    return Files.readString(output.resolve("out"));
  }

  private CommandLine.Result run(List<String> arguments) throws Exception {
    return CommandLine.runProcess(directory, new byte[0], arguments);
  }

  @Test
  void aNodeThatWaitsForTheOthersOfANewClusterSaysSo() throws Exception {
    Path own = Files.createDirectory(directory.resolve("own"));
    List<Integer> ports = FreePorts.several(3);
    String voters = "1@127.0.0.1:%s,2@127.0.0.1:%s".formatted(ports.get(1), ports.get(2));
    Process node =
        CommandLine.begin(
            own,
            start(
                "-o",
                "listeners=PLAINTEXT://127.0.0.1:%s,CONTROLLER://127.0.0.1:%s"
                    .formatted(ports.get(0), ports.get(1)),
                "-o",
                "controller.quorum.voters=" + voters));
    try {
      List<String> status =
          List.of("cluster", "status", "--bootstrap", "127.0.0.1:" + ports.get(0), "--json");
      Await.until("it answers", 180_000, () -> run(status).exitCode() == 3);
      assertThat(run(status.subList(0, 4)).output())
          .startsWith("Node 1 belongs to no cluster yet: ")
          .contains("It cannot reach the controllers 2@127.0.0.1:" + ports.get(2) + ".")
          .contains("To do: Start node 2, with the same controller.quorum.voters");
    } finally {
      node.destroyForcibly();
    }
  }

  /** One line on standard error, nothing else, and exit code 1. */
  private void refused(String says, String... arguments) throws Exception {
    CommandLine.Result result = run(start(arguments));
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.output()).isEmpty();
    assertThat(result.errors()).contains(says).doesNotContain("Exception", "\tat ");
    assertThat(result.errors().lines()).hasSize(1);
  }

  private List<String> start(String... arguments) {
    List<String> all = new ArrayList<>(List.of("start"));
    all.addAll(List.of("-o", "log.dirs=" + directory.resolve("data")));
    // Other tests' nodes have the usual port.
    all.addAll(List.of("-o", "http.listener="));
    all.addAll(List.of(arguments));
    return all;
  }
}
