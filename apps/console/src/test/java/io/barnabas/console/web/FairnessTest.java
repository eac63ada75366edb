package io.barnabas.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.console.access.AccessPolicy;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.console.endpoint.Endpoint.Kind;
import io.barnabas.net.http.HttpServer;
import io.barnabas.world.Connection;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Page;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slow or greedy client does not keep others from the API. */
class FairnessTest {
  private static final InetSocketAddress ADDRESS = InetSocketAddress.createUnresolved("n1", 9404);
  private static final String HEADERS = "Host: n1\r\nX-Barnabas-Request: 1";
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  record Work(int seconds, int bytes) {}

  record Text(String text) {}

  private interface Body {
    void run() throws Exception;
  }

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final World node = world.machine("n1");
  private final World greedy = world.machine("greedy");
  private final World modest = world.machine("modest");
  private final List<Connection> held = new ArrayList<>();

  private void run(Body body) {
    Endpoint.Handler<Work, Text> work =
        (caller, in) -> {
          caller.world().threads().sleep(in.seconds() * SECOND_NANOS);
          return new Text("x".repeat(in.bytes()));
        };
    List<Endpoint<?, ?>> endpoints =
        List.of(
            Endpoint.post("/change", "", Work.class, Text.class, work),
            Endpoint.state("/view", "", Work.class, Text.class, work),
            Endpoint.local(
                "/local", "", Endpoint.NoInput.class, Text.class, (_, _) -> new Text("")),
            Endpoint.search("/search", "", Work.class, Text.class, work));
    AccessPolicy policy = new AccessPolicy(Set.of("n1"), EnumSet.allOf(Kind.class), false, false);
    RunEnd end =
        world.run(() -> {
          try (WebConsole console =
                  new WebConsole(node, new WebConsoleTest.OpenCluster(), policy, endpoints);
              HttpServer _ =
                  new HttpServer(
                      node, node.network().listen(new InetSocketAddress(9404)), console::respond)) {
            body.run();
            held.forEach(Connection::close);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static String request(String path, int seconds, int bytes) {
    String body = "{\"seconds\":%s,\"bytes\":%s}".formatted(seconds, bytes);
    return Page.request("POST /api/v1" + path, body, HEADERS);
  }

  /** Sends a text on many connections, and reads nothing. */
  private void hold(int connections, String text) throws IOException {
    for (int i = 0; i < connections; i++) {
      held.add(greedy.network().connect(ADDRESS, SECOND_NANOS));
      held.getLast().write(UTF_8.encode(text));
    }
    world.threads().sleep(SECOND_NANOS);
  }

  private static int status(World client, String path) throws IOException {
    return Page.parse(Page.exchange(client, ADDRESS, request(path, 0, 0))).status();
  }

  private static String unfinished(int length) {
    return "POST /api/v1/change HTTP/1.1\r\n%s\r\nContent-Length: %s\r\n\r\n{"
        .formatted(HEADERS, length);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000_000})
  void unfinishedBodiesKeepNoOtherAddressOut(int length) {
    run(() -> {
      hold(20, unfinished(length));
      assertThat(status(modest, "/change")).isEqualTo(200);
    });
  }

  @Test
  void anUnfinishedShortBodyOccupiesNoWorker() {
    run(() -> {
      hold(20, unfinished(100));
      assertThat(status(greedy, "/change")).isEqualTo(200);
    });
  }

  @Test
  void longChangesOfOneAddressLeaveAWorkerForAnother() {
    run(() -> {
      hold(20, request("/change", 50, 0));
      assertThat(status(greedy, "/change")).isEqualTo(503);
      assertThat(status(modest, "/change")).isEqualTo(200);
    });
  }

  @Test
  void aModestAddressGoesBeforeTheQueueOfAGreedyOne() {
    run(() -> {
      hold(20, request("/search", 10, 0));
      assertThat(status(modest, "/search")).isEqualTo(200);
    });
  }

  @Test
  void theStateOfThisProcessIsServedWhileSlowViewsHoldAllWorkers() {
    run(() -> {
      String slow = Page.request("GET /api/v1/view?seconds=50&bytes=0", "", HEADERS);
      hold(40, slow);
      assertThat(Page.parse(Page.exchange(greedy, ADDRESS, slow)).status()).isEqualTo(503);
      String local = Page.request("GET /api/v1/local", "", HEADERS);
      assertThat(Page.parse(Page.exchange(greedy, ADDRESS, local)).status()).isEqualTo(200);
    });
  }

  @Test
  void responsesThatAreNotReadGiveWay() {
    run(() -> {
      hold(2, request("/search", 0, 2 << 20));
      assertThat(status(greedy, "/search")).isEqualTo(200);
    });
  }

  @Test
  void manyConnectionsOfOneAddressReplaceOnlyItsOwn() {
    run(() -> {
      try (Connection first = modest.network().connect(ADDRESS, SECOND_NANOS)) {
        hold(300, "POST");
        first.write(UTF_8.encode(request("/change", 0, 0)));
        assertThat(first.read(ByteBuffer.allocate(1))).isPositive();
      }
    });
  }
}
