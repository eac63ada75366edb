package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.client.AdminClients;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.records.PageLimits;
import io.barnabas.admin.records.RecordDecoder;
import io.barnabas.admin.records.RecordFilter;
import io.barnabas.admin.records.RecordScanner;
import io.barnabas.admin.records.ScanRequest;
import io.barnabas.admin.topics.LogPosition;
import io.barnabas.cli.Operator.Advice;
import io.barnabas.world.simulated.fixtures.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What the commands say about clusters with TLS, SASL and ACLs, and with one broken node. */
@Tag("slow")
class SecuredNodesTest {
  private static final String EXPIRY = "barnabas_certificate_expiry_timestamp_seconds";

  @RegisterExtension private final Operator operator = new Operator();
  @TempDir private Path directory = Path.of("target");

  /** The first listener is for clients. The nodes use the second. */
  private static Map<String, String> listening(String protocol, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("listeners", protocol + "://127.0.0.1:0,PLAINTEXT://127.0.0.1:0");
    settings.put("inter.broker.listener.name", "PLAINTEXT");
    return settings;
  }

  private static Map<String, String> withPassword(String password) {
    return listening(
        "SASL_PLAINTEXT",
        Map.of(
            "sasl.enabled.mechanisms",
            "PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config",
            PlainLoginModule.class.getName() + " required user_ann=\"%s\";".formatted(password)));
  }

  private Terminal client(String addresses, String protocol, Map<String, String> settings)
      throws IOException {
    Path file = directory.resolve("client.properties");
    Files.writeString(
        file,
        settings.entrySet().stream()
            .map(String::valueOf)
            .collect(Collectors.joining("\n", "security.protocol=" + protocol + "\n", "\n")));
    return new Terminal("-b %s --client-config %s".formatted(addresses, file));
  }

  private Terminal ann(String addresses) throws IOException {
    String login = PlainLoginModule.class.getName() + " required username=ann password=secret;";
    return client(
        addresses, "SASL_PLAINTEXT", Map.of("sasl.mechanism", "PLAIN", "sasl.jaas.config", login));
  }

  private static Terminal asNode(ServedNode node) {
    return new Terminal("-b 127.0.0.1:" + node.node().addresses().get(1).getPort());
  }

  private static void reportsOnNode2AndNamesNode1(Terminal terminal, String reason) {
    Terminal.Result status = terminal.run("cluster status");
    assertThat(status.exitCode()).as("%s", status).isEqualTo(3);
    assertThat(status.output())
        .containsPattern("\n +1 .* handshake fails .*\n +2 .* ok ")
        .contains(reason);
    terminal.await(3, "explain cluster", "Node 1 runs, but", reason, "The cluster has 3 nodes");
    terminal.await(3, "explain node 1", reason);
    terminal.await(0, "explain node 2", "It has 2 replicas");
    assertThat(terminal.run("explain topic t").output()).contains("Node 1 cannot be asked", reason);
    terminal.await(3, "cluster ready-to-stop 2", "already missing node 1");
    terminal.await(0, "cluster ready-to-stop 1 --avoidable");
    assertThat(terminal.output("events")).contains("Broker 2");
    // Kafka's admin client picks a broker at random, so one run would prove little.
    for (int run = 0; run < 8; run++) {
      assertThat(terminal.output("topics list")).containsPattern("\nt +2 ");
    }
    terminal.output("topics config set t retention.ms=1000000");
    terminal.output("topics create u");
  }

  @Test
  void aCertificateWithoutTheNodesName() throws Exception {
    Certificates certificates = new Certificates(directory);
    try (BrokerSet cluster = BrokerSet.start(directory, 0, Map.of())) {
      cluster.start(1, listening("SSL", certificates.showing("elsewhere")));
      cluster.start(2, listening("SSL", certificates.showing("node")));
      asNode(cluster.node(2)).output("topics create t --partitions 2 --replicas 2");
      Map<String, String> trust = certificates.trustingIn("node", "elsewhere");
      String both = cluster.node(1).address() + "," + cluster.node(2).address();

      reportsOnNode2AndNamesNode1(client(both, "SSL", trust), "subject alternative name");

      Terminal.Result disks = client(cluster.node(2).address(), "SSL", trust).run("cluster disks");
      assertThat(disks.output()).contains("node-2");
      assertThat(disks.errors()).contains("Node 1 cannot be asked");
      for (String command : List.of("cluster status", "topics config get t")) {
        assertThat(client(cluster.node(1).address(), "SSL", trust).errors(1, command))
            .contains("The TLS handshake failed");
      }
      Map<String, String> impatient = new HashMap<>(trust);
      impatient.put("default.api.timeout.ms", "2000");
      impatient.put("request.timeout.ms", "2000");
      assertThat(client(both, "SSL", impatient).errors(1, "cluster config get --node 1"))
          .contains("Node 1 cannot be asked", "subject alternative name");
      impatient.putAll(Map.of("bootstrap.servers", both, "security.protocol", "SSL"));
      assertThat(warningsOfAScan(impatient))
          .singleElement()
          .asString()
          .contains("node 1 cannot be asked", "subject alternative name");
    }
  }

