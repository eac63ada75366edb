package io.barnabas.conformance;

import static io.barnabas.conformance.PluginSubjects.ALLOWED;
import static io.barnabas.conformance.PluginSubjects.createTopic;
import static io.barnabas.conformance.PluginSubjects.plainClient;
import static io.barnabas.conformance.PluginSubjects.read;
import static io.barnabas.conformance.PluginSubjects.verdict;
import static io.barnabas.conformance.PluginSubjects.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawSasl;
import java.io.IOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ArgumentsSource;

/**
 * The authorizer for the Open Policy Agent, as the jar of Maven Central, against a mock of that
 * server.
 */
class OpaAuthorizerTest {
  private static final Pattern ACTION =
      Pattern.compile(
          "\"resourceType\":\"(\\w+)\",\"name\":\"([^\"]*)\".*\"operation\":\"(\\w+)\"");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory = Path.of("target");

  /** What the policy allows, as operation, resource type and name. */
  private final Set<String> allowed = ConcurrentHashMap.newKeySet();

  /** The latest input of the policy for each such action. */
  private final Map<String, String> inputs = new ConcurrentHashMap<>();

  private final AtomicInteger reads = new AtomicInteger();

  private void decide(HttpExchange exchange) throws IOException {
    String input = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    Matcher found = ACTION.matcher(input);
    String action =
        found.find() ? String.join(" ", found.group(3), found.group(1), found.group(2)) : "";
    inputs.put(action, input);
    boolean isAllowed = allowed.contains(action);
    if (action.equals("READ TOPIC orders")) {
      reads.incrementAndGet();
    }
    MockKeycloak.respond(exchange, 200, "{\"result\":%s}".formatted(isAllowed));
  }

  @ParameterizedTest
  @ArgumentsSource(WantedSubjects.Kinds.class)
  void thePolicyGetsTheSameInputAndDecides(SubjectKind kind) throws Exception {
    HttpServer opa =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/allow", this::decide);
    opa.start();
    Map<String, String> settings = PluginSubjects.withSasl("PLAIN");
    settings.put("authorizer.class.name", "org.openpolicyagent.kafka.OpaAuthorizer");
    settings.put(
        "opa.authorizer.url", "http://127.0.0.1:%s/allow".formatted(opa.getAddress().getPort()));
    settings.put("opa.authorizer.cache.expire.after.seconds", "0");
    try (AutoCloseable _ = () -> opa.stop(0);
        BrokerProcess broker =
            PluginSubjects.start(kind, directory, PluginSubjects.jarsOf("opa"), settings);
        Admin admin = Admin.create(plainClient(broker.bootstrapServers(), "admin"))) {
      Map<String, Object> alice = plainClient(broker.bootstrapServers(), "alice");
      alice.put("client.id", "shop");
      assertThat(createTopic(alice, "orders")).isEqualTo("TopicAuthorizationException");
      allowed.addAll(List.of("CREATE TOPIC orders", "DESCRIBE TOPIC orders", "WRITE TOPIC orders"));
      assertThat(createTopic(alice, "orders")).isEqualTo(ALLOWED);
      assertThat(write(alice, "orders")).isEqualTo("ClusterAuthorizationException");
      // An idempotent producer needs WRITE on any topic, which the authorizer asks with an empty
      // name.
      allowed.add("WRITE TOPIC ");
      assertThat(write(alice, "orders")).isEqualTo(ALLOWED);
      assertWriteInput(Objects.requireNonNull(inputs.get("WRITE TOPIC orders")));

      assertThat(read(alice, "orders", "g")).isEqualTo("GroupAuthorizationException");
      allowed.addAll(List.of("DESCRIBE GROUP g", "READ GROUP g"));
      assertThat(read(alice, "orders", "g")).isEqualTo("TopicAuthorizationException");
      allowed.add("READ TOPIC orders");
      assertThat(read(alice, "orders", "g")).isEqualTo(ALLOWED);

      admin.createTopics(List.of(new NewTopic("salaries", 1, (short) 1))).all().get();
      try (Admin own = Admin.create(alice)) {
        assertThat(own.listTopics().names().get()).containsExactly("orders");
      }
      assertThat(verdict(() -> admin.describeAcls(AclBindingFilter.ANY).values().get()))
          .isEqualTo("UnknownServerException");
      if (kind == SubjectKind.BARNABAS) {
        assertARevocationStopsAWaitingFetch(broker);
        assertExportAndApplyWorkWithoutAcls(broker);
      }
    }
  }

