package io.barnabas.conformance;

import static io.barnabas.conformance.PluginSubjects.ALLOWED;
import static io.barnabas.conformance.PluginSubjects.copyJars;
import static io.barnabas.conformance.PluginSubjects.createTopic;
import static io.barnabas.conformance.PluginSubjects.tokenClient;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.JavaProcess;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plug-ins of the manual, whose versions of Jackson differ, in one plugin.path. */
class SeveralPluginsTest {
  private static final String OPA = "org.openpolicyagent.kafka.OpaAuthorizer";
  private static final String HANDLER =
      "listener.name.plaintext.oauthbearer.sasl.server.callback.handler.class";
  private static final String VALIDATOR =
      MockKeycloak.SERVER + "JaasServerOauthValidatorCallbackHandler";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory = Path.of("target");

  @ParameterizedTest
  @CsvSource({"opa, the OPA authorizer", "strimzi, Strimzi", "ranger, Apache Ranger"})
  void theTestedJarsAreThoseOfTheManual(String plugin, String title) throws IOException {
    String row =
        Files.readAllLines(PluginSubjects.MANUAL).stream()
            .filter(line -> line.startsWith("| " + title))
            .findFirst()
            .orElseThrow();
    assertThat(PluginSubjects.jarsOf(plugin).toFile().list())
        .containsExactlyInAnyOrderElementsOf(
            Pattern.compile("[\\w.-]+:([\\w.-]+):([\\w.-]+)")
                .matcher(row)
                .results()
                .map(jar -> "%s-%s.jar".formatted(jar.group(1), jar.group(2)))
                .toList());
  }

