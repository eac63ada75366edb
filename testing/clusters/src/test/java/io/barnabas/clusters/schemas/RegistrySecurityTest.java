package io.barnabas.clusters.schemas;

import static io.barnabas.clusters.schemas.Rest.record;
import static io.barnabas.clusters.schemas.Rest.schema;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.net.tls.TlsEngines;
import io.barnabas.net.tls.TlsNetwork;
import io.barnabas.net.tls.TlsSettings;
import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.schemas.rest.RestRequest;
import io.barnabas.schemas.topic.SchemaWrite;
import io.barnabas.world.Connection;
import io.barnabas.world.Network;
import io.barnabas.world.simulated.fixtures.Certificates;
import io.barnabas.world.simulated.fixtures.Page;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster's users, ACLs and audit at the registry. */
class RegistrySecurityTest {
  static final Map<String, String> SECURED =
      Rest.on(
          Map.of(
              "barnabas.audit.topic", "audit",
              "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
              "super.users", "User:ANONYMOUS;User:ann",
              "listener.security.protocol.map",
                  "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,NODES:PLAINTEXT",
              "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256",
              "initial.scram.users", "ann=a",
              "listener.name.plaintext.scram-sha-256.sasl.jaas.config",
                  "org.apache.kafka.common.security.scram.ScramLoginModule required;",
              "listener.name.plaintext.plain.sasl.jaas.config",
                  "org.apache.kafka.common.security.plain.PlainLoginModule required"
                      + " user_bob=\"b\";"));

