package io.barnabas.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.Connection;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Good and bad requests, and clients that do not go on. */
class HttpServerTest {
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 9404);
  private static final int LONG_PAGE_PARTS = 1_000;

  private interface Body {
    void run(World world) throws Exception;
  }

  private static void run(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(
            world.run(
                () -> {
                  try (HttpServer _ =
                      new HttpServer(
                          world,
                          world.network().listen(ADDRESS),
                          "node.example.org",
                          HttpServerTest::answer)) {
                    body.run(world);
                  }
                }))
        .isEqualTo(RunEnd.FINISHED);
  }

  private static void answer(String path, Reply reply) throws IOException {
    switch (path) {
      case "/json" -> reply.json(Map.of("text", "a \"quoted\"\n\\ text"));
      case "/long" ->
          reply.onPlatformThread(
              target -> {
                for (int i = 0; i < LONG_PAGE_PARTS; i++) {
                  target.write(ByteBuffer.wrap(new byte[] {'a', '\r', '\n'}));
                }
              });
      case "/endless" ->
          reply.onPlatformThread(
              target -> {
                while (true) {
                  target.write(ByteBuffer.allocate(1 << 16));
                }
              });
      default -> reply.text(Reply.OK, "It is " + path);
    }
  }

  private static Page sent(World world, String request) throws Exception {
    return Page.parse(Page.exchange(world, ADDRESS, request));
  }

  @Test
  void whatProgramsAskForIsAnswered() {
    run(
        world -> {
          assertThat(Page.get(world, ADDRESS, "/a?b=c")).isEqualTo(new Page(200, "It is /a"));
          assertThat(Page.get(world, ADDRESS, "/json"))
              .isEqualTo(new Page(200, "{\"text\":\"a \\\"quoted\\\"\\n\\\\ text\"}\n"));
          Page longPage = new Page(200, "a\r\n".repeat(LONG_PAGE_PARTS));
          assertThat(Page.get(world, ADDRESS, "/long")).isEqualTo(longPage);
          assertThat(sent(world, "GET /long HTTP/1.0\r\n\r\n")).isEqualTo(longPage);
          assertThat(sent(world, "HEAD /a HTTP/1.1\r\nHost: a\r\n\r\n"))
              .isEqualTo(new Page(200, ""));
        });
  }

  @Test
  void whatIsNoRequestToReadIsRefused() {
    run(
        world -> {
          assertThat(sent(world, "POST / HTTP/1.1\r\n\r\n").status()).isEqualTo(405);
          assertThat(sent(world, "\u0016\u0003\u0001 TLS\r\n\r\n").status()).isEqualTo(400);
          assertThat(sent(world, "GET / HTTP/1.1\r\nA: " + "b".repeat(20_000)).status())
              .isEqualTo(400);
          assertThat(Page.get(world, ADDRESS, "/a").status()).isEqualTo(200);
        });
  }

  /** Such as a body, or the rest of the request by which commands recognize a port. */
  @Test
  void bytesBehindTheHeadDoNotHoldUpTheResponse() {
    run(
        world -> {
          assertThat(sent(world, "POST / HTTP/1.1\r\n\r\nbody").status()).isEqualTo(405);
          assertThat(sent(world, "\0\0\0\26\0\22\0\0\r\n\r\n\0\14barnabas-cli").status())
              .isEqualTo(400);
        });
  }

  private static Connection connect(World world) throws IOException {
    return world.network().connect(ADDRESS, TimeUnit.SECONDS.toNanos(1));
  }

  @Test
  void silentConnectionsMakeRoomForRequests() {
    run(
        world -> {
          List<Connection> silent = new ArrayList<>();
          for (int i = 0; i < HttpServer.MAX_CONNECTIONS; i++) {
            silent.add(connect(world));
          }
          world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          assertThat(Page.exchange(world, ADDRESS, "GET /a HTTP/1.1\r\n\r\n")).endsWith("It is /a");

          long before = world.clock().nanoTime();
          for (Connection each : silent) {
            assertThat(each.read(ByteBuffer.allocate(1))).isNegative();
            each.close();
          }
          assertThat(world.clock().nanoTime() - before).isLessThan(HttpServer.LIMIT_NANOS);
        });
  }

  @Test
  void scrapesThatAreNotReadKeepOnlyFurtherScrapesOutAndNotForEver() {
    run(
        world -> {
          List<Connection> stuck = new ArrayList<>();
          for (int i = 0; i < HttpServer.MAX_LONG_PAGES; i++) {
            stuck.add(connect(world));
            stuck.getLast().write(UTF_8.encode("GET /endless HTTP/1.1\r\n\r\n"));
          }
          world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          assertThat(Page.get(world, ADDRESS, "/long").status()).isEqualTo(503);
          assertThat(Page.get(world, ADDRESS, "/a").status()).isEqualTo(200);

          world.threads().sleep(HttpServer.LIMIT_NANOS);
          assertThat(Page.get(world, ADDRESS, "/long").status()).isEqualTo(200);
          stuck.forEach(Connection::close);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "evil.example.org:9404, 421",
    "localhost.example.org, 421",
    "127.0.0.1.example.org., 421",
    "node.example.org:9404, 200",
    "LocalHost.:9404, 200",
    "127.0.0.1:9404, 200",
    "[::ffff:127.0.0.1]:9404, 200",
    "host.docker.internal:9404, 200"
  })
  void aLoopbackListenerRefusesPublicNames(String host, int status) {
    String request = "GET /a HTTP/1.1\r\nhost: " + host + "\r\n\r\n";
    run(world -> assertThat(sent(world, request).status()).isEqualTo(status));
  }

  @Test
  void otherListenersTakeAnyName() {
    assertThat(new Hosts(new InetSocketAddress(9404), "").allows("broker.example.org")).isTrue();
  }
}
