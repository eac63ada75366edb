package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.cli.options.PropertiesFile;
import io.barnabas.console.ConsoleSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the image's scripts fit a node into its container, in a folder instead of {@code /}. */
@Tag("slow")
class ImageLimitsTest {
  private static final String VERSION_2 = "sys/fs/cgroup/memory.max";

  @TempDir private Path root = Path.of("none");

  @BeforeEach
  void installed() throws IOException {
    try (Stream<Path> scripts = Files.list(Path.of("../../packaging/image/docker"))) {
      for (Path script : scripts.toList()) {
        write("etc/kafka/docker/" + script.getFileName(), Files.readString(script));
      }
    }
    write("opt/barnabas/barnabas", "#!/bin/sh\necho $BARNABAS_JVM_OPTIONS\n");
    write("proc/self/cgroup", "0::/pod/own\n");
    // There is no /opt/kafka/config, as good as a read-only one.
    Files.createDirectories(root.resolve("tmp"));
  }

  private void write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
  }

  /** The JVM options that the launcher gets. */
  private String run(String... variables) throws Exception {
    // Java closes the output when the process ends, and the script's filter may write after that.
    ProcessBuilder script =
        new ProcessBuilder("bash", "-o", "pipefail", "-c", "\"$0\" \"$@\" | cat");
    script.command().add(root.resolve("etc/kafka/docker/run").toString());
    script.command().addAll(List.of(variables));
    script.environment().keySet().retainAll(List.of("PATH"));
    Process process = script.redirectErrorStream(true).start();
    String output = process.inputReader().readAllAsString().strip();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private Map<String, String> settings() throws Exception {
    Map<String, String> settings = new HashMap<>();
    PropertiesFile.read(root.resolve("tmp/server.properties"))
        .forEach((name, value) -> settings.put(String.valueOf(name), String.valueOf(value)));
    ConsoleSettings.CATALOG.parse(settings);
    return settings;
  }

  @Test
  void theFileAndTheListOfTopicsBecomeOptionsAndDelayTheHealthCheck() throws Exception {
    write("opt/barnabas/barnabas", "#!/bin/sh\nshift 2\nprintf '[%s]' \"$@\"\n");
    assertThat(run("BARNABAS_APPLY=/my files/a.yaml", "KAFKA_CREATE_TOPICS=a:1:1, b:2:1"))
        .isEqualTo("[--apply][/my files/a.yaml][--create-topics][a:1:1, b:2:1]");
    assertThat(run("KAFKA_CREATE_TOPICS=a:1:1*b:2:1;c", "KAFKA_CREATE_TOPICS_SEPARATOR=;*"))
        .isEqualTo("[--create-topics][a:1:1\nb:2:1\nc]");
    assertThat(run("KAFKA_CREATE_TOPICS=one:1:1\nb", "KAFKA_CREATE_TOPICS_SEPARATOR=$'\\n'"))
        .isEqualTo("[--create-topics][one:1:1\nb]");
    assertThat(settings().keySet()).noneMatch(name -> name.startsWith("create.topics"));

    Process health = new ProcessBuilder(root.resolve("etc/kafka/docker/health").toString()).start();
    assertThat(health.inputReader().readAllAsString()).contains("has not yet applied");
    assertThat(health.waitFor()).isOne();
    assertThat(run("KAFKA_CREATE_TOPICS=")).isEqualTo("[]");
    assertThat(root.resolve("tmp/server.properties.applies")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "sys/fs/cgroup/memory/memory.limit_in_bytes, 256, 128, 32, 32",
    "sys/fs/cgroup/memory.max, 512, 256, 48, 96",
    "sys/fs/cgroup/pod/memory.max, 1536, 512, 48, 352"
  })
  void aSmallLimitSizesHeapDirectMemoryAndBuffers(
      String file, long limitMiB, int heapMiB, int youngMiB, long directMiB) throws Exception {
    write("sys/fs/cgroup/pod/own/memory.max", "max\n");
    write(file, (limitMiB << 20) + "\n");
    assertThat(run())
        .isEqualTo(
            "-Xmx%sm -XX:NewSize=%sm -XX:MaxDirectMemorySize=%sm", heapMiB, youngMiB, directMiB);
    assertThat(settings())
        .containsEntry("queued.max.request.bytes", String.valueOf((directMiB << 20) / 2));
  }

  @ParameterizedTest
  @CsvSource({"max", "2147483648", "9223372036854771712"})
  void aLargeLimitLeavesTheDefaults(String limit) throws Exception {
    write(VERSION_2, limit + "\n");
    assertThat(run()).isEmpty();
    assertThat(settings()).doesNotContainKey("queued.max.request.bytes");
  }

  @Test
  void theOperatorsSizesComeFirst() throws Exception {
    write(VERSION_2, (256 << 20) + "\n");
    assertThat(run("KAFKA_HEAP_OPTS=-Xms150m", "KAFKA_SOCKET_REQUEST_MAX_BYTES=104857600"))
        .startsWith(
            "The container has 256 MiB of memory, but the node may need 348 MiB under load.")
        .endsWith("\n-XX:MaxDirectMemorySize=124m -Xms150m");
    assertThat(settings())
        .containsEntry("socket.request.max.bytes", "104857600")
        .containsEntry("queued.max.request.bytes", String.valueOf(108 << 20));
    assertThat(run("KAFKA_OPTS=-XX:MaxDirectMemorySize=64m")).containsOnlyOnce("Direct");
    assertThat(settings()).doesNotContainKey("queued.max.request.bytes");
  }

  @Test
  void theLongestRequestHoldsTheLongestBatch() throws Exception {
    write(VERSION_2, (512 << 20) + "\n");
    assertThat(run("KAFKA_MESSAGE_MAX_BYTES=" + (50 << 20)))
        .isEqualTo("-Xmx256m -XX:NewSize=48m -XX:MaxDirectMemorySize=123m");
    assertThat(settings()).containsEntry("socket.request.max.bytes", String.valueOf(51 << 20));
  }

  @Test
  void aLimitThatIsTooSmallIsNamed() throws Exception {
    write(VERSION_2, (200 << 20) + "\n");
    assertThat(run()).startsWith("The container has 200 MiB of memory");
  }

  @ParameterizedTest
  @CsvSource({"JMX_PORT", "KAFKA_JMX_PORT"})
  void aVariableOpensJmxUnlessKubernetesHasSetItForAService(String variable) throws Exception {
    assertThat(run(variable + "=5555", "KAFKA_JMX_HOSTNAME=h"))
        .contains("jmxremote.port=5555", "jmxremote.rmi.port=5555", "rmi.server.hostname=h")
        .contains("jmxremote.authenticate=false");
    assertThat(run(variable + "=5555", "KAFKA_JMX_HOSTNAME=h", "KAFKA_JMX_OPTS=-Down"))
        .doesNotContain("=false");
    assertThat(run(variable + "=tcp://127.0.0.1:5555")).isEmpty();
  }

  @Test
  void theOperatorsJmxOptionsOverrideThoseForJmxPort() throws Exception {
    assertThat(run("JMX_PORT=5555", "KAFKA_JMX_OPTS=-Djava.rmi.server.hostname=own"))
        .contains("jmxremote.port=5555")
        .endsWith(" -Djava.rmi.server.hostname=own");
  }

  @Test
  void theLevelsOfLoggersApplyOrAreReportedAsIgnored() throws Exception {
    String levels = "kafka.authorizer.logger=DEBUG, kafka.controller=INFO,,io.barnabas.log=WARN";

    assertThat(run("KAFKA_LOG4J_LOGGERS=" + levels))
        .startsWith("These entries of KAFKA_LOG4J_LOGGERS are ignored: kafka.controller=INFO. ")
        .endsWith(
            "\n-Dorg.slf4j.simpleLogger.log.io.barnabas.server.AclAdmission=DEBUG"
                + " -Dorg.slf4j.simpleLogger.log.io.barnabas.log=WARN");
  }

  @Test
  void aTakeOverNeedsData() throws Exception {
    String[] variables = {"BARNABAS_TAKE_OVER=true", "KAFKA_LOG_DIRS=/none," + root + "/my data"};
    assertThatThrownBy(() -> run(variables)).hasMessageContaining("There is no data to take over");
    write("my data/meta.properties", "");
    write("opt/barnabas/barnabas", "#!/bin/sh\necho $*\n");
    assertThat(run(variables)).isEqualTo("start --take-over %s/tmp/server.properties", root);
  }

  @Test
  void theLabelHasTheVersion() throws IOException {
    String version =
        Files.readString(Path.of("../../pom.xml")).replaceFirst("(?s).*?<version>(.*?)<.*", "$1");
    assertThat(Files.readString(Path.of("../../Dockerfile")))
        .contains("image.version=\"" + version + "\"");
  }
}