  private void assertExportAndApplyWorkWithoutAcls(BrokerProcess broker) throws Exception {
    Properties admin = new Properties();
    plainClient(broker.bootstrapServers(), "admin")
        .forEach((key, value) -> admin.put(key, value.toString()));
    Path config = directory.resolve("admin.properties");
    try (Writer writer = Files.newBufferedWriter(config)) {
      admin.store(writer, "");
    }
    Path quota =
        Files.writeString(
            directory.resolve("quota.yaml"), "users: {bob: {quotas: {producer_byte_rate: 4096}}}");
    Path acl =
        Files.writeString(
            directory.resolve("acl.yaml"),
            "users: {bob: {acls: [{allow: [read], topic: orders}]}}");

    assertThat(command(config, "apply", quota.toString()).exitCode()).isZero();
    assertThat(command(config, "apply", acl.toString()).errors()).contains("Take the ACLs out");
    CommandLine.Result export = command(config, "export");
    assertThat(export.output()).contains("salaries", "producer_byte_rate");
    assertThat(export.errors()).contains("The file has no ACLs.");
  }

  private CommandLine.Result command(Path config, String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--client-config", config.toString()));
    return CommandLine.end(directory, CommandLine.begin(directory, all));
  }

  private static void assertWriteInput(String input) {
    assertThat(input.replaceAll("\"(connectionId|correlationId)\":[^,]+,", ""))
        .isEqualToIgnoringWhitespace(
            """
            {"input":{"requestContext":{"clientAddress":"/127.0.0.1",
              "clientInformation":{"softwareName":"apache-kafka-java","softwareVersion":"%s"},
              "header":{"name":{"clientId":"shop","requestApiKey":0,"requestApiVersion":%s},
               "headerVersion":2},
              "listenerName":"PLAINTEXT","principal":{"principalType":"User","name":"alice"},
              "securityProtocol":"SASL_PLAINTEXT"},
             "action":{"resourcePattern":{"resourceType":"TOPIC","name":"orders",
               "patternType":"LITERAL","unknown":false},
              "operation":"WRITE","resourceReferenceCount":1,
              "logIfAllowed":true,"logIfDenied":true}}}\
            """
                .formatted(AppInfoParser.getVersion(), ApiKeys.PRODUCE.latestVersion()));
  }

  /** Kafka asks only when a fetch arrives, and so would return the record that ends the wait. */
  private void assertARevocationStopsAWaitingFetch(BrokerProcess broker) throws Exception {
    try (RawClient client = RawClient.connect(broker.address());
        var waiting = Executors.newVirtualThreadPerTaskExecutor()) {
      RawSasl.handshake(client, "PLAIN");
      var login = new SaslAuthenticateRequestData().setAuthBytes(RawSasl.bytes("\0alice\0alice"));
      client.call(ApiKeys.SASL_AUTHENTICATE, 2, login, SaslAuthenticateResponseData.class);
      var fetch =
          Requests.fetch(new Subject.Topic("orders", Uuid.ZERO_UUID), 0, 1)
              .setMinBytes(1)
              .setMaxWaitMs(30_000);
      int before = reads.get();
      Future<FetchResponseData> response =
          waiting.submit(() -> client.call(ApiKeys.FETCH, 12, fetch, FetchResponseData.class));
      Await.until("the fetch is authorized", 30_000, () -> reads.get() > before);
      allowed.remove("READ TOPIC orders");
      assertThat(write(plainClient(broker.bootstrapServers(), "admin"), "orders"))
          .isEqualTo(ALLOWED);
      assertThat(Errors.forCode(Requests.only(response.get()).errorCode()))
          .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
    }
  }
}