  /** What the console's tab of records shows above the records of the topic t. */
  private static List<String> warningsOfAScan(Map<String, String> settings) {
    Properties config = new Properties();
    config.putAll(settings);
    var all =
        new ScanRequest(
            "t",
            List.of(),
            ScanRequest.Order.OLDEST_FIRST,
            new LogPosition.Beginning(),
            new LogPosition.End(),
            IsolationLevel.READ_UNCOMMITTED,
            RecordFilter.ALL);
    var decoder = new RecordDecoder(Optional.empty(), Optional.empty());
    try (Admin admin = AdminClients.create(config, (_, _) -> {});
        var scanner = new RecordScanner(admin, config, 1 << 24, decoder)) {
      return scanner.page(all, Optional.empty(), new PageLimits(1, 1, 1)).warnings();
    }
  }

  @Test
  void aNodeWithAnotherPassword() throws Exception {
    try (BrokerSet cluster = BrokerSet.start(directory, 0, Map.of())) {
      cluster.start(1, withPassword("other"));
      cluster.start(2, withPassword("secret"));
      asNode(cluster.node(2)).output("topics create t --partitions 2 --replicas 2");

      reportsOnNode2AndNamesNode1(ann(cluster.node(2).address()), "SASL_AUTHENTICATION_FAILED");
    }
  }

  @Test
  void aBrokerWithReplicasThatAclsHideIsNotRemoved() throws Exception {
    Map<String, String> acls =
        Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS");
    try (BrokerSet cluster = BrokerSet.start(directory, 0, acls)) {
      cluster.start(1, withPassword("secret"));
      cluster.start(2, withPassword("secret"));
      Terminal root = asNode(cluster.node(1));
      root.output("topics create hidden --partitions 2 --replicas 1");
      assertThat(root.errors(0, "acls create --user ann --cluster all")).isEmpty();
      root.output("cluster config set --node 2 cordoned.log.dirs=*");
      Terminal ann = ann(cluster.node(1).address());
      String refusal = "Node 2 has 1 replica of topics that you may not describe";

      ann.await(3, "cluster ready-to-remove 2", refusal);
      cluster.stop(2);
      assertThat(ann.errors(1, "cluster remove-broker 2")).contains(refusal);
      assertThat(root.run("cluster status").output()).containsPattern("\n +2 .* fenced ");
    }
  }

  @Test
  void aclsThatAreNotEnforcedAreWarnedOf() throws Exception {
    try (ServedNode node = ServedNode.start(directory, Map.of())) {
      for (String command :
          List.of("create --user * --topic t --deny all", "grant --user a console", "list")) {
        assertThat(node.terminal().errors(0, "acls " + command)).contains("does not enforce");
      }
    }
  }

  @Test
  void anExpiredCertificateIsAnErrorEverywhere() throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = listening("SSL", certificates.showingWithDaysLeft("old", -1));
    settings.put("console.http.listener", "https://127.0.0.1:0");
    try (BrokerSet cluster = BrokerSet.start(directory, 0, Map.of())) {
      cluster.start(1, settings);
      Terminal inside = asNode(cluster.node(1));

      inside.await(
          3,
          "cluster status",
          "'CN=old' of the listener SSL on node 1 expired",
          "'CN=old' of the listener HTTPS on node 1 expired");
      inside.await(3, "explain node 1 --json", "CERTIFICATE_EXPIRED");
      assertThat(cluster.node(1).get("/metrics"))
          .containsPattern(EXPIRY + "\\{listener=\"SSL\"} \\d{10}\n")
          .contains(EXPIRY + "{listener=\"HTTPS\"}");
    }
  }

  @Test
  @Tag("soak")
  void aCertificateIsWarnedOfDaysAheadUntilItIsReplaced() throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = listening("SSL", certificates.showingWithDaysLeft("old", 5));
    var _ = certificates.showing("new");
    try (ServedNode node = ServedNode.start(directory.resolve("data"), settings)) {
      Advice advice = operator.sees(asNode(node), "cluster", ClusterCause.CERTIFICATE_EXPIRES);
      asNode(node).output("cluster status");

      Files.write(directory.resolve("old.p12"), Files.readAllBytes(directory.resolve("new.p12")));

      advice.isResolved();
    }
  }
}
