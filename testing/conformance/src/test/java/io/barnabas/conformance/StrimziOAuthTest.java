package io.barnabas.conformance;

import static io.barnabas.conformance.PluginSubjects.ALLOWED;
import static io.barnabas.conformance.PluginSubjects.allowing;
import static io.barnabas.conformance.PluginSubjects.createTopic;
import static io.barnabas.conformance.PluginSubjects.plainClient;
import static io.barnabas.conformance.PluginSubjects.tokenClient;
import static io.barnabas.conformance.PluginSubjects.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ArgumentsSource;

/**
 * Strimzi's callback handlers and principal builder, as the jars of Maven Central, with built-in
 * ACLs and quotas.
 */
class StrimziOAuthTest {
  private static final String REFUSED = "SaslAuthenticationException";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory = Path.of("target");

  private static Map<String, String> settings(MockKeycloak issuer) {
    Map<String, String> settings = PluginSubjects.withSasl("PLAIN", "OAUTHBEARER");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("principal.builder.class", MockKeycloak.SERVER + "OAuthKafkaPrincipalBuilder");
    String oauth = "listener.name.plaintext.oauthbearer.";
    settings.put(
        oauth + "sasl.server.callback.handler.class",
        MockKeycloak.SERVER + "JaasServerOauthValidatorCallbackHandler");
    settings.put(
        oauth + "sasl.jaas.config",
        "%s required unsecuredLoginStringClaim_sub=unused %s;"
            .formatted(OAuthBearerLoginModule.class.getName(), issuer.validatorOptions()));
    String plain = "listener.name.plaintext.plain.";
    settings.put(
        plain + "sasl.server.callback.handler.class",
        MockKeycloak.SERVER + "plain.JaasServerOauthOverPlainValidatorCallbackHandler");
    settings.put(
        plain + "sasl.jaas.config",
        "%s required username=admin password=admin oauth.token.endpoint.uri=\"%s\" %s;"
            .formatted(
                PlainLoginModule.class.getName(), issuer.url("/token"), issuer.validatorOptions()));
    return settings;
  }

  @ParameterizedTest
  @ArgumentsSource(WantedSubjects.Kinds.class)
  void tokensAreCheckedAndTheirPrincipalsMatchAclsAndQuotas(SubjectKind kind) throws Exception {
    try (var issuer = new MockKeycloak();
        var stranger = new MockKeycloak();
        BrokerProcess broker =
            PluginSubjects.start(
                kind, directory, PluginSubjects.jarsOf("strimzi"), settings(issuer));
        Admin admin = Admin.create(tokenClient(broker.bootstrapServers(), issuer.token("admin")))) {
      String servers = broker.bootstrapServers();
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
      admin.createAcls(List.of(allowing("alice", AclOperation.WRITE, "orders"))).all().get();
      String token = issuer.token("alice");
      Await.until(
          "the ACL applies",
          30_000,
          () -> write(tokenClient(servers, token), "orders").equals(ALLOWED));

      assertThat(createTopic(tokenClient(servers, token), "other"))
          .isEqualTo("TopicAuthorizationException");
      assertThat(write(tokenClient(servers, issuer.token("bob")), "orders"))
          .endsWith("AuthorizationException");
      assertThat(createTopic(tokenClient(servers, issuer.token("admin", "guest", 3_600)), "a"))
          .isEqualTo(REFUSED);
      assertThat(createTopic(tokenClient(servers, issuer.token("admin", "kafka", -60)), "a"))
          .isEqualTo(REFUSED);
      assertThat(createTopic(tokenClient(servers, stranger.token("admin")), "a"))
          .isEqualTo(REFUSED);

      assertThat(write(plainClient(servers, "alice"), "orders")).isEqualTo(ALLOWED);
      String wrong = PlainLoginModule.class.getName() + " required username=admin password=wrong;";
      assertThat(createTopic(PluginSubjects.client(servers, "PLAIN", wrong), "a"))
          .isEqualTo(REFUSED);

      assertQuotaApplies(admin, tokenClient(servers, token));
      if (kind == SubjectKind.BARNABAS) {
        assertThat(broker.output())
            .contains("User:alice at 127.0.0.1 may not CREATE")
            .doesNotContain("OAuthKafkaPrincipal(", token.substring(0, 4));
        CommandLine.Result explained = explainCluster(servers);
        assertThat(explained.output()).as(explained.errors()).doesNotContain("plug-in");
        assertThat(explained.exitCode()).as(explained.output()).isZero();
      }
    }
  }

  /** Refused credentials are verdicts, so they must not count as failures of the plug-in. */
  private CommandLine.Result explainCluster(String servers) throws IOException {
    Path file =
        Files.write(
            directory.resolve("client.properties"),
            plainClient(servers, "admin").entrySet().stream().map(Object::toString).toList());
    return CommandLine.run(
        List.of(
            "explain",
            "cluster",
            "--ignore-clients",
            "--bootstrap-server",
            servers,
            "--client-config",
            file.toString()));
  }

  private static void assertQuotaApplies(Admin admin, Map<String, Object> alice) throws Exception {
    var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "alice"));
    var limit = new ClientQuotaAlteration.Op("producer_byte_rate", 10_000.0);
    admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(limit)))).all().get();
    try (var producer =
        new KafkaProducer<>(alice, new StringSerializer(), new StringSerializer())) {
      Await.until(
          "alice is throttled",
          30_000,
          () -> {
            producer.send(new ProducerRecord<>("orders", "v".repeat(10_000))).get();
            return producer.metrics().entrySet().stream()
                .anyMatch(each ->
                    each.getKey().name().equals("produce-throttle-time-max")
                        && (double) each.getValue().metricValue() > 0);
          });
    }
  }
}
