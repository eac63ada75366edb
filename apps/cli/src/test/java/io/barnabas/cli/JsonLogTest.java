package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.json.Json;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** With logging.format=json, each line of a node's process is one JSON object. */
@Tag("slow")
@Timeout(120)
class JsonLogTest {
  private static final String FORGED = "ü\"}\n{\"level\":\"ERROR\u001b[2K\\";
  private static final String ESCAPED = "ü\"}\\n{\"level\":\"ERROR\\u001b[2K\\";

  @TempDir private Path directory = Path.of("target");

  record Line(
      String timestamp,
      String level,
      String logger,
      String thread,
      String message,
      Optional<String> exception) {}

  /** A process that writes in all the ways in which libraries do. */
  static final class Libraries {
    private Libraries() {}

    public static void main(String[] arguments) throws InterruptedException {
      Logging.configure("start");
      Logging.useJson(RealWorld.create().clock());
      LoggerFactory.getLogger("org.apache.ratis.Log").error("{}", FORGED, new IOException(FORGED));
      Logger.getLogger("grpc").log(Level.WARNING, "Lost {0}", FORGED);
      System.err.println("printed ü");
      Runnable failing =
          () -> {
            throw new IllegalStateException("uncaught");
          };
      Thread.ofPlatform().name("library").start(failing).join();
    }
  }

  /** Runs a process without input, and returns both its outputs. */
  private List<Line> run(int exitCode, Class<?> main, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1",
                "-Dstderr.encoding=US-ASCII",
                "-Dbarnabas.stops.with.input=true",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    Process process = builder.start();
    try (var output = process.inputReader(UTF_8)) {
      List<Line> lines = new ArrayList<>();
      for (String text = output.readLine(); text != null; text = output.readLine()) {
        assertThat(text).startsWith("{");
        lines.add(Json.read(text.getBytes(UTF_8), Line.class));
        if (text.contains("ready node.id=")) {
          process.getOutputStream().close();
        }
      }
      assertThat(process.waitFor()).isEqualTo(exitCode);
      return lines;
    } finally {
      process.destroyForcibly();
    }
  }

  private List<Line> start(int exitCode, String more) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("node.properties"),
            """
            logging.format=json
            listeners=PLAINTEXT://127.0.0.1:0
            http.listener=
            log.dirs=%s
            %s
            """
                .formatted(directory.resolve("data"), more));
    return run(exitCode, Main.class, "start", file.toString());
  }

  @Test
  void aNodeWritesOnlyObjectsFromItsFirstWarningOn() throws Exception {
    assertThat(start(0, "no.such.setting=1"))
        .allMatch(line -> Instant.parse(line.timestamp()).isAfter(Instant.EPOCH))
        .anyMatch(line -> line.level().equals("WARN") && line.message().contains("no.such.setting"))
        .anyMatch(line -> line.message().startsWith("ready node.id=1 "));
  }

  @Test
  void aRefusedStartSaysWhyInAnObject() throws Exception {
    assertThat(start(1, "num.partitions=many"))
        .anyMatch(
            line -> line.level().equals("ERROR") && line.message().contains("num.partitions"));
  }

  @Test
  void librariesStackTracesAndTextsOfUsersStayInTheirObjects() throws Exception {
    assertThat(run(0, Libraries.class))
        .satisfiesExactly(
            line -> {
              assertThat(line.logger()).isEqualTo("org.apache.ratis.Log");
              assertThat(line.message()).isEqualTo(ESCAPED);
              assertThat(line.exception().orElseThrow())
                  .startsWith("java.io.IOException: " + ESCAPED + "\n\tat ");
            },
            line ->
                assertThat(line.level() + " " + line.message()).isEqualTo("WARN Lost " + ESCAPED),
            line -> assertThat(line.message()).isEqualTo("printed ü"),
            line -> {
              assertThat(line.thread()).isEqualTo("library");
              assertThat(line.exception().orElseThrow()).contains("uncaught");
            });
  }
}
