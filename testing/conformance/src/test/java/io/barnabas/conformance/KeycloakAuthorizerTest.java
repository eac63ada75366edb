package io.barnabas.conformance;

import static io.barnabas.conformance.PluginSubjects.ALLOWED;
import static io.barnabas.conformance.PluginSubjects.allowing;
import static io.barnabas.conformance.PluginSubjects.createTopic;
import static io.barnabas.conformance.PluginSubjects.read;
import static io.barnabas.conformance.PluginSubjects.tokenClient;
import static io.barnabas.conformance.PluginSubjects.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawSasl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ArgumentsSource;

/**
 * Strimzi's Keycloak authorizer on two nodes, which authenticate at each other with Strimzi's login
 * handler.
 */
@Tag("soak")
class KeycloakAuthorizerTest {
  private static final String DENIED = "TopicAuthorizationException";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory = Path.of("target");

  private static Map<String, String> settings(MockKeycloak keycloak, Path jars) {
    Map<String, String> settings = PluginSubjects.withSasl("OAUTHBEARER");
    settings.put("plugin.path", jars.toString());
    settings.put("offsets.topic.replication.factor", "2");
    settings.put("principal.builder.class", MockKeycloak.SERVER + "OAuthKafkaPrincipalBuilder");
    settings.put("authorizer.class.name", MockKeycloak.SERVER + "authorizer.KeycloakAuthorizer");
    settings.put("strimzi.authorization.token.endpoint.uri", keycloak.url("/token"));
    settings.put("strimzi.authorization.client.id", "kafka");
    settings.put("strimzi.authorization.delegate.to.kafka.acl", "true");
    String oauth = "listener.name.plaintext.oauthbearer.";
    settings.put(
        oauth + "sasl.server.callback.handler.class",
        MockKeycloak.SERVER + "JaasServerOauthValidatorCallbackHandler");
    settings.put(
        oauth + "sasl.login.callback.handler.class",
        "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler");
    settings.put(
        oauth + "sasl.jaas.config",
        ("%s required oauth.client.id=admin oauth.client.secret=admin"
                + " oauth.token.endpoint.uri=\"%s\" %s;")
            .formatted(
                OAuthBearerLoginModule.class.getName(),
                keycloak.url("/token"),
                keycloak.validatorOptions()));
    return settings;
  }

  private ClusterProcess start(SubjectKind kind, MockKeycloak keycloak) throws Exception {
    Path jars = PluginSubjects.jarsOf("strimzi");
    ClassPaths paths = PluginSubjects.classPaths(jars);
    // The authorizer needs the jars that an installation has in lib/takeover.
    List<String> launcher =
        JavaProcess.command(
            List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
            Path.of("../../apps/cli/target/barnabas/lib/barnabas.jar").toRealPath().toString(),
            "io.barnabas.cli.Main",
            List.of());
    Map<String, String> settings = settings(keycloak, jars);
    return switch (kind) {
      case APACHE_KAFKA -> ClusterProcess.kafka(paths, directory, 2, Subject.KAFKA_JVM, settings);
      case BARNABAS -> ClusterProcess.barnabas(launcher, directory, 2, settings);
    };
  }

  @ParameterizedTest
  @ArgumentsSource(WantedSubjects.Kinds.class)
  void grantsDecideForwardedRequestsAndDelegatedAclsSurviveARestart(SubjectKind kind)
      throws Exception {
    try (var keycloak = new MockKeycloak();
        ClusterProcess cluster = start(kind, keycloak)) {
      keycloak.permissions.put(
          "alice",
          """
          [{"rsname":"Topic:a-*","scopes":["Create","Describe","Write","Read"]},
           {"rsname":"Group:a-*","scopes":["Describe","Read"]},
           {"rsname":"Cluster:*","scopes":["IdempotentWrite"]}]\
          """);
      String servers = cluster.bootstrapServers();
      Map<String, Object> alice = tokenClient(servers, keycloak.token("alice"));
      Map<String, Object> bob = tokenClient(servers, keycloak.token("bob"));
      Map<String, Object> root = tokenClient(servers, keycloak.token("admin"));

      // One of the two nodes is not the active controller, and forwards the requests.
      for (int id : cluster.ids()) {
        assertThat(createAt(cluster.node(id), keycloak.token("alice"), "a-" + id, "b-" + id))
            .containsExactly(Errors.NONE, Errors.TOPIC_AUTHORIZATION_FAILED);
      }
      assertThat(write(alice, "a-1")).isEqualTo(ALLOWED);
      assertThat(read(alice, "a-1", "a-team")).isEqualTo(ALLOWED);
      assertThat(read(alice, "a-1", "b-team")).isEqualTo("GroupAuthorizationException");
      assertThat(createTopic(bob, "a-3")).isEqualTo(DENIED);

      AclBinding acl = allowing("bob", AclOperation.WRITE, "a-1");
      try (Admin admin = Admin.create(root)) {
        admin.createAcls(List.of(acl)).all().get();
      }
      Await.until("the ACL applies", 30_000, () -> write(bob, "a-1").equals(ALLOWED));
      cluster.killAll();
      cluster.relaunchAll();
      cluster.awaitAllReady();

      assertThat(write(bob, "a-1")).isEqualTo(ALLOWED);
      assertThat(write(bob, "a-2")).isEqualTo(DENIED);
      try (Admin admin = Admin.create(root)) {
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(acl);
        assertThat(admin.deleteAcls(List.of(acl.toFilter())).all().get()).containsExactly(acl);
      }
      Await.until(
          "the ACL is gone", 30_000, () -> write(bob, "a-1").endsWith("AuthorizationException"));
    }
  }

  private static List<Errors> createAt(BrokerProcess node, String token, String... topics)
      throws IOException {
    try (RawClient client = RawClient.connect(node.address())) {
      RawSasl.handshake(client, "OAUTHBEARER");
      var login =
          new SaslAuthenticateRequestData()
              .setAuthBytes(RawSasl.bytes("n,,\1auth=Bearer " + token + "\1\1"));
      assertThat(
              client
                  .call(ApiKeys.SASL_AUTHENTICATE, 2, login, SaslAuthenticateResponseData.class)
                  .errorCode())
          .isZero();
      var request = new CreateTopicsRequestData().setTimeoutMs(30_000);
      for (String topic : topics) {
        request
            .topics()
            .add(
                new CreateTopicsRequestData.CreatableTopic()
                    .setName(topic)
                    .setNumPartitions(1)
                    .setReplicationFactor((short) 2));
      }
      var response = client.call(ApiKeys.CREATE_TOPICS, 7, request, CreateTopicsResponseData.class);
      return Stream.of(topics)
          .map(topic -> Errors.forCode(response.topics().find(topic).errorCode()))
          .toList();
    }
  }
}
