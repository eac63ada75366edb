package io.barnabas.conformance;

import static io.barnabas.conformance.PluginSubjects.ALLOWED;
import static io.barnabas.conformance.PluginSubjects.createTopic;
import static io.barnabas.conformance.PluginSubjects.plainClient;
import static io.barnabas.conformance.PluginSubjects.read;
import static io.barnabas.conformance.PluginSubjects.tokenClient;
import static io.barnabas.conformance.PluginSubjects.verdict;
import static io.barnabas.conformance.PluginSubjects.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawSasl;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ArgumentsSource;

/** Policies, a config provider and a token validator get the same questions as in Kafka. */
class OwnPluginsTest {
  private static final String VIOLATION = "PolicyViolationException";
  private static final ConfigResource ORDERS =
      new ConfigResource(ConfigResource.Type.TOPIC, "orders");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory = Path.of("target");

  private Path writeJar() throws IOException {
    Path jars = Files.createDirectory(directory.resolve("plugins"));
    try (var out = new JarOutputStream(Files.newOutputStream(jars.resolve("own.jar")))) {
      for (Class<?> type : RecordingPlugins.class.getNestMembers()) {
        String entry = type.getName().replace('.', '/') + ".class";
        out.putNextEntry(new JarEntry(entry));
        try (InputStream in = ClassLoader.getSystemResourceAsStream(entry)) {
          in.transferTo(out);
        }
      }
    }
    return jars;
  }

  /** Returns the questions that the policies were asked since the last call. */
  private List<String> questions() throws IOException {
    List<String> lines = Files.readAllLines(directory.resolve("questions"));
    Files.writeString(directory.resolve("questions"), "");
    return lines;
  }

  @ParameterizedTest
  @ArgumentsSource(WantedSubjects.Kinds.class)
  void theyDecideAsInKafka(SubjectKind kind) throws Exception {
    Map<String, String> settings = PluginSubjects.withSasl("PLAIN", "OAUTHBEARER");
    settings.put("create.topic.policy.class.name", RecordingPlugins.Policy.class.getName());
    settings.put("alter.config.policy.class.name", RecordingPlugins.Policy.class.getName());
    settings.put(
        "example.policy.file", Files.createFile(directory.resolve("questions")).toString());
    settings.put("config.providers", "echo");
    settings.put("config.providers.echo.class", RecordingPlugins.Echo.class.getName());
    settings.put("num.partitions", "${echo:numbers:3}");
    String oauth = "listener.name.plaintext.oauthbearer.";
    settings.put(
        oauth + "sasl.jaas.config",
        OAuthBearerLoginModule.class.getName() + " required unsecuredLoginStringClaim_sub=unused;");
    settings.put(
        oauth + "sasl.server.callback.handler.class",
        OAuthBearerValidatorCallbackHandler.class.getName());
    settings.put(
        "listener.name.plaintext.sasl.oauthbearer.jwt.validator.class",
        RecordingPlugins.Validator.class.getName());
    // Kafka's handler demands these settings, although this validator reads none of them.
    settings.putAll(new SignedTokens().nodeSettings(directory));
    try (BrokerProcess broker =
            PluginSubjects.start(kind, directory.resolve("broker"), writeJar(), settings);
        Admin admin = Admin.create(tokenClient(broker.bootstrapServers(), "ok-alice"))) {
      assertThat(createTopic(tokenClient(broker.bootstrapServers(), "alice"), "t"))
          .isEqualTo("SaslAuthenticationException");
      checkNewTopics(admin);
      checkAutomaticCreation(broker, admin);
      checkIncrementalChanges(admin);
      checkReplacement(broker, admin);
    }
  }

