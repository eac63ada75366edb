package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.barnabas.console.ConsoleSettings;
import io.barnabas.server.Node;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.Certificates;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options and files that users bring from Kafka's tools and from librdkafka. */
@Timeout(600)
@Tag("slow")
class ClientFileCommandsTest {
  @TempDir private static Path directory;
  private static Node node;
  private static String plain;
  private static String secured;

  /** The second listener wants a certificate and a password. */
  @BeforeAll
  static void start() throws Exception {
    Map<String, String> settings =
        new HashMap<>(new Certificates(directory).inPemFiles("node", "node"));
    settings.put("listeners", "PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0");
    settings.put("log.dirs", directory.resolve("data").toString());
    settings.put("listener.name.sasl_ssl.ssl.client.auth", "required");
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-256");
    settings.put("initial.scram.users", "ann=a\"b\\c");
    node = Node.start(RealWorld.create(), ConsoleSettings.CATALOG.parse(settings));
    assertThat(node.awaitReady()).isTrue();
    plain = "127.0.0.1:" + node.addresses().getFirst().getPort();
    secured = "127.0.0.1:" + node.addresses().getLast().getPort();
    String both = Files.readString(directory.resolve("node.pem"));
    int certificate = both.indexOf("-----BEGIN CERTIFICATE");
    Files.writeString(directory.resolve("own.key"), both.substring(0, certificate));
    Files.writeString(directory.resolve("own.crt"), both.substring(certificate));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /** Lines are separated by |, and DIR is the directory of the certificates. */
  private static Path file(String lines) throws Exception {
    return Files.writeString(
        directory.resolve("client.properties"),
        lines.replace('|', '\n').replace("DIR", directory.toString()));
  }

  private static Terminal at(String address, String lines) throws Exception {
    return new Terminal("-b %s --client-config %s".formatted(address, file(lines)));
  }

  @Test
  void theOptionsOfKafkasToolsAreTaken() throws Exception {
    Terminal terminal =
        new Terminal(
            "--bootstrap-server PLAINTEXT://%s --command-config %s".formatted(plain, file("")));
    terminal.output("topics create t");
    assertThat(terminal.output("consume t --from-beginning")).isEmpty();
    terminal.errors(2, "consume t --from-beginning --from end");
  }

  @Test
  void theAddressInTheFileCountsUnlessAnOptionNamesOne() throws Exception {
    assumeTrue(System.getenv("BARNABAS_BOOTSTRAP") == null, "the variable goes before the file");
    new Terminal("--client-config " + file("bootstrap.servers=" + plain)).output("topics list");
    at(plain, "bootstrap.servers=" + secured).output("topics list");
  }

  @Test
  void eitherTimeLimitMayBeSetAlone() throws Exception {
    at(plain, "request.timeout.ms=20000").output("topics list");
    assertThat(at(plain, "default.api.timeout.ms=4999").run("topics list").errors())
        .doesNotContain("request.timeout.ms");
  }

  @Test
  void aFileOfLibrdkafkaAuthenticatesWithItsCertificateAndItsPassword() throws Exception {
    Terminal.Result result =
        at(
                "sasl_ssl://" + secured,
                "security.protocol=sasl_ssl |sasl.mechanisms=scram-sha-256|sasl.username=ann"
                    + "|sasl.password=a\"b\\\\c|ssl.ca.location=DIR/own.crt"
                    + "|ssl.certificate.location=DIR/own.crt|ssl.key.location=DIR/own.key"
                    + "|ssl.endpoint.identification.algorithm=none|session.timeout.ms=45000")
            .run("users list");
    assertThat(result.errors()).isEmpty();
    assertThat(result.output()).contains("ann");
  }

  @ParameterizedTest
  @CsvSource({
    "security.protocl=SSL, Did you mean security.protocol?",
    "security.protocol=SSL|ssl.ca.locaton=DIR/own.crt, Did you mean ssl.ca.location?",
    "security.protocol=SSL|ssl.ca.location=DIR, ssl.ca.location must name a PEM file",
    "security.protocol=SSL|ssl.crl.location=x, cannot enforce ssl.crl.location",
    "security.protocol=SSL|ssl.key.location=DIR/own.key, needs both ssl.certificate.location",
    "security.protocol=SASL_SSL|sasl.mechanism=PLAIN|sasl.username=ann, needs sasl.password",
    "security.protocol=SASL_SSL|sasl.username=ann|sasl.password=x, sasl.mechanism=PLAIN"
  })
  void aFileIsRefusedIfItsProtectionWouldBeMissing(String lines, String sentence) throws Exception {
    assertThat(at(plain, lines).errors(1, "topics list")).contains(sentence);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '!',
      value = {
        "#|security.protocol=\"SASL_SSL\" ! :2: The setting security.protocol has quotation marks",
        "security.protocol=SSL # production ! :1: The setting security.protocol has a comment",
        "security.protocol=TLS ! :1: security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or",
        "security.protocol=SASL_SSL|sasl.mechanism=\"PLAIN\"|sasl.jaas.config=M required;"
            + " ! :2: The setting sasl.mechanism has quotation marks",
        "security.protocol=SSL|ssl.truststore.location=\"DIR/own.crt\""
            + " ! :2: The setting ssl.truststore.location has quotation marks",
        "security.protocol=SASL_SSL|sasl.mechanism=PLAIN|sasl.jaas.config=M required hunter2"
            + " ! :3: sasl.jaas.config must be like",
      })
  void aValueThatCannotWorkIsNamedWithItsLine(String lines, String sentence) throws Exception {
    assertThat(at(secured, lines).errors(1, "topics list"))
        .contains("client.properties" + sentence)
        .doesNotContain("hunter2");
  }

  @Test
  void settingsThatTheProtocolDoesNotUseMayHaveAnyValue() throws Exception {
    at(plain, "security.protocol=PLAINTEXT|sasl.mechanism=\"PLAIN\"|sasl.jaas.config=x")
        .output("topics list");
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, true", "UTF-16LE, true", "UTF-16BE, true", "ISO-8859-1, false"})
  void aPasswordFileMayHaveAnyUsualEncoding(String charset, boolean marked) throws Exception {
    String text = (marked ? "\uFEFF" : "") + "s3cr\u00e9t\r\nsecond line\r\n";
    Path password =
        Files.writeString(directory.resolve("password"), text, Charset.forName(charset));
    at(plain, "").output("users create %s --password-file %s".formatted(charset, password));

    at(secured, librdkafkaFile(charset, "s3cr\u00e9t")).output("topics list");
  }

  @Test
  void aPasswordInUtf16WithoutAMarkIsRefused() throws Exception {
    Path password = Files.writeString(directory.resolve("password"), "s3cret", UTF_16LE);

    assertThat(at(plain, "").errors(1, "users create bob --password-file " + password))
        .contains("Save it as UTF-8");
  }

  @Test
  void aBlankBehindAPasswordGetsAWarning() throws Exception {
    Path password = Files.writeString(directory.resolve("password"), "s3cret \n");

    assertThat(at(plain, "").errors(0, "users create eve --password-file " + password))
        .contains("ends with a blank");
  }

  @Test
  void storesInPemNeedNoType() throws Exception {
    at(
            secured,
            "security.protocol=SASL_SSL|sasl.mechanism=SCRAM-SHA-256|sasl.username=ann"
                + "|sasl.password=a\"b\\\\c|ssl.truststore.location=DIR/own.crt"
                + "|ssl.keystore.location=DIR/node.pem|ssl.endpoint.identification.algorithm=")
        .output("topics list");
  }

  @Test
  void aSecretOfTheNodesFileIsShownAsFromThere() throws Exception {
    assertThat(at(plain, "").output("cluster config get --node 1 initial.scram.users --json"))
        .contains("\"value\":\"(hidden)\",\"from\":\"file\"");
  }

  private static String librdkafkaFile(String user, String password) {
    return "security.protocol=sasl_ssl|sasl.mechanisms=scram-sha-256|ssl.ca.location=DIR/own.crt"
        + "|ssl.certificate.location=DIR/own.crt|ssl.key.location=DIR/own.key"
        + "|ssl.endpoint.identification.algorithm=none|sasl.username=%s|sasl.password=%s"
            .formatted(user, password);
  }

  @Test
  void anAddressThatAsksForTlsIsNotUsedWithoutIt() throws Exception {
    assertThat(at("SSL://" + plain, "").errors(2, "topics list")).contains("security.protocol=SSL");
  }

  @Test
  void otherMistakesGetAWarning() throws Exception {
    assertThat(
            at(plain, "clientid=x|sasl.username=ann|schema.registry.url=x")
                .errors(0, "topics list"))
        .hasLineCount(2)
        .contains("Did you mean client.id?", "has no security.protocol");
  }
}