  @Test
  void opaAuthorizesTheUsersOfStrimziAndACommandLogsInWithStrimzi() throws Exception {
    HttpServer opa =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0,
            "/allow",
            exchange -> {
              String input = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
              boolean isAllowed = input.contains("\"name\":\"alice\"");
              MockKeycloak.respond(exchange, 200, "{\"result\":%s}".formatted(isAllowed));
            });
    opa.start();
    try (AutoCloseable _ = () -> opa.stop(0);
        var issuer = new MockKeycloak();
        BrokerProcess node =
            PluginSubjects.start(
                SubjectKind.BARNABAS,
                directory.resolve("node"),
                PluginSubjects.jarsOf(""),
                settings(opa, issuer))) {
      String servers = node.bootstrapServers();
      assertThat(createTopic(tokenClient(servers, issuer.token("alice")), "orders"))
          .isEqualTo(ALLOWED);
      assertThat(createTopic(tokenClient(servers, issuer.token("bob")), "salaries"))
          .isEqualTo("TopicAuthorizationException");

      CommandLine.Result listed = listTopics(servers, issuer, PluginSubjects.jarsOf("strimzi/*"));
      assertThat(listed.output()).as(listed.errors()).contains("orders");
      assertThat(listTopics(servers, issuer, directory).errors())
          .contains("JaasClientOauthLoginCallbackHandler could not be found", "from CLASSPATH");
    }
  }

  private static Map<String, String> settings(HttpServer opa, MockKeycloak issuer) {
    Map<String, String> settings = PluginSubjects.withSasl("OAUTHBEARER");
    settings.put("authorizer.class.name", OPA);
    settings.put(
        "opa.authorizer.url", "http://127.0.0.1:%s/allow".formatted(opa.getAddress().getPort()));
    settings.put("principal.builder.class", MockKeycloak.SERVER + "OAuthKafkaPrincipalBuilder");
    settings.put(HANDLER, VALIDATOR);
    settings.put(
        "listener.name.plaintext.oauthbearer.sasl.jaas.config",
        "%s required %s;"
            .formatted(OAuthBearerLoginModule.class.getName(), issuer.validatorOptions()));
    return settings;
  }

  private CommandLine.Result listTopics(String servers, MockKeycloak issuer, Path classPath)
      throws Exception {
    Path config =
        Files.writeString(
            directory.resolve("alice.properties"),
            """
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=OAUTHBEARER
            sasl.login.callback.handler.class=\
            io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler
            sasl.jaas.config=%s required oauth.client.id=alice oauth.client.secret=alice \
            oauth.token.endpoint.uri="%s";
            """
                .formatted(OAuthBearerLoginModule.class.getName(), issuer.url("/token")));
    String barnabas = ClassPaths.ofBuild().barnabas();
    var command =
        new ProcessBuilder(
                JavaProcess.command(
                    StartCache.options(barnabas),
                    barnabas,
                    "io.barnabas.cli.Main",
                    List.of("topics", "list", "-b", servers, "--client-config", config.toString())))
            .redirectOutput(directory.resolve("out").toFile())
            .redirectError(directory.resolve("err").toFile());
    command.environment().put("CLASSPATH", classPath.toString());
    return CommandLine.end(directory, command.start());
  }

  private Path subdirectory(String name) throws IOException {
    return Files.createDirectories(directory.resolve("plugins").resolve(name));
  }

  private CommandLine.Result check(String... lines) throws Exception {
    String text = "plugin.path=%s\n%s\n".formatted(subdirectory(""), String.join("\n", lines));
    Path file = Files.writeString(directory.resolve("node.properties"), text);
    return CommandLine.runProcess(
        directory, new byte[0], List.of("config", "check", file.toString()));
  }

  @Test
  void configCheckFindsThatOpaLacksJackson() throws Exception {
    copyJars("opa", subdirectory("opa"), jar -> !jar.startsWith("jackson-databind"));
    CommandLine.Result result = check("authorizer.class.name=" + OPA);
    assertThat(result.exitCode()).isOne();
    assertThat(result.output().replaceAll("\\s+", " "))
        .contains("needs the class com.fasterxml.jackson.databind.", "plugins/opa.");
  }

  @Test
  void configCheckWarnsThatAHandlerLacksALibrary() throws Exception {
    copyJars("strimzi", subdirectory("strimzi"), jar -> !jar.startsWith("nimbus"));
    CommandLine.Result result =
        check(
            "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=OAUTHBEARER",
            HANDLER + "=" + VALIDATOR);
    assertThat(result.exitCode()).as(result.output()).isZero();
    assertThat(result.errors()).contains("refers to the class com.nimbusds.", "plugins/strimzi.");
  }

  /** Every class exists, but OPA's module for Scala refuses an older Jackson when it first runs. */
  @Test
  void aNodeWhoseAuthorizerHasAnUnfitLibraryNeverBecomesReady() throws Exception {
    copyJars("opa", subdirectory("opa"), jar -> !jar.startsWith("jackson-databind"));
    copyJars("strimzi", subdirectory("opa"), jar -> jar.startsWith("jackson-databind"));
    String http = "http://127.0.0.1:" + FreePorts.one();
    Path file =
        Files.write(
            directory.resolve("node.properties"),
            List.of(
                "listeners=PLAINTEXT://127.0.0.1:0",
                "http.listener=" + http,
                "log.dirs=" + directory.resolve("data"),
                "plugin.path=" + subdirectory(""),
                "authorizer.class.name=" + OPA,
                "opa.authorizer.url=%s/allow".formatted(http)));
    Process node = CommandLine.begin(directory, List.of("start", file.toString()));
    try (HttpClient client = HttpClient.newHttpClient()) {
      Await.until(
          "the trial has failed",
          120_000,
          () -> Files.readString(directory.resolve("err")).contains("could not start"));
      var ready = HttpRequest.newBuilder(URI.create(http + "/ready")).build();
      Await.until(
          "the probe gives the reason",
          60_000,
          () ->
              client
                  .send(ready, HttpResponse.BodyHandlers.ofString())
                  .body()
                  .contains("Scala module"));
      assertThat(client.send(ready, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(503);
    } finally {
      node.destroy();
    }
    assertThat(CommandLine.end(directory, node).output()).doesNotContain("ready node.id");
  }
}
