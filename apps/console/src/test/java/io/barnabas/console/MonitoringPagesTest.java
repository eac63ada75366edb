package io.barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.console.http.Page;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What scrapers and health checks get from a node that has not begun to start. */
class MonitoringPagesTest {
  private static final Map<String, String> LOOPBACK =
      Map.of("console.host.names", "proxy.example.org");
  private static final Map<String, String> OPEN = Map.of("http.listener", "http://:9404");

  private static String response(Map<String, String> given, String request) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    StringBuilder response = new StringBuilder();
    RunEnd end =
        world.run(
            () -> {
              NodeSettings settings = ConsoleSettings.CATALOG.parse(given);
              try (Console console = Console.start(world, settings, new NodeWatch())) {
                response.append(Page.exchange(world, console.address().orElseThrow(), request));
              }
            });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    return response.toString();
  }

  @ParameterizedTest
  @CsvSource({
    "evil.example.org:9404, 421",
    "localhost.example.org, 421",
    "127.0.0.1.example.org., 421",
    "Proxy.example.org:9404, 200",
    "LocalHost.:9404, 200",
    "127.0.0.1:9404, 200",
    "[::ffff:127.0.0.1]:9404, 200",
    "host.docker.internal:9404, 200"
  })
  void aLoopbackListenerRefusesPublicNamesAndOthersTakeAny(String host, int status) {
    String request = "GET /status HTTP/1.1\r\nhost: " + host + "\r\n\r\n";
    assertThat(Page.parse(response(LOOPBACK, request)).status()).isEqualTo(status);
    assertThat(Page.parse(response(OPEN, request)).status()).isEqualTo(200);
  }

  @Test
  void onlyReadingIsServed() {
    assertThat(response(OPEN, "POST /live HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 405 ");
  }

  @Test
  void theRootIsTheConsoleOnlyForBrowsersAndOnlyIfItIsEnabled() {
    String request = "GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAccept: %s\r\n\r\n";
    assertThat(response(OPEN, request.formatted("text/html"))).contains("<html");
    assertThat(response(OPEN, request.formatted("*/*"))).contains("/live ").doesNotContain("<html");
    Map<String, String> off = Map.of("console.enable", "false");
    assertThat(response(off, request.formatted("text/html"))).contains("/live ");
    assertThat(response(off, "GET /api/v1/session HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 404 ");
  }

  @Test
  void theApiSaysThatTheNodeIsStarting() {
    String request = "GET /api/v1/session HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    assertThat(response(LOOPBACK, request))
        .contains("\"state\":false", "\"refusal\":\"The node is starting.\"");
  }
}
