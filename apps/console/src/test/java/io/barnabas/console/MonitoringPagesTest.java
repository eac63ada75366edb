package io.barnabas.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.net.http.HttpServer;
import io.barnabas.net.http.Reply;
import io.barnabas.server.NodeWatch;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Page;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
        world.run(() -> {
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

  @Test
  void theConsoleCanHaveAnAddressOfItsOwn() {
    String session = Page.request("GET /api/v1/session", "", "Host: localhost");
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    InetSocketAddress monitoring = new InetSocketAddress(InetAddress.getLoopbackAddress(), 9404);
    InetSocketAddress browsers = new InetSocketAddress(InetAddress.getLoopbackAddress(), 9405);
    Map<String, String> apart = Map.of("console.http.listener", "http://127.0.0.1:9405");
    Map<String, String> alone = new HashMap<>(apart);
    alone.put("http.listener", "");
    RunEnd end =
        world.run(() -> {
          try (Console _ =
              Console.start(world, ConsoleSettings.CATALOG.parse(apart), new NodeWatch())) {
            assertThat(Page.get(world, monitoring, "/metrics").status()).isEqualTo(200);
            assertThat(Page.exchange(world, monitoring, session)).startsWith("HTTP/1.1 404");
            assertThat(Page.exchange(world, browsers, session)).startsWith("HTTP/1.1 200");
            for (String path : List.of("/metrics", "/status", "/ready", "/in-sync", "/live")) {
              assertThat(Page.get(world, browsers, path).status()).as(path).isEqualTo(404);
            }
          }
          try (Console console =
              Console.start(world, ConsoleSettings.CATALOG.parse(alone), new NodeWatch())) {
            assertThat(console.address()).isEmpty();
            assertThat(Page.exchange(world, browsers, session)).startsWith("HTTP/1.1 200");
          }
          NodeSettings same =
              ConsoleSettings.CATALOG.parse(
                  Map.of("console.http.listener", "http://127.0.0.1:9404"));
          assertThatThrownBy(() -> Console.start(world, same, new NodeWatch()))
              .hasMessageContaining("of console.http.listener cannot be used");
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void scrapesThatAreNotReadGiveWayToANewOne() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 9404);
    Reply.Body metrics = target -> target.write(ByteBuffer.allocate(2 << 20));
    RunEnd end =
        world.run(() -> {
          Health health = new Health(ConsoleSettings.CATALOG.parse(Map.of()), new NodeWatch());
          MonitoringPages pages = new MonitoringPages(world, health, metrics, _ -> true);
          try (HttpServer _ = new HttpServer(world, world.network().listen(address), pages)) {
            for (int i = 0; i < 2 * MonitoringPages.MAX_SCRAPES; i++) {
              world
                  .network()
                  .connect(address, TimeUnit.SECONDS.toNanos(1))
                  .write(UTF_8.encode("GET /metrics HTTP/1.1\r\n\r\n"));
            }
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            assertThat(Page.get(world, address, "/metrics").status()).isEqualTo(200);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