  static Rest as(Rest rest, String pair) {
    return rest.with(
        "Authorization: Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
  }

  static void allowBob(SimulatedCluster cluster, AclOperation operation) throws Exception {
    allowBob(cluster, operation, "orders");
  }

  private static void allowBob(SimulatedCluster cluster, AclOperation operation, String topic)
      throws Exception {
    addAcl(cluster, AclPermissionType.ALLOW, operation, topic);
  }

  private static void addAcl(
      SimulatedCluster cluster, AclPermissionType permission, AclOperation operation, String topic)
      throws Exception {
    CreateAclsRequestData request = Requests.allowing("User:bob", operation);
    request
        .creations()
        .getFirst()
        .setResourceType(ResourceType.TOPIC.code())
        .setResourceName(topic)
        .setPermissionType(permission.code());
    try (TestClient admin = cluster.peer(1)) {
      assertThat(
              admin
                  .call(ApiKeys.CREATE_ACLS, 3, request, CreateAclsResponseData.class)
                  .results()
                  .getFirst()
                  .errorCode())
          .isZero();
    }
  }

  @Test
  void subjectsHaveTheAclsOfTheirTopicsAndChangesAreAudited() {
    SimulatedCluster.run(
        1,
        1,
        true,
        SECURED,
        cluster -> {
          Rest ann = as(new Rest(cluster, 1), "ann:a");
          Rest bob = as(new Rest(cluster, 1), "bob:b");
          int secret = ann.register("salaries-value", record("x"));
          int shared = ann.register("orders-key", "'int'");
          assertThat(bob.ok("GET /subjects")).isEqualTo("[]");
          bob.refused(40301, "GET /schemas/ids/" + shared);

          allowBob(cluster, AclOperation.READ);
          assertThat(bob.ok("GET /schemas")).contains("orders-key").doesNotContain("salaries");
          bob.ok("GET /schemas/ids/" + shared);
          assertThat(bob.refused(40301, "GET /schemas/ids/" + secret)).doesNotContain("salaries");
          assertThat(bob.refused(40301, "POST /subjects/orders-value/versions", schema("'long'")))
              .contains("WRITE", "'orders'");

          ann.register("money", record("x"));
          bob.refused(40301, "GET /subjects/money/versions/1");
          ann.register(
              "orders", "['R']", "'references':[{'name':'R','subject':'money','version':1}]");
          bob.ok("GET /subjects/money/versions/1");
          bob.refused(40301, "GET /subjects/money/versions/latest");

          allowBob(cluster, AclOperation.WRITE);
          bob.register("orders-value", "'long'");
          bob.register("orders-value", "'long'");
          bob.refused(
              40301,
              "POST /subjects/orders/versions",
              schema(
                  "['R']", "'references':[{'name':'R','subject':'salaries-value','version':1}]"));
          bob.refused(40301, "DELETE /subjects/orders-value");
          bob.refused(40301, "PUT /config/orders-value", "{'compatibility':'NONE'}");
          bob.refused(40301, "PUT /config", "{'compatibility':'NONE'}");
          bob.refused(40301, "PUT /mode/orders-value", "{'mode':'READONLY'}");

          cluster.world().threads().sleep(TimeUnit.SECONDS.toNanos(5));
          assertThat(audit(cluster))
              .filteredOn(
                  each -> each.contains("User:bob") && each.contains("\"api\":\"SchemaRegistry\""))
              .anyMatch(each ->
                  each.contains("\"DELETE\",\"resource\":\"topic orders\",\"outcome\":\"DENIED\""))
              .filteredOn(each -> each.contains("DONE"))
              .singleElement()
              .asString()
              .contains(
                  "\"CREATE\",\"resource\":\"version 1 of the subject orders-value\"",
                  "with the ID 4");
        });
  }

  @Test
  void contextsAliasesAndReferencesGiveNoFurtherAccess() {
    String reference = "'references':[{'name':'R','subject':'money','version':%s}]";
    SimulatedCluster.run(
        1,
        1,
        true,
        SECURED,
        cluster -> {
          Rest ann = as(new Rest(cluster, 1), "ann:a");
          Rest bob = as(new Rest(cluster, 1), "bob:b");
          allowBob(cluster, AclOperation.WRITE);
          allowBob(cluster, AclOperation.ALTER_CONFIGS);
          ann.register(":.eu:money", record("x"));
          ann.register(":.eu:money", record("x", "y?"));
          int id = ann.register(":.eu:orders-value", "['R']", reference.formatted(1));
          int secret = ann.register(":.hr:salaries-value", "'int'");

          assertThat(bob.register(":.eu:orders-value", "['R']", reference.formatted(1)))
              .isEqualTo(id);
          bob.ok("POST /subjects/:.eu:orders-value", schema("['R']", reference.formatted(1)));
          bob.ok("POST /subjects/:.eu:money", schema(record("x")));
          bob.refused(40301, "POST /subjects/:.eu:money", schema(record("x", "y?")));
          for (int version : List.of(2, -1)) {
            bob.refused(
                40301,
                "POST /subjects/:.eu:orders-value",
                schema("['R']", reference.formatted(version)));
          }

          assertThat(bob.ok("GET /subjects")).isEqualTo("[':.eu:orders-value']");
          assertThat(bob.ok("GET /contexts")).isEqualTo("['.','.eu']");
          bob.refused(40301, "GET /contexts/hr/schemas/ids/" + secret);
          assertThat(bob.refused(40301, "GET /subjects/salaries-value/versions/1"))
              .doesNotContain(".hr");
          bob.refused(40301, "PUT /contexts/eu/config", "{'compatibility':'NONE'}");
          bob.refused(40301, "DELETE /contexts/eu");
          bob.refused(40301, "DELETE /unsupported/0");

          String alias = "{'alias':':.hr:salaries-value'}";
          bob.refused(40301, "PUT /config/orders-key", alias);
          ann.ok("PUT /config/orders-key", alias);
          bob.refused(40301, "GET /subjects/orders-key/versions/1");
          bob.refused(40301, "POST /subjects/orders-key/versions", schema("'long'"));

          // Ann's deletion of Bob's subject would delete one that Bob may only read.
          allowBob(cluster, AclOperation.READ, "salaries");
          bob.refused(40301, "PUT /config/orders-value", alias);
          allowBob(cluster, AclOperation.ALTER_CONFIGS, "salaries");
          bob.ok("PUT /config/orders-value", alias);
        });
  }

  @Test
  void aNewReferenceNeedsMoreThanDescribe() {
    String reference = "'references':[{'name':'R','subject':'money','version':1}]";
    SimulatedCluster.run(
        1,
        1,
        true,
        SECURED,
        cluster -> {
          Rest ann = as(new Rest(cluster, 1), "ann:a");
          Rest bob = as(new Rest(cluster, 1), "bob:b");
          ann.register("money", record("x"));
          allowBob(cluster, AclOperation.WRITE);
          allowBob(cluster, AclOperation.DESCRIBE, "money");
          assertThat(
                  bob.refused(40301, "POST /subjects/orders/versions", schema("'int'", reference)))
              .contains("READ", "'money'");

          // A subject that has the reference already can still get new versions.
          ann.register("orders", "['R']", reference);
          bob.register("orders", "['R','null']", reference);
        });
  }

  @Test
  void aDenyAclEndsReadsThroughReferences() {
    String reference = "'references':[{'name':'R','subject':'money','version':1}]";
    SimulatedCluster.run(
        1,
        1,
        true,
        SECURED,
        cluster -> {
          Rest ann = as(new Rest(cluster, 1), "ann:a");
          Rest bob = as(new Rest(cluster, 1), "bob:b");
          ann.register("money", record("x"));
          allowBob(cluster, AclOperation.WRITE);
          allowBob(cluster, AclOperation.READ, "money");
          bob.register("orders", "['R']", reference);
          bob.ok("GET /subjects/orders/versions/1?format=resolved");

          addAcl(cluster, AclPermissionType.DENY, AclOperation.ALL, "money");
          bob.refused(40301, "GET /subjects/money/versions/1");
          bob.refused(40301, "GET /subjects/orders/versions/1?format=resolved");
          bob.ok("GET /subjects/orders/versions/1");
        });
  }

  private static List<String> audit(SimulatedCluster cluster) throws Exception {
    try (TestClient client = cluster.peer(1)) {
      Uuid topic = cluster.newest().topicByName("audit").orElseThrow().id();
      return Requests.fetchAll(client, topic, 0).stream().map(Requests.Fetched::value).toList();
    }
  }

  @Test
  void aPasswordIsNeededCannotBeGuessedAndEndsWithItsUser() {
    SimulatedCluster.run(
        1,
        1,
        true,
        SECURED,
        cluster -> {
          Rest anonymous = new Rest(cluster, 1);
          anonymous.refused(40101, "GET /subjects");
          anonymous.with("Authorization: Basic !").refused(40101, "GET /subjects");
          InetSocketAddress address = InetSocketAddress.createUnresolved("n1", Rest.PORT);
          Connection running =
              cluster.world().network().connect(address, TimeUnit.SECONDS.toNanos(1));
          assertThat(headAs(running, "bob:b")).startsWith("HTTP/1.1 200");
          for (int guess = 0; guess < 10; guess++) {
            as(anonymous, "bob:" + guess).refused(40101, "GET /subjects");
          }
          as(anonymous, "bob:b").refused(429, "GET /subjects");
          assertThat(headAs(running, "bob:b")).startsWith("HTTP/1.1 200");
          assertThat(headAs(running, "bob:c")).startsWith("HTTP/1.1 429");
          assertThat(headAs(running, "bob:b")).startsWith("HTTP/1.1 429");
          running.close();

          as(anonymous, "ann:a").ok("GET /subjects");
          var deletion =
              new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                  .setName("ann")
                  .setMechanism(ScramMechanism.SCRAM_SHA_256.type());
          try (TestClient admin = cluster.peer(1)) {
            var request =
                new AlterUserScramCredentialsRequestData().setDeletions(List.of(deletion));
            var response =
                admin.call(
                    ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                    0,
                    request,
                    AlterUserScramCredentialsResponseData.class);
            assertThat(response.results().getFirst().errorCode()).isZero();
          }
          as(anonymous, "ann:a").refused(40101, "GET /subjects");
        });
  }

  /** The response to a HEAD request, which leaves the connection open. */
  private static String headAs(Connection connection, String pair) throws IOException {
    String login = Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
    connection.write(UTF_8.encode("HEAD / HTTP/1.1\r\nAuthorization: Basic " + login + "\r\n\r\n"));
    ByteBuffer head = ByteBuffer.allocate(1_000);
    while (!new String(head.array(), UTF_8).contains("\r\n\r\n")) {
      assertThat(connection.read(head)).isPositive();
    }
    return new String(head.array(), UTF_8);
  }

  @Test
  void theKafkaPortServesTheSameApiWithTheCallersAcls() {
    SimulatedCluster.run(
        1,
        1,
        true,
        SECURED,
        cluster -> {
          var register =
              new SchemaRequest("POST", "/subjects/a/versions", Rest.json(schema("'int'")));
          try (TestClient admin = cluster.peer(1);
              TestClient bob = cluster.client(1)) {
            var _ =
                bob.call(
                    ApiKeys.SASL_HANDSHAKE,
                    1,
                    new SaslHandshakeRequestData().setMechanism("PLAIN"),
                    SaslHandshakeResponseData.class);
            var _ =
                bob.call(
                    ApiKeys.SASL_AUTHENTICATE,
                    2,
                    new SaslAuthenticateRequestData().setAuthBytes("\0bob\0b".getBytes(UTF_8)),
                    SaslAuthenticateResponseData.class);
            assertThat(ask(bob, register).orElseThrow().status()).isEqualTo(403);
            assertThat(ask(bob, new SchemaWrite(new RestRequest(register, true), Optional.empty())))
                .isEmpty();
            assertThat(ask(admin, register).orElseThrow().body())
                .startsWith("{\"id\":1,\"version\":1,");
          }
        });
    SimulatedCluster.run(
        1,
        1,
        cluster -> {
          try (TestClient client = cluster.client(1)) {
            assertThat(
                    ask(client, new SchemaRequest("GET", "/subjects", "")).orElseThrow().status())
                .isEqualTo(501);
          }
        });
  }

  @Test
  @Tag("slow")
  void aClientCertificateAuthenticatesAtHttps(@TempDir Path directory) throws Exception {
    Certificates certificates = new Certificates(directory);
    Map<String, String> settings = new HashMap<>(SECURED);
    settings.put("schema.registry.listener", "https://:" + Rest.PORT);
    settings.put("ssl.principal.mapping.rules", "RULE:CN=([^,]*).*/$1/");
    settings.put("listener.name.https.ssl.client.auth", "requested");
    settings.putAll(certificates.showing("n1"));
    settings.putAll(certificates.trustingIn("ann"));
    Map<String, String> anonymous = new HashMap<>(certificates.trustingIn("n1"));
    anonymous.put("ssl.endpoint.identification.algorithm", "");
    Map<String, String> ann = new HashMap<>(anonymous);
    ann.putAll(certificates.showing("ann"));
    SimulatedCluster.run(
        1,
        1,
        true,
        settings,
        cluster -> {
          assertThat(statusLine(cluster, anonymous)).isEqualTo("HTTP/1.1 401");
          assertThat(statusLine(cluster, ann)).isEqualTo("HTTP/1.1 200");

          restart(cluster, "ssl.principal.mapping.rules", "RULE:OU=(.*)/$1/");
          assertThat(statusLine(cluster, ann)).isEqualTo("HTTP/1.1 401");

          cluster.change(
              "listener.security.protocol.map",
              "PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT,NODES:PLAINTEXT");
          restart(cluster, "schema.registry.listener", "http://:" + Rest.PORT);
          Rest inTheClear = as(new Rest(cluster, 1), "bob:b");
          assertThat(inTheClear.refused(40301, "GET /subjects")).contains("only over TLS");
          restart(cluster, "schema.registry.plaintext.sign.in.enable", "true");
          inTheClear.ok("GET /subjects");
        });
  }

  private static void restart(SimulatedCluster cluster, String setting, String value) {
    cluster.change(setting, value);
    cluster.kill(1);
    cluster.startAll();
  }

  /** Of a change that only a super user may make. */
  private static String statusLine(SimulatedCluster cluster, Map<String, String> tls)
      throws Exception {
    Map<String, Object> configs = new ConfigDef().withClientSslSupport().parse(tls);
    configs.values().removeIf(Objects::isNull);
    Network network =
        new TlsNetwork(cluster.world(), TlsEngines.load(new TlsSettings("HTTPS", configs)));
    try (Connection connection =
        network.connect(
            InetSocketAddress.createUnresolved("n1", Rest.PORT), TimeUnit.SECONDS.toNanos(10))) {
      connection.write(
          UTF_8.encode(Page.request("PUT /mode", "{\"mode\":\"READONLY\"}", "Host: n1")));
      ByteBuffer line = ByteBuffer.allocate("HTTP/1.1 200".length());
      while (line.hasRemaining()) {
        assertThat(connection.read(line)).isPositive();
      }
      return new String(line.array(), UTF_8);
    }
  }

  private static <R> Optional<R> ask(TestClient client, OperationRequest<R> request)
      throws IOException {
    return OperationFields.response(
        client.call(
            ApiKeys.DESCRIBE_CLUSTER,
            2,
            OperationFields.toDescribeClusterRequest(request),
            DescribeClusterResponseData.class),
        request);
  }
}
