package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawSasl;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Clients with Kerberos at one node, which has a JAAS file as Kafka's brokers do. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KerberosTest {
  private static final String ADMIN = "admin@EXAMPLE.ORG";
  private static final String ALICE = "alice/laptop@EXAMPLE.ORG";
  private static final String PARTNER = "bob@OTHER.ORG";
  private static final String STRANGER = "alice@OTHER.ORG";
  private static final long LIMIT_MS = 60_000;

  private final List<AutoCloseable> started = new ArrayList<>();
  private Path directory;
  private Kdc kdc;
  private BrokerProcess node;
  private String address;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    kdc = new Kdc(directory.resolve("kdc"));
    started.add(kdc);
    kdc.add(ADMIN, ALICE, PARTNER, STRANGER);
    String entry = kdc.jaas(Kdc.NODE).replace(";", " debug=true;");
    Path jaas =
        Files.writeString(directory.resolve("jaas.conf"), "KafkaServer { %s };".formatted(entry));
    node =
        BrokerProcess.barnabas(
            kdc.launcher("-Djava.security.auth.login.config=" + jaas),
            directory.resolve("node"),
            Map.of(
                "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT",
                "advertised.listeners", "PLAINTEXT://localhost:0",
                "sasl.kerberos.service.name", "kafka",
                "sasl.kerberos.principal.to.local.rules",
                    "RULE:[1:$1@$0](bob@OTHER.ORG)s/@.*/-partner/,DEFAULT",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:admin"));
    started.add(node);
    address = "localhost:" + node.address().getPort();
    for (String command :
        List.of(
            "topics create alice",
            "topics create partner",
            "acls create --user alice --topic alice read write",
            "acls create --user bob-partner --topic partner read write",
            "acls create --user bob-partner --group partner read")) {
      assertThat(run(command, client(ADMIN).settings()).errors()).as(command).isEmpty();
    }
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable each : started.reversed()) {
      each.close();
    }
  }

  private ClientAccess client(String principal) {
    return kdc.client(address, principal);
  }

  private CommandLine.Result run(String command, Map<String, String> settings) throws IOException {
    String all = "%s -b %s --client-config %s".formatted(command, address, kdc.file(settings));
    return CommandLine.run(List.of(all.split(" ", -1)));
  }

  private void write(String principal, String topic) throws Exception {
    try (var producer = client(principal).producer(Map.of())) {
      producer.send(new ProducerRecord<>(topic, principal.getBytes(UTF_8))).get();
    }
  }

  private void awaitLog(String text) throws Exception {
    Await.until("the log has: " + text, LIMIT_MS, () -> node.output().contains(text));
  }

  @Test
  void theMappedNamesOfJavaClientsMatchAcls() throws Exception {
    write(ALICE, "alice");

    assertThatThrownBy(() -> write(ALICE, "partner"))
        .hasCauseInstanceOf(TopicAuthorizationException.class);
    try (Admin admin = client(PARTNER).admin()) {
      assertThat(admin.listTopics().names().get()).containsExactly("partner");
    }
  }

  @Test
  void kcatWritesAndReadsInAGroup() throws Exception {
    Path line = Files.writeString(directory.resolve("line"), "from kcat\n");
    int port = node.address().getPort();

    kdc.kcat(PARTNER, port, "-P -t partner -l " + line);

    assertThat(kdc.kcat(PARTNER, port, "-G partner -o beginning -e partner"))
        .isEqualTo("from kcat\n");
  }

  @Test
  void commandsReadTheFileOfKcatAndExplainWhatIsWrongInIt() throws Exception {
    Map<String, String> file = new HashMap<>();
    file.put("security.protocol", "sasl_plaintext");
    file.put("sasl.kerberos.keytab", kdc.keytab(ALICE).toString());
    file.put("sasl.kerberos.principal", ALICE);
    assertThat(run("topics list", file).output()).contains("alice").doesNotContain("partner");

    file.put("sasl.kerberos.service.name", "other");
    List<String> command = new ArrayList<>(kdc.launcher());
    command.addAll(List.of("topics", "list", "-b", address, "--client-config", kdc.file(file)));
    assertThat(JavaProcess.run(command, 120, directory.resolve("output").toFile()).output())
        .contains("the KDC has no principal SERVICE/HOST");

    file.put("sasl.kerberos.principal", ADMIN);
    assertThat(run("topics list", file).errors()).contains("neither a keytab nor a ticket cache");
  }

  @Test
  void aPrincipalOfAnUnmappedRealmIsRefusedWithTheCause() throws Exception {
    String cause =
        "no rule in sasl.kerberos.principal.to.local.rules maps the principal " + STRANGER;

    assertThatThrownBy(() -> write(STRANGER, "alice"))
        .hasRootCauseInstanceOf(SaslAuthenticationException.class)
        .hasStackTraceContaining(cause);
    awaitLog(cause);
  }

  @Test
  void anOutdatedKeytabIsExplainedAndANewOneNeedsNoRestart() throws Exception {
    kdc.administer(Kdc.NODE, "change_password", "-randkey");
    try {
      assertThatThrownBy(() -> write(ALICE, "alice"))
          .hasRootCauseInstanceOf(SaslAuthenticationException.class);
      awaitLog("the keytab does not have the key");
    } finally {
      kdc.exportKeys(Kdc.NODE);
    }
    write(ALICE, "alice");
  }

  @Test
  void aReplayedTokenClosesTheConnectionSoThatAClientTriesAgain() throws Exception {
    Kdc.Begun begun = kdc.begin(ALICE);
    try (RawClient first = RawClient.connect(node.address());
        RawClient second = RawClient.connect(node.address())) {
      begun.complete(first);
      RawSasl.handshake(second, "GSSAPI");

      assertThatThrownBy(() -> RawSasl.refused(second, begun.firstToken))
          .isInstanceOf(EOFException.class);
    }
  }

  /** Clients such as kafka-python 2.0 would take an empty token for their first response. */
  @Test
  void theLastRawTokenGetsNoResponseAsInKafka() throws Exception {
    try (RawClient client = RawClient.connect(node.address())) {
      kdc.begin(ALICE).completeWithRawTokens(client);

      MetadataRequestData all = new MetadataRequestData().setTopics(null);
      assertThat(client.call(ApiKeys.METADATA, 1, all, MetadataResponseData.class).topics())
          .extracting(MetadataResponseData.MetadataResponseTopic::name)
          .containsExactly("alice");
    }
  }

  @Test
  void theOptionDebugPrintsNothingForEachClient() throws Exception {
    write(ALICE, "alice");

    assertThat(node.output()).doesNotContain("Commit Succeeded");
  }

  @Test
  void aJaasFileThatCannotBeReadIsNamed() {
    Path missing = directory.resolve("missing.conf");

    assertThatThrownBy(() ->
            started.add(
                BrokerProcess.barnabas(
                    kdc.launcher("-Djava.security.auth.login.config=" + missing),
                    directory.resolve("without"),
                    Map.of("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT"))))
        .hasMessageContaining("check that the JAAS file " + missing);
  }

  /** Runs config check for a listener with Kerberos, and returns its output on one line. */
  private String checkConfig(String jvmOption) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("checked.properties"),
            "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT");
    List<String> command = new ArrayList<>(kdc.launcher(jvmOption));
    command.addAll(List.of("config", "check", file.toString()));
    Path output = directory.resolve("checked.out");
    assertThat(JavaProcess.run(command, 180, output.toFile()).exitCode()).isOne();
    return Files.readString(output).replaceAll("\\s+", " ");
  }

  @Test
  void aSyntaxErrorInAJaasFileIsReportedWithItsLineButNoSecret() throws Exception {
    Path jaas =
        Files.writeString(
            directory.resolve("broken.conf"),
            """
            KafkaServer {
              com.sun.security.auth.module.Krb5LoginModule required
              principal="kafka/localhost@EXAMPLE.ORG password="hidden";
            };
            """);

    assertThat(checkConfig("-Djava.security.auth.login.config=" + jaas))
        .contains("has a syntax error in line 3", "before the errors above are corrected")
        .doesNotContain("hidden");
  }

  @Test
  void theNativeGssLibraryIsRefused() throws Exception {
    assertThat(checkConfig("-Dsun.security.jgss.native=true"))
        .contains("Remove -Dsun.security.jgss.native=true");
  }

  @Test
  void aTicketWithoutAHandshakeIsNamedInTheLog() throws Exception {
    byte[] ticket = kdc.begin(ALICE).firstToken;
    try (RawClient client = RawClient.connect(node.address())) {
      client.sendBytes(
          ByteBuffer.allocate(Integer.BYTES + ticket.length)
              .putInt(ticket.length)
              .put(ticket)
              .flip());
      assertThat(client.receiveFrame()).isEmpty();
    }
    awaitLog("a Kerberos ticket without a SaslHandshake request");
  }

  @Test
  void reauthenticationRefusesAnotherPrincipal() throws Exception {
    try (RawClient client = RawClient.connect(node.address())) {
      kdc.begin(ALICE).complete(client);
      kdc.begin(ALICE).complete(client);

      assertThatThrownBy(() -> kdc.begin(ADMIN).complete(client))
          .hasMessageContaining("Cannot change principals during re-authentication");
    }
  }
}
