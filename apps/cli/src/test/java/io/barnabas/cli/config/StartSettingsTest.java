package io.barnabas.cli.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import io.barnabas.settings.NodeSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class StartSettingsTest {
  private static final String[] SECRETS = {"TWFkZSB1cCBmb3IgYSB0ZXN0", "bm90IGEga2V5", "qrst"};
  private static final String PASTED_KEY =
      """
      ssl.keystore.key=-----BEGIN PRIVATE KEY-----
      TWFkZSB1cCBmb3IgYSB0ZXN0
      bm90IGEga2V5+/a
      qrst==
      -----END PRIVATE KEY-----
      """;

  @TempDir Path directory = Path.of("target");

  private StartSettings settings(String text, Map<String, String> prompt) throws IOException {
    return StartSettings.of(
        Optional.of(Files.writeString(directory.resolve("node.properties"), text)), prompt);
  }

  @Test
  void everyWrongLineIsNamedAtOnce() throws IOException {
    String file = directory.resolve("node.properties").toString();
    StartSettings settings =
        settings("metric.reporters=a.B\nnode.id=x\nnod.id=3\n", Map.of("log.retention.ms", "0"));
    assertThatThrownBy(settings::read)
        .isInstanceOf(AdminException.class)
        .message()
        .satisfies(message ->
            assertThat(message.lines())
                .satisfiesExactly(
                    line -> assertThat(line).startsWith("Invalid value 0 for the setting log."),
                    line ->
                        assertThat(line)
                            .startsWith(file + ":1: metric.reporters: Metrics reporters"),
                    line -> assertThat(line).startsWith(file + ":2: Invalid value x for the"),
                    line -> assertThat(line).contains("config check " + file)));
  }

  @Test
  void unknownNamesGetOneWarning() throws IOException {
    StartSettings settings = settings("node.id=3\nnod.id=4\nkraft.mode=true\n", Map.of());
    NodeSettings read = settings.read();
    assertThat(read.nodeId()).isEqualTo(3);
    assertThat(settings.warning(read).orElseThrow())
        .hasLineCount(1)
        .contains(":2: There is no setting named nod.id (node.id?).", ":3: ", "kraft.mode");
  }

  @Test
  void aKeyThatWasPastedWithoutBackslashesIsNotPrinted() throws IOException {
    StartSettings settings = settings(PASTED_KEY, Map.of());
    assertThat(settings.warning(settings.read()).orElseThrow())
        .contains("These lines are not settings: 2, 3, 4, 5.")
        .doesNotContain(SECRETS);
    assertThatThrownBy(settings(PASTED_KEY + "node.id=x", Map.of())::read)
        .message()
        .doesNotContain(SECRETS);
  }

  @Test
  void theCheckFailsForUnknownNamesAndPrintsNoKey() throws IOException {
    Path file = Files.writeString(directory.resolve("key"), PASTED_KEY + "nod.id=4\nqrst\n");
    assertThat(check(file.toString()))
        .contains("(node.id?)", "Correct or remove them: 2, 3, 5, 6, 7.")
        .doesNotContain(SECRETS);
    assertThat(check(file.toString(), "--json"))
        .contains("\"starts\":false", "\"name\":\"nod.id\",\"use\":\"wrong\"")
        .doesNotContain(SECRETS);
  }

  private static String check(String... arguments) {
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      assertThat(new CommandLine(new ConfigCheck()).execute(arguments)).isEqualTo(1);
    } finally {
      System.setOut(before);
    }
    return printed.toString(StandardCharsets.UTF_8);
  }

  /** The prompt goes before the file, and a person may put blanks around the name. */
  @Test
  void oneWarningNamesAllThatChangesNothing() throws IOException {
    StartSettings settings =
        settings(
            "num.io.threads=8\nzookeeper.connect=zk:1\nbroker.id=3\nlog.dirs=/a\n",
            Map.of(" log.dirs ", " /b "));
    NodeSettings read = settings.read();
    assertThat(read.logDirs()).containsExactly(Path.of("/b"));
    assertThat(settings.warning(read).orElseThrow())
        .startsWith("These settings change nothing here: num.io.threads, zookeeper.connect.")
        .contains("a cluster of its own", "broker.id: Barnabas applies it as node.id.")
        .endsWith("node.properties.");
    StartSettings plain = settings("node.id=3\n", Map.of());
    assertThat(plain.warning(plain.read())).isEmpty();
  }

  @Test
  void aFormerZooKeeperBrokerWithVotersIsNotCalledAClusterOfItsOwn() throws IOException {
    StartSettings settings =
        settings(
            "zookeeper.connect=zk:1\nnode.id=1\ncontroller.quorum.voters=1@127.0.0.1:9093\n",
            Map.of());
    assertThat(settings.warning(settings.read()).orElseThrow())
        .startsWith("These settings change nothing here: zookeeper.connect.")
        .doesNotContain("a cluster of its own");
  }
}