  private void checkNewTopics(Admin admin) throws Exception {
    var orders =
        new NewTopic("orders", Optional.empty(), Optional.empty())
            .configs(Map.of("retention.ms", "5000"));
    var results =
        admin
            .createTopics(
                List.of(
                    orders,
                    new NewTopic("t666", Map.of(0, List.of(1))),
                    new NewTopic("no/name", 1, (short) 1)))
            .values();
    Map<String, String> verdicts = new HashMap<>();
    for (var result : results.entrySet()) {
      verdicts.put(result.getKey(), verdict(result.getValue()::get));
    }
    assertThat(verdicts)
        .isEqualTo(
            Map.of("orders", ALLOWED, "t666", VIOLATION, "no/name", "InvalidTopicException"));
    assertThat(questions())
        .containsExactlyInAnyOrder(
            "alter TOPIC orders {retention.ms=5000}",
            "create orders 3 1 null {retention.ms=5000}",
            "create t666 null null {0=[1]} {}");

    var onlyValidate = new CreateTopicsOptions().validateOnly(true);
    assertThat(
            verdict(() ->
                admin
                    .createTopics(List.of(new NewTopic("t", 666, (short) 1)), onlyValidate)
                    .all()
                    .get()))
        .isEqualTo(VIOLATION);
    assertThat(
            verdict(() ->
                admin
                    .createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1)))), onlyValidate)
                    .all()
                    .get()))
        .isEqualTo(ALLOWED);
    assertThat(verdict(() -> admin.createTopics(List.of(orders)).all().get()))
        .isEqualTo("TopicExistsException");
    assertThat(questions())
        .containsExactly("create t 666 1 null {}", "create t null null {0=[1]} {}");
  }

  private static RawClient connect(BrokerProcess broker) throws IOException {
    RawClient client = RawClient.connect(broker.address());
    RawSasl.handshake(client, "PLAIN");
    var login = new SaslAuthenticateRequestData().setAuthBytes(RawSasl.bytes("\0alice\0alice"));
    client.call(ApiKeys.SASL_AUTHENTICATE, 2, login, SaslAuthenticateResponseData.class);
    return client;
  }

  private void checkAutomaticCreation(BrokerProcess broker, Admin admin) throws Exception {
    try (RawClient client = connect(broker)) {
      var request = new MetadataRequest.Builder(List.of("auto666", "auto"), true).build().data();
      client.call(ApiKeys.METADATA, 12, request, MetadataResponseData.class);
    }
    Await.until(
        "a topic is created", 30_000, () -> admin.listTopics().names().get().contains("auto"));
    assertThat(admin.listTopics().names().get()).containsExactlyInAnyOrder("orders", "auto");
    assertThat(questions()).contains("create auto666 3 1 null {}", "create auto 3 1 null {}");
  }

  private static String alter(
      Admin admin, ConfigResource resource, boolean onlyValidate, AlterConfigOp... operations)
      throws Exception {
    return verdict(() ->
        admin
            .incrementalAlterConfigs(
                Map.of(resource, List.of(operations)),
                new AlterConfigsOptions().validateOnly(onlyValidate))
            .all()
            .get());
  }

  private static AlterConfigOp operation(OpType type, String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), type);
  }

  private void checkIncrementalChanges(Admin admin) throws Exception {
    assertThat(alter(admin, ORDERS, false, operation(OpType.SET, "retention.ms", "666")))
        .isEqualTo(VIOLATION);
    assertThat(alter(admin, ORDERS, true, operation(OpType.SET, "retention.ms", "6660")))
        .isEqualTo(VIOLATION);
    assertThat(alter(admin, ORDERS, true, operation(OpType.DELETE, "retention.ms", "")))
        .isEqualTo(ALLOWED);
    assertThat(alter(admin, ORDERS, false, operation(OpType.SET, "retention.ms", "soon")))
        .isEqualTo("InvalidConfigurationException");
    assertThat(
            alter(
                admin,
                ORDERS,
                false,
                operation(OpType.SET, "retention.ms", "5000"),
                operation(OpType.APPEND, "cleanup.policy", "compact")))
        .isEqualTo(ALLOWED);
    var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
    for (int i = 0; i < 2; i++) {
      assertThat(alter(admin, brokers, false, operation(OpType.SET, "log.retention.ms", "7000")))
          .isEqualTo(ALLOWED);
    }
    assertThat(questions())
        .containsExactly(
            "alter TOPIC orders {retention.ms=666}",
            "alter TOPIC orders {retention.ms=6660}",
            "alter TOPIC orders {retention.ms=null}",
            "alter TOPIC orders {cleanup.policy=delete,compact}",
            "alter BROKER  {log.retention.ms=7000}",
            "alter BROKER  {log.retention.ms=7000}");
  }

  /**
   * The old API deletes the settings that it omits, and Kafka does not show those to the policy.
   */
  private void checkReplacement(BrokerProcess broker, Admin admin) throws Exception {
    try (RawClient client = connect(broker)) {
      for (String value : List.of("666", "8000")) {
        var config =
            new AlterConfigsRequest.Config(
                List.of(new AlterConfigsRequest.ConfigEntry("retention.ms", value)));
        var request = new AlterConfigsRequest.Builder(Map.of(ORDERS, config), false).build().data();
        var response =
            client
                .call(ApiKeys.ALTER_CONFIGS, 2, request, AlterConfigsResponseData.class)
                .responses()
                .getFirst();
        assertThat(Errors.forCode(response.errorCode()))
            .isEqualTo(value.equals("666") ? Errors.POLICY_VIOLATION : Errors.NONE);
      }
    }
    assertThat(questions())
        .containsExactly(
            "alter TOPIC orders {retention.ms=666}", "alter TOPIC orders {retention.ms=8000}");
    Await.until(
        "the value is stored",
        30_000,
        () ->
            Objects.requireNonNull(admin.describeConfigs(List.of(ORDERS)).all().get().get(ORDERS))
                .get("retention.ms")
                .value()
                .equals("8000"));
  }

  @Test
  void aNodeWithoutPluginsLoadsNoneOfTheCodeThatRunsThem() throws Exception {
    Path loaded = directory.resolve("classes.log");
    List<String> options =
        List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xlog:class+load:file=" + loaded);
    Map<String, String> settings = PluginSubjects.withSasl("PLAIN");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    try (BrokerProcess broker =
        BrokerProcess.barnabas(
            ClassPaths.ofBuild(), directory.resolve("broker"), options, settings)) {
      Map<String, Object> admin = plainClient(broker.bootstrapServers(), "admin");
      assertThat(List.of(createTopic(admin, "t"), write(admin, "t"), read(admin, "t", "g")))
          .containsOnly(ALLOWED);
    }
    // Only the classes of that module start threads for plug-ins.
    assertThat(Files.readString(loaded))
        .contains("io.barnabas.server.Node ")
        .doesNotContain(
            "io.barnabas.plugins.",
            "PluginAdmission",
            "PluginCheck",
            "PolicyCheck",
            "PrincipalBuilding");
  }
}
