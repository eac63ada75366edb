package io.barnabas.net.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.Connection;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Page;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Good and bad requests, and clients that do not go on. */
class HttpServerTest {
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 9404);
  private static final int LONG_PAGE_PARTS = 1_000;

  private static final int WORKERS = 4;
  private static final int MAX_BODY_BYTES = 5_000;

  private interface Body {
    void run(World world) throws Exception;
  }

  private static void run(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    assertThat(
            world.run(() -> {
              Workers workers = new Workers(world, "worker", WORKERS, 0, Workers.Stalled.STAYS);
              try (HttpServer _ =
                  new HttpServer(
                      world,
                      world.network().listen(ADDRESS),
                      (request, reply) -> respond(request, reply, workers))) {
                body.run(world);
              }
            }))
        .isEqualTo(RunEnd.FINISHED);
  }

  private static void respond(Request request, Reply reply, Workers workers) throws IOException {
    String path = request.head().path();
    switch (path) {
      case "/long" -> parts(request.head().query(), reply, workers, LONG_PAGE_PARTS, "a\r\n");
      case "/endless" ->
          parts(request.head().query(), reply, workers, Long.MAX_VALUE, "a".repeat(1 << 16));
      case "/echo" -> echo(request, reply);
      case "/open" -> {
        reply.keepAlive();
        reply.sendText(Reply.OK, "a".repeat(10_000));
      }
      default -> reply.sendText(Reply.OK, "It is " + path);
    }
  }

  private static void parts(String owner, Reply reply, Workers workers, long count, String part)
      throws IOException {
    Reply.Body body =
        target -> {
          for (long i = 0; i < count; i++) {
            target.write(UTF_8.encode(part));
          }
        };
    if (!workers.run(owner, reply, () -> reply.sendChunked("text/plain", body))) {
      reply.sendText(Reply.UNAVAILABLE, "busy");
    }
  }

  private static void echo(Request request, Reply reply) throws IOException {
    reply.keepAlive();
    try {
      reply.sendWhole(Reply.OK, "text/plain", request.body(MAX_BODY_BYTES));
    } catch (BadBodyException e) {
      reply.sendText(e.isTooLong() ? 413 : 400, "");
    }
  }

  private static Page sent(World world, String request) throws Exception {
    return Page.parse(Page.exchange(world, ADDRESS, request));
  }

  @Test
  void whatProgramsAskForIsServed() {
    run(world -> {
      assertThat(Page.get(world, ADDRESS, "/a?b=c")).isEqualTo(new Page(200, "It is /a"));
      Page longPage = new Page(200, "a\r\n".repeat(LONG_PAGE_PARTS));
      assertThat(Page.get(world, ADDRESS, "/long")).isEqualTo(longPage);
      assertThat(sent(world, "GET /long HTTP/1.0\r\n\r\n")).isEqualTo(longPage);
      assertThat(sent(world, "HEAD /a HTTP/1.1\r\nHost: a\r\n\r\n")).isEqualTo(new Page(200, ""));
    });
  }

  @Test
  void malformedHttpRequestsAreRefused() {
    run(world -> {
      assertThat(sent(world, "GET / HTTP/1.1\r\n" + "A: b\r\n".repeat(300)).status())
          .isEqualTo(400);
      assertThat(sent(world, "\u0016\u0003\u0001 TLS\r\n\r\n").status()).isEqualTo(400);
      assertThat(sent(world, "GET / HTTP/1.1\r\nA: " + "b".repeat(20_000)).status()).isEqualTo(400);
      assertThat(Page.get(world, ADDRESS, "/a").status()).isEqualTo(200);
    });
  }

  /** Such as a body, or the rest of the request by which commands recognize a port. */
  @Test
  void bytesBehindTheHeadDoNotHoldUpTheResponse() {
    run(world -> {
      assertThat(sent(world, "POST / HTTP/1.1\r\n\r\nbody").status()).isEqualTo(200);
      assertThat(sent(world, "\0\0\0\26\0\22\0\0\r\n\r\n\0\14barnabas-cli").status())
          .isEqualTo(400);
    });
  }

  private static Connection connect(World world) throws IOException {
    return world.network().connect(ADDRESS, TimeUnit.SECONDS.toNanos(1));
  }

  @Test
  void silentConnectionsGiveWayToRequests() {
    run(world -> {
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
  void responsesThatAreNotReadHoldOnlyTheirWorkersAndNotForEver() {
    run(world -> {
      List<Connection> stuck = new ArrayList<>();
      for (int owner = 0; owner < WORKERS; owner++) {
        stuck.add(connect(world));
        stuck.getLast().write(UTF_8.encode("GET /endless?" + owner + " HTTP/1.1\r\n\r\n"));
      }
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      assertThat(Page.get(world, ADDRESS, "/long").status()).isEqualTo(503);
      assertThat(Page.get(world, ADDRESS, "/a").status()).isEqualTo(200);

      world.threads().sleep(HttpServer.LIMIT_NANOS);
      assertThat(Page.get(world, ADDRESS, "/long").status()).isEqualTo(200);
      stuck.forEach(Connection::close);
    });
  }

  /** Each sends requests without end and reads nothing, so the server waits to write. */
  @Test
  void clientsThatDoNotReadGiveWayButRunningWorkGoesOn() {
    run(world -> {
      Connection working = connect(world);
      working.write(UTF_8.encode("GET /endless HTTP/1.1\r\n\r\n"));
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      List<Connection> deaf = new ArrayList<>();
      for (int i = 0; i < 2 * HttpServer.MAX_CONNECTIONS; i++) {
        deaf.add(connect(world));
        deaf.getLast().write(UTF_8.encode("GET /open HTTP/1.1\r\n\r\n".repeat(100)));
      }
      assertThat(Page.get(world, ADDRESS, "/a").status()).isEqualTo(200);
      for (int bytes = 0; bytes < 4 << 20; ) {
        int read = working.read(ByteBuffer.allocate(1 << 16));
        assertThat(read).isPositive();
        bytes += read;
      }
      working.close();
      deaf.forEach(Connection::close);
    });
  }

  @Test
  void bodiesArriveWholeOrAreRefusedAtTheirLimitHoweverTheyAreCut() {
    run(world -> {
      Random random = new Random(1);
      for (int i = 0; i < 200; i++) {
        int length = i < 4 ? MAX_BODY_BYTES + i / 2 : random.nextInt(2 * MAX_BODY_BYTES);
        String body =
            random.ints(length, '\n', 'z').mapToObj(Character::toString).collect(joining());
        String request =
            "POST /echo HTTP/1.1\r\n"
                + (i % 2 == 0
                    ? "Content-Length: " + length + "\r\n\r\n" + body
                    : "Transfer-Encoding: chunked\r\n\r\n" + inChunks(body, random));
        if (length <= MAX_BODY_BYTES) {
          assertThat(Page.exchange(world, ADDRESS, request + "GET /next HTTP/1.1\r\n\r\n"))
              .contains("Content-Length: " + length + "\r\n\r\n" + body + "HTTP/1.1 200 OK")
              .endsWith("It is /next");
        } else {
          assertThat(sent(world, request).status()).isEqualTo(413);
        }
      }
    });
  }

  private static String inChunks(String body, Random random) {
    StringBuilder chunks = new StringBuilder();
    for (int at = 0; at < body.length(); ) {
      int length = 1 + random.nextInt(body.length() - at);
      chunks.append(
          "%s\r\n%s\r\n".formatted(Integer.toHexString(length), body.substring(at, at + length)));
      at += length;
    }
    return chunks + "0\r\n\r\n";
  }

  /** Otherwise a proxy and the node could disagree on where the next request begins. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Content-Length: 0\r\nContent-Length: 5",
        "Content-Length: -1",
        "Content-Length: 5\r\nTransfer-Encoding: chunked",
        "Transfer-Encoding: gzip, chunked",
        "Transfer-Encoding: chunked",
        "Content-Length : 22"
      })
  void anUnclearEndOfTheBodyEndsTheConnection(String headers) {
    String requests = "POST /echo HTTP/1.1\r\n" + headers + "\r\n\r\nGET /next HTTP/1.1\r\n\r\n";
    run(world ->
        assertThat(Page.exchange(world, ADDRESS, requests))
            .contains("Connection: close")
            .doesNotContain("/next"));
  }

  @Test
  void continueIsSentOnlyForABodyThatFits() {
    String head =
        "POST /echo HTTP/1.1\r\nExpect: 100-continue\r\nConnection: close\r\nContent-Length: ";
    run(world -> {
      assertThat(Page.exchange(world, ADDRESS, head + "2\r\n\r\nab"))
          .startsWith("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200");
      assertThat(Page.exchange(world, ADDRESS, head + "9999\r\n\r\n")).startsWith("HTTP/1.1 413");
    });
  }
}
