package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.TlsStores;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The listener and protocol that an authorizer is told for users of the console and the registry.
 */
class HttpOriginsTest {
  private static final String USER = "A@1";
  private static final String PASSWORD = ClientAccess.passwordOf(USER);

  @TempDir private Path directory = Path.of("target");

  private ConsoleNode start(String clientsProtocol, Map<String, String> more) throws Exception {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("listeners", "INTERNAL://127.0.0.1:0,CLIENTS://127.0.0.1:0");
    settings.put("inter.broker.listener.name", "INTERNAL");
    settings.put(
        "listener.security.protocol.map", "INTERNAL:SASL_PLAINTEXT,CLIENTS:" + clientsProtocol);
    settings.put("sasl.enabled.mechanisms", "PLAIN");
    settings.put("listener.name.internal.plain.sasl.jaas.config", AuthorizerTraffic.jaasText(1));
    if (clientsProtocol.startsWith("SASL")) {
      settings.put("listener.name.clients.plain.sasl.jaas.config", AuthorizerTraffic.jaasText(1));
    }
    settings.put("super.users", "User:admin");
    settings.put("authorizer.class.name", RecordingAuthorizer.class.getName());
    settings.put("plugin.path", RecordingAuthorizer.writeJar(directory).toString());
    settings.put(RecordingAuthorizer.FILE_SETTING, Files.createFile(callsFile()).toString());
    return ConsoleNode.begin(directory.resolve("data"), settings);
  }

  private Path callsFile() {
    return directory.resolve("calls");
  }

  /** Returns the listeners and protocols of the authorizer's calls since the last time. */
  private Set<String> origins() throws IOException {
    Set<String> origins =
        Files.readAllLines(callsFile()).stream()
            .map(line -> line.split("\t", -1)[3].split(" ", -1)[2])
            .collect(Collectors.toSet());
    Files.writeString(callsFile(), "");
    return origins;
  }

  @Test
  void usersOfTheConsoleAndTheRegistryKeepTheirOrigin() throws Exception {
    TlsStores stores = TlsStores.create(directory.resolve("keys"));
    String registry = "https://127.0.0.1:" + FreePorts.one();
    Map<String, String> settings = new HashMap<>(stores.showing());
    settings.put("schema.registry.listener", registry);
    try (ConsoleNode node = start("SASL_PLAINTEXT", settings)) {
      ConsoleClient console = ConsoleClient.of(node.awaitUrl()).as(USER, PASSWORD);
      assertThat(register(registry, stores).statusCode()).isEqualTo(200);
      assertThat(origins()).containsExactly("SchemaRegistry:SASL_SSL");

      assertThat(console.get("/subjects").ok()).contains("orders-value");
      assertThat(origins()).containsExactly("CLIENTS:SASL_PLAINTEXT");
    }
  }

  private static HttpResponse<String> register(String registry, TlsStores stores) throws Exception {
    String credentials =
        Base64.getEncoder().encodeToString((USER + ":" + PASSWORD).getBytes(UTF_8));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(registry + "/subjects/orders-value/versions"))
            .header("Authorization", "Basic " + credentials)
            .POST(HttpRequest.BodyPublishers.ofString("{\"schema\":\"\\\"string\\\"\"}"))
            .build();
    try (DefaultSslEngineFactory tls = new DefaultSslEngineFactory()) {
      tls.configure(new ConfigDef().withClientSslSupport().parse(stores.trusting()));
      try (HttpClient http = HttpClient.newBuilder().sslContext(tls.sslContext()).build()) {
        return http.send(request, HttpResponse.BodyHandlers.ofString());
      }
    }
  }

  @Test
  void theConsoleLendsNoUserTheInterBrokerListener() throws Exception {
    try (ConsoleNode node = start("PLAINTEXT", Map.of())) {
      var response = ConsoleClient.of(node.awaitUrl()).as(USER, PASSWORD).get("/topics");
      assertThat(response.status()).as(response.body()).isEqualTo(403);
      assertThat(response.body()).contains("console.listener.name");
      assertThat(origins()).isEmpty();
    }
  }
}
