package io.barnabas.conformance;

import static io.barnabas.conformance.PluginSubjects.ALLOWED;
import static io.barnabas.conformance.PluginSubjects.createTopic;
import static io.barnabas.conformance.PluginSubjects.plainClient;
import static io.barnabas.conformance.PluginSubjects.read;
import static io.barnabas.conformance.PluginSubjects.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Apache Ranger's authorizer against a mock of its server, with the manual's jars and files, on the
 * modules of the packaged Java runtime.
 */
class RangerAuthorizerTest {
  private static final String SERVICE = "kafka_prod";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory = Path.of("target");

  private static String policies() {
    String resources =
        Stream.of("topic", "consumergroup", "cluster")
            .map(
                "{\"name\":\"%s\",\"level\":1,\"matcherOptions\":{\"wildCard\":\"true\"}}"
                    ::formatted)
            .collect(Collectors.joining(","));
    String accessTypes =
        Stream.of("create", "describe", "publish", "consume", "idempotent_write")
            .map("{\"name\":\"%s\"}"::formatted)
            .collect(Collectors.joining(","));
    return """
    {"serviceName":"%s","serviceId":1,"policyVersion":1,"policies":[%s,%s,%s],
     "serviceDef":{"name":"kafka","resources":[%s],"accessTypes":[%s]}}\
    """
        .formatted(
            SERVICE,
            allowAlice(1, "topic", "orders*", "create", "describe", "publish", "consume"),
            allowAlice(2, "consumergroup", "shop", "describe", "consume"),
            allowAlice(3, "cluster", "*", "idempotent_write"),
            resources,
            accessTypes);
  }

  private static String allowAlice(int id, String type, String name, String... accesses) {
    return """
    {"id":%s,"service":"%s","name":"%s","isEnabled":true,"resources":{"%s":{"values":["%s"]}},
     "policyItems":[{"users":["alice"],"accesses":[%s]}]}\
    """
        .formatted(
            id,
            SERVICE,
            type,
            type,
            name,
            Stream.of(accesses)
                .map("{\"type\":\"%s\",\"isAllowed\":true}"::formatted)
                .collect(Collectors.joining(",")));
  }

  private static HttpServer startRanger() throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    String roles =
        "{\"serviceName\":\"%s\",\"roleVersion\":1,\"rangerRoles\":[]}".formatted(SERVICE);
    server.createContext(
        "/service/plugins/policies/download/" + SERVICE,
        exchange -> MockKeycloak.respond(exchange, 200, policies()));
    server.createContext(
        "/service/roles/download/" + SERVICE,
        exchange -> MockKeycloak.respond(exchange, 200, roles));
    server.start();
    return server;
  }

  /** Puts the manual's two files beside the jars, and returns the value of plugin.path. */
  private Path install(int rangerPort) throws IOException {
    Path plugin = Files.createDirectories(directory.resolve("plugins/ranger"));
    PluginSubjects.copyJars("ranger", plugin, _ -> true);
    List<MatchResult> files =
        Pattern.compile("(?s)`(ranger-kafka-\\w+\\.xml)`.*?```xml\n(.*?)```")
            .matcher(Files.readString(PluginSubjects.MANUAL))
            .results()
            .toList();
    assertThat(files).hasSize(2);
    for (MatchResult file : files) {
      Files.writeString(
          plugin.resolve(file.group(1)),
          file.group(2)
              .replace("http://ranger.example.org:6080", "http://127.0.0.1:" + rangerPort)
              .replace("/var/lib/barnabas-ranger", directory.resolve("cache").toString()));
    }
    return directory.resolve("plugins");
  }

  @Test
  void rangersPoliciesDecideAndItsAuditLogHasTheDenial() throws Exception {
    HttpServer ranger = startRanger();
    Map<String, String> settings = PluginSubjects.withSasl("PLAIN");
    settings.computeIfPresent(
        "listener.name.plaintext.plain.sasl.jaas.config",
        (_, text) -> text.replace(";", " user_bob=bob;"));
    settings.put("plugin.path", install(ranger.getAddress().getPort()).toString());
    settings.put(
        "authorizer.class.name",
        "org.apache.ranger.authorization.kafka.authorizer.RangerKafkaAuthorizer");
    List<String> options =
        List.of(PackagedRuntime.limitModules(), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    try (AutoCloseable _ = () -> ranger.stop(0);
        BrokerProcess node =
            BrokerProcess.barnabas(
                ClassPaths.ofBuild(), directory.resolve("node"), options, settings)) {
      Map<String, Object> alice = plainClient(node.bootstrapServers(), "alice");
      Map<String, Object> bob = plainClient(node.bootstrapServers(), "bob");
      assertThat(createTopic(alice, "orders")).isEqualTo(ALLOWED);
      assertThat(createTopic(alice, "salaries")).isEqualTo("TopicAuthorizationException");
      assertThat(write(alice, "orders")).isEqualTo(ALLOWED);
      assertThat(write(bob, "orders")).endsWith("AuthorizationException");
      assertThat(read(alice, "orders", "shop")).isEqualTo(ALLOWED);
      assertThat(read(alice, "orders", "other")).isEqualTo("GroupAuthorizationException");
      Await.until("Ranger logs it", 60_000, () -> node.output().contains("\"reqUser\":\"bob\""));
    }
  }
}
