package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster to try things, as {@code barnabas dev} runs it. */
class DevTest {
  private static final Pattern PLACE = Pattern.compile("Starting 1 node in (.+)\n");
  private static final Pattern CONSOLE = Pattern.compile("The console is at (.+)\n");

  @TempDir Path directory = Path.of("target");

  @Test
  void theConsoleInjectsFaultsAndNothingIsLeftOfAClusterThatIsToldToStop() throws Exception {
    Process cluster = CommandLine.begin(directory, List.of("dev", "--nodes", "1"));
    try {
      Path output = directory.resolve("out");
      Await.until(
          "it is ready, or has ended",
          180_000,
          () -> Files.readString(output).contains("All nodes are ready") || !cluster.isAlive());
      Matcher place = PLACE.matcher(Files.readString(output));
      assertThat(place.find()).isTrue();
      assertThat(Path.of(place.group(1))).isDirectory();
      survivesItsNode(output);
      cluster.destroy();
      assertThat(cluster.waitFor(180, TimeUnit.SECONDS)).isTrue();
      assertThat(cluster.exitValue()).isZero();
      assertThat(output).content().contains("Node 1 was killed by signal 9", "Node 1 has stopped");
      assertThat(Path.of(place.group(1))).doesNotExist();
    } finally {
      cluster.destroyForcibly();
    }
  }

  @Test
  void withJsonTheOnlyOutputIsOneLineAndTheEndOfInputStopsTheCluster() throws Exception {
    Process cluster =
        CommandLine.begin(
            directory,
            List.of(
                "dev",
                "--nodes",
                "1",
                "--json",
                "--port",
                "0",
                "--stop-on-eof",
                "--schema-registry"));
    Path output = directory.resolve("out");
    try {
      Await.until(
          "it is ready, or has ended",
          180_000,
          () -> Files.readString(output).endsWith("\n") || !cluster.isAlive());
      List<ProcessHandle> nodes = cluster.children().toList();
      cluster.getOutputStream().close();
      assertThat(cluster.waitFor(180, TimeUnit.SECONDS)).isTrue();
      assertThat(nodes).hasSize(1).noneMatch(ProcessHandle::isAlive);
    } finally {
      cluster.destroy();
    }
    assertThat(cluster.exitValue()).isZero();
    Matcher place = PLACE.matcher(Files.readString(directory.resolve("err")));
    assertThat(place.find()).isTrue();
    assertThat(Path.of(place.group(1))).doesNotExist();
    assertThat(output)
        .content()
        .hasLineCount(1)
        .doesNotContain(":9092")
        .startsWith("{\"bootstrapServers\":\"127.0.0.1:")
        .contains(
            "\"console\":\"http://",
            "\"schemaRegistry\":\"http://127.0.0.1:",
            "\"nodes\":[{\"id\":1,");
  }

  /** Leaves the node paused. */
  private static void survivesItsNode(Path output) throws Exception {
    Matcher url = CONSOLE.matcher(Files.readString(output));
    assertThat(url.find()).isTrue();
    ConsoleClient console = ConsoleClient.of(url.group(1));
    assertThat(console.get("/session").ok()).contains("\"dev\":true");
    console.post("/topics", "{'topic':'t'}").ok();
    assertThat(console.with("X-Forwarded-For", "10.0.0.1").post("/dev/nodes/1/kill", "").status())
        .isEqualTo(403);
    assertThat(console.post("/dev/nodes/2/kill", "").status()).isEqualTo(404);

    assertThat(console.post("/dev/nodes/1/kill", "").ok()).contains("stopped");
    assertThat(console.get("/topics/t/settings").body()).contains("No node is running.");
    assertThat(console.post("/dev/nodes/1/pause", "").status()).isEqualTo(422);
    console.post("/dev/nodes/1/restart", "").ok();
    Await.until("it runs again", 180_000, () -> console.get("/dev/nodes").ok().contains("running"));
    assertThat(console.post("/dev/nodes/1/pause", "").ok()).contains("paused");
    assertThat(console.post("/dev/nodes/1/resume", "").ok()).contains("running");
    console.get("/topics/t/settings").ok();
    console.post("/dev/nodes/1/pause", "").ok();
  }
}
