package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.security.auth.module.Krb5LoginModule;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ChildProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.Until;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Kerberos between nodes, at a mirror's source and in a takeover, with short-lived tickets. */
@Tag("soak")
class KerberosClusterTest {
  private static final String ADMIN = "admin@EXAMPLE.ORG";
  private static final String TOPIC = "t";
  private static final int NODES = 3;
  private static final String AUTHORIZER =
      "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  private static final String RENEWAL_FAILS = "renews the node's Kerberos tickets fails";
  private static final Pattern EXPIRY =
      Pattern.compile(
          "barnabas_kerberos_ticket_expiry_timestamp_seconds\\{purpose=\"\\w+\"} (\\d+)");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory = Path.of("target");

  private final List<Integer> httpPorts = FreePorts.several(NODES);
  private Kdc kdc;
  private int written;

  @BeforeEach
  void startKdc() throws Exception {
    kdc = new Kdc(directory.resolve("kdc"));
    kdc.add(ADMIN);
  }

  @AfterEach
  void stopKdc() {
    if (kdc != null) {
      kdc.close();
    }
  }

  /** Kerberos at both listeners. The user operator has a password, and so needs no KDC. */
  private Map<String, String> settings(int id, Map<String, String> more) {
    Map<String, String> all = new HashMap<>(more);
    all.put("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
    all.put("advertised.listeners", "PLAINTEXT://localhost:{port}");
    all.put("listener.name.plaintext.sasl.enabled.mechanisms", "GSSAPI,PLAIN");
    all.put(
        "listener.name.plaintext.plain.sasl.jaas.config",
        ClientAccess.plainJaas(List.of("operator")));
    all.put("listener.name.plaintext.gssapi.sasl.jaas.config", kdc.jaas(Kdc.NODE));
    all.put("listener.name.controller.gssapi.sasl.jaas.config", kdc.jaas(Kdc.NODE));
    all.put("sasl.kerberos.min.time.before.relogin", "1000");
    all.put("authorizer.class.name", AUTHORIZER);
    all.put("super.users", "User:kafka;User:admin;User:operator");
    all.put("http.listener", "http://127.0.0.1:" + httpPorts.get(id - 1));
    return all;
  }

  private ClusterProcess startCluster(Map<String, String> more) throws Exception {
    kdc.administer(Kdc.NODE, "modprinc", "-maxlife", "20s");
    return ClusterProcess.barnabas(kdc.launcher(), directory, NODES, id -> settings(id, more));
  }

  /** When the node's tickets expire, in seconds since 1970. */
  private List<Long> expiries(int id) throws IOException {
    URI metrics = URI.create("http://127.0.0.1:%s/metrics".formatted(httpPorts.get(id - 1)));
    try (InputStream in = metrics.toURL().openStream()) {
      return EXPIRY
          .matcher(new String(in.readAllBytes(), UTF_8))
          .results()
          .map(each -> Long.parseLong(each.group(1)))
          .toList();
    }
  }

  private long lastExpiryMs() throws IOException {
    long last = 0;
    for (int id = 1; id <= NODES; id++) {
      assertThat(expiries(id)).as("a ticket for each listener").hasSize(2);
      last = Math.max(last, expiries(id).stream().max(Long::compare).orElseThrow() * 1_000);
    }
    return last;
  }

  /** Writes to each partition until a condition holds. Each record must be acknowledged. */
  private void writeUntil(
      KafkaProducer<byte[], byte[]> producer, String what, Callable<Boolean> ends)
      throws Exception {
    Await.until(
        what,
        Until.LIMIT_MS,
        100,
        () -> {
          byte[] value = Integer.toString(written++).getBytes(UTF_8);
          for (int partition = 0; partition < NODES; partition++) {
            producer.send(new ProducerRecord<>(TOPIC, partition, null, value)).get();
          }
          return ends.call();
        });
  }

  private void writePastTheTicketsExpiry(KafkaProducer<byte[], byte[]> producer) throws Exception {
    long endMs = lastExpiryMs() + 2_000;
    writeUntil(producer, "the tickets have expired", () -> System.currentTimeMillis() > endMs);
  }

  private static List<String> read(ClientAccess access, int partition) throws IOException {
    List<String> values = new ArrayList<>();
    access.readAll(
        new TopicPartition(TOPIC, partition), each -> values.add(new String(each.value(), UTF_8)));
    return values;
  }

  private void assertEverythingIsRead(ClientAccess access) throws IOException {
    for (int partition = 0; partition < NODES; partition++) {
      assertThat(read(access, partition))
          .isEqualTo(IntStream.range(0, written).mapToObj(Integer::toString).toList());
    }
  }

  private CommandLine.Result run(String command, ClientAccess access) throws IOException {
    String all = "%s --client-config %s".formatted(command, kdc.file(access.settings()));
    return CommandLine.run(List.of(all.split(" ", -1)));
  }

  private static int activeController(ClientAccess access) throws Exception {
    try (Admin admin = access.admin()) {
      return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }
  }

  @Test
  void threeNodesReauthenticateThroughTheTicketsExpiryAndAFailover() throws Exception {
    try (ClusterProcess cluster = startCluster(Map.of("connections.max.reauth.ms", "5000"))) {
      ClientAccess access = kdc.client(cluster.bootstrapServers(), ADMIN);
      access.createTopic(new NewTopic(TOPIC, NODES, (short) NODES));
      try (var producer = access.producer(Map.of())) {
        writePastTheTicketsExpiry(producer);
        BrokerProcess active = cluster.node(activeController(access));
        active.kill();
        writeUntil(producer, "a record is written after the failover", () -> true);
        active.restart();
        writePastTheTicketsExpiry(producer);
        Until.holds("all replicas are in sync", () -> access.areInSync(List.of(TOPIC)));

        assertThat(producer.metrics().entrySet())
            .filteredOn(each -> each.getKey().name().equals("successful-reauthentication-total"))
            .singleElement()
            .satisfies(each -> assertThat((Double) each.getValue().metricValue()).isGreaterThan(5));
      }
      assertEverythingIsRead(access);
      assertThat(kdc.kcat(ADMIN, cluster.node(1).address().getPort(), "-C -e -t t").lines())
          .hasSize(NODES * written);
    }
  }

  @Test
  void sessionsOutlastTheKdcAndRenewalRecovers() throws Exception {
    try (ClusterProcess cluster = startCluster(Map.of())) {
      ClientAccess access = kdc.client(cluster.bootstrapServers(), ADMIN);
      ClientAccess operator =
          ClientAccess.withLogin(
              cluster.bootstrapServers(),
              ClientAccess.PLAIN,
              "operator",
              ClientAccess.passwordOf("operator"));
      access.createTopic(new NewTopic(TOPIC, NODES, (short) NODES));
      try (var producer = access.producer(Map.of())) {
        writeUntil(producer, "each node has a session", () -> true);
        // A node may need a new connection to forward this request, so it comes before the outage.
        BrokerProcess follower = cluster.node(activeController(operator) % NODES + 1);

        kdc.stop();
        writePastTheTicketsExpiry(producer);
        Until.holds(
            "the expiry is explained",
            () -> run("explain cluster", operator).output().contains("The ticket expired at"));
        assertThat(run("explain cluster", operator).output())
            .contains(RENEWAL_FAILS, "no KDC responds");
        follower.kill();
        follower.relaunch();
        Until.holds(
            "a node starts without the KDC", () -> follower.output().contains("has no ticket"));

        kdc.start();
        follower.awaitReady();
        Until.holds("all replicas are in sync", () -> access.areInSync(List.of(TOPIC)));
        Until.holds(
            "the renewal succeeds",
            () -> !run("explain cluster", operator).output().contains(RENEWAL_FAILS));
        assertThat(lastExpiryMs()).isGreaterThan(System.currentTimeMillis());
        writeUntil(producer, "a record is written", () -> true);
      }
      assertEverythingIsRead(access);
    }
  }

  @Test
  void aNodeWithAWrongKeytabDoesNotStartAndSaysWhy() throws Exception {
    Path keytab = kdc.keytab(Kdc.NODE);
    Callable<ClusterProcess> start =
        () -> {
          Path empty = Files.createTempDirectory(directory, "cluster");
          Map<String, String> voters =
              Map.of(
                  "controller.quorum.voters",
                  "1@127.0.0.1:{controller},2@127.0.0.1:1,3@127.0.0.1:2");
          return ClusterProcess.barnabas(kdc.launcher(), empty, 1, settings(1, voters));
        };

    kdc.administer(Kdc.NODE, "change_password", "-randkey");
    assertThatThrownBy(start::call)
        .hasMessageContaining("cannot log in to Kerberos as " + Kdc.NODE)
        .hasMessageContaining("the keytab does not have the key that the KDC has");
    Files.copy(kdc.keytab(ADMIN), keytab, StandardCopyOption.REPLACE_EXISTING);
    assertThatThrownBy(start::call).hasMessageContaining(keytab + " has no key for " + Kdc.NODE);
    Files.delete(keytab);
    assertThatThrownBy(start::call).hasMessageContaining(keytab + " does not exist");
  }

  /** To the node, a token that is three seconds old looks like one from a clock that is behind. */
  @Test
  void aClockSkewIsExplainedByANodeThatAcceptsEveryPrincipalOfItsKeytab() throws Exception {
    Path strict =
        Files.writeString(
            directory.resolve("strict.conf"),
            Files.readString(kdc.configuration()).replace("rdns", "clockskew = 2\n  rdns"));
    try (BrokerProcess node =
            BrokerProcess.barnabas(
                kdc.launcher("-Djava.security.krb5.conf=" + strict),
                directory.resolve("node"),
                Map.of(
                    "listener.security.protocol.map",
                    "PLAINTEXT:SASL_PLAINTEXT",
                    "listener.name.plaintext.gssapi.sasl.jaas.config",
                    kdc.jaas(Kdc.NODE).replace("\"" + Kdc.NODE + "\"", "\"*\"")));
        RawClient late = RawClient.connect(node.address())) {
      Kdc.Begun old = kdc.begin(ADMIN);
      Thread.sleep(4_000);

      assertThatThrownBy(() -> old.complete(late)).hasMessageContaining("differ too much");
      Until.holds("the log has the cause", () -> node.output().contains("differ too much"));
      Until.holds(
          "a new token is accepted",
          () -> {
            try (RawClient client = RawClient.connect(node.address())) {
              kdc.begin(ADMIN).complete(client);
              return true;
            }
          });
    }
  }

  private BrokerProcess startKafkaWithARecord() throws Exception {
    List<String> jvm = new ArrayList<>(BrokerProcess.KAFKA_JVM);
    jvm.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-Djava.security.krb5.conf=" + kdc.configuration()));
    BrokerProcess kafka =
        BrokerProcess.kafka(
            ClassPaths.ofBuild(),
            directory.resolve("kafka"),
            jvm,
            Map.of(
                "listener.security.protocol.map",
                    "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                "inter.broker.listener.name", "PLAINTEXT",
                "sasl.kerberos.service.name", "kafka",
                "listener.name.plaintext.gssapi.sasl.jaas.config", kdc.jaas(Kdc.NODE),
                "listener.name.controller.gssapi.sasl.jaas.config", kdc.jaas(Kdc.NODE),
                "authorizer.class.name", AUTHORIZER,
                "super.users", "User:kafka;User:admin"));
    ClientAccess access = kdc.client(kafka.bootstrapServers(), ADMIN);
    access.createTopic(new NewTopic(TOPIC, NODES, (short) 1));
    try (var producer = access.producer(Map.of())) {
      writeUntil(producer, "a record is written", () -> true);
    }
    return kafka;
  }

  @Test
  void aMirrorReadsApacheKafkaWithARenewedTicketCacheAndThenANodeTakesKafkaOver() throws Exception {
    try (BrokerProcess kafka = startKafkaWithARecord()) {
      ClientAccess source = kdc.client(kafka.bootstrapServers(), ADMIN);
      mirror(source);

      kafka.stop();
      List<String> takeOver = new ArrayList<>(kdc.launcher());
      takeOver.addAll(
          List.of("start", "--take-over", directory.resolve("kafka/server.properties").toString()));
      Path output = directory.resolve("takeover.log");
      try (ChildProcess node = new ChildProcess(takeOver, output)) {
        node.await("the node is ready", () -> Files.readString(output).contains("\nready "));
        assertEverythingIsRead(source);
      }
    }
  }

  private void mirror(ClientAccess source) throws Exception {
    Path cache = directory.resolve("mirror.cache");
    String keytab = kdc.keytab(ADMIN).toString();
    kdc.run("kinit", "-l", "40s", "-r", "1h", "-c", cache.toString(), "-k", "-t", keytab, ADMIN);
    Path kinit = directory.resolve("kinit");
    Files.writeString(
        kinit, "#!/bin/sh\nexec %s kinit \"$@\"\n".formatted(directory.resolve("kdc/run")));
    assertThat(kinit.toFile().setExecutable(true)).isTrue();
    try (BrokerProcess node =
        BrokerProcess.barnabas(
            kdc.launcher(),
            directory.resolve("copy"),
            Map.of(
                "mirror.kerberos.jaas.config",
                    "%s required useTicketCache=true ticketCache=\"%s\";"
                        .formatted(Krb5LoginModule.class.getName(), cache),
                "mirror.kerberos.sources", source.bootstrapServers(),
                "sasl.kerberos.kinit.cmd", kinit.toString(),
                "http.listener", "http://127.0.0.1:" + httpPorts.getFirst()))) {
      Until.holds("the node has a ticket", () -> !expiries(1).isEmpty());
      long firstEndMs = expiries(1).getFirst() * 1_000;
      String create =
          "mirror create old --from-config %s --from ".formatted(kdc.file(source.settings()));
      String unlisted = source.bootstrapServers().replace("127.0.0.1", "localhost");
      assertThat(run(create + unlisted, node.clients()).errors())
          .contains("mirror.kerberos.sources");
      Until.holds("the first ticket has expired", () -> System.currentTimeMillis() > firstEndMs);

      CommandLine.Result created = run(create + source.bootstrapServers(), node.clients());

      assertThat(created.exitCode()).as("%s", created).isZero();
      Until.holds(
          "the records are copied",
          () ->
              run("consume t", node.clients()).output().lines().count() == NODES * (long) written);
    }
  }
}
