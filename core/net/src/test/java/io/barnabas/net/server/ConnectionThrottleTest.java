package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.ConnectionRateLimits;
import io.barnabas.net.ConnectionRateLimits.OfHosts;
import io.barnabas.net.ConnectionRateLimits.OfListener;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** Clients that open connections fast, or many of them. */
class ConnectionThrottleTest {
  private static final int PORT = 9092;
  private static final InetSocketAddress SERVER = InetSocketAddress.createUnresolved("n1", PORT);
  private static final InetSocketAddress CONTROLLER =
      InetSocketAddress.createUnresolved("n1", 9093);
  private static final ConnectionLimits LIMITS =
      new ConnectionLimits(1000, 10_000, 100_000, 600_000);
  private static final List<ListenerBinding> OF_CLIENTS =
      List.of(new ListenerBinding("PLAINTEXT", new InetSocketAddress(PORT)));
  private static final int ANY = Integer.MAX_VALUE;
  private static final OfHosts ANY_HOSTS = new OfHosts(ANY, Map.of(), ANY, Map.of());
  private static final short VERSION = 12;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private interface Body {
    void run(ClientServer server) throws IOException;
  }

  private interface Start {
    ClientServer server() throws IOException;
  }

  private void run(ConnectionRateLimits limits, Body body) {
    run(
        () -> ClientServer.start(world.machine("n1"), LIMITS, OF_CLIENTS, handlers()),
        limits,
        body);
  }

  private void run(Start start, ConnectionRateLimits limits, Body body) {
    RunEnd end =
        world.run(() -> {
          ClientServer server = start.server();
          server.setConnectionRateLimits(limits);
          body.run(server);
          server.close();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private ClientServer withController() throws IOException {
    var ofController =
        new ListenerBinding("CONTROLLER", new InetSocketAddress(CONTROLLER.getPort()));
    BoundListeners bound =
        BoundListeners.bind(world.machine("n1"), OF_CLIENTS, List.of(ofController));
    ClientServer server =
        ClientServer.startWithEarlyHandlers(
            world.machine("n1"),
            LIMITS,
            bound,
            "PLAINTEXT",
            Admission.UNLIMITED,
            EarlyHandlers.always(List.of()));
    server.open(_ -> handlers(), _ -> {});
    return server;
  }

  private static Map<ApiKeys, ApiHandler<?>> handlers() {
    return Map.of(
        ApiKeys.METADATA,
        new TestHandler<MetadataRequestData>(
            ApiKeys.METADATA, 4, 12, (request, call) -> call.respond(new MetadataResponseData())));
  }

  private TestClient atController(String host) throws IOException {
    return new TestClient(world.machine(host), CONTROLLER);
  }

  private TestClient client(String host) throws IOException {
    return new TestClient(world.machine(host), SERVER);
  }

  private static boolean isServed(TestClient client) {
    try {
      client.send(TestClient.frame(ApiKeys.METADATA, VERSION, 1, new MetadataRequestData()));
      client.receive();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Opens connections together, and returns how many of them are served. */
  private int open(String host, int count) {
    AtomicInteger served = new AtomicInteger();
    List<WorldThread> threads = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      threads.add(
          world
              .threads()
              .startVirtual(
                  "client",
                  () -> {
                    try (TestClient client = client(host)) {
                      served.addAndGet(isServed(client) ? 1 : 0);
                    } catch (IOException e) {
                      throw new AssertionError(e);
                    }
                  }));
    }
    threads.forEach(WorldThread::join);
    return served.get();
  }

  private double seconds(Runnable body) {
    long begin = world.clock().nanoTime();
    body.run();
    return (world.clock().nanoTime() - begin) / (double) TimeUnit.SECONDS.toNanos(1);
  }

  /** Ten seconds' worth comes at once. */
  @Test
  void aListenerKeepsToItsRate() {
    run(
        new ConnectionRateLimits(ANY, Map.of("PLAINTEXT", new OfListener(ANY, 20)), ANY_HOSTS),
        server -> {
          assertThat(seconds(() -> assertThat(open("a", 300)).isEqualTo(300))).isBetween(4.9, 5.5);
          assertThat(server.connectionRateBucketsByListener()).containsKey("PLAINTEXT");
        });
  }

  @Test
  void aNodeKeepsToItsRate() {
    run(
        new ConnectionRateLimits(20, Map.of(), ANY_HOSTS),
        server ->
            assertThat(seconds(() -> assertThat(open("a", 300)).isEqualTo(300)))
                .isBetween(4.9, 5.5));
  }

  @Test
  void theRatesForClientsDoNotHoldAtTheControllerListener() {
    run(
        this::withController,
        new ConnectionRateLimits(1, Map.of(), new OfHosts(ANY, Map.of(), 1, Map.of())),
        _ -> {
          long beginNanos = world.clock().nanoTime();
          for (int i = 0; i < 20; i++) {
            try (TestClient node = atController("a")) {
              assertThat(isServed(node)).isTrue();
            }
          }
          assertThat(world.clock().nanoTime() - beginNanos).isLessThan(TimeUnit.SECONDS.toNanos(2));
        });
  }

  @Test
  void theClientsOfAHostDoNotKeepItsNodeFromTheControllerListener() {
    run(
        this::withController,
        new ConnectionRateLimits(ANY, Map.of(), new OfHosts(1, Map.of(), ANY, Map.of())),
        _ -> {
          assertThat(isServed(client("a"))).isTrue();
          assertThat(isServed(atController("a"))).isTrue();
          assertThat(isServed(atController("a"))).isFalse();
        });
  }

  @Test
  void aFullListenerServesTheNextClientWhenOneLeaves() {
    run(
        new ConnectionRateLimits(ANY, Map.of("PLAINTEXT", new OfListener(1, ANY)), ANY_HOSTS),
        server -> {
          TestClient first = client("a");
          assertThat(isServed(first)).isTrue();
          AtomicInteger served = new AtomicInteger();
          WorldThread next = world.threads().startVirtual("next", () -> served.set(open("a", 1)));
          world.threads().sleep(TimeUnit.SECONDS.toNanos(100));
          assertThat(served.get()).isZero();
          first.close();
          next.join();
          assertThat(served.get()).isEqualTo(1);
        });
  }

  @Test
  void aHostHasOnlySoManyConnections() {
    run(
        new ConnectionRateLimits(
            ANY, Map.of(), new OfHosts(2, Map.of(address("c"), 3), ANY, Map.of())),
        server -> {
          for (int limit = 2; limit <= 3; limit++) {
            String host = limit == 2 ? "a" : "c";
            List<TestClient> clients = new ArrayList<>();
            for (int i = 0; i < limit; i++) {
              clients.add(client(host));
              assertThat(isServed(clients.getLast())).isTrue();
            }
            assertThat(isServed(client(host))).isFalse();
            assertThat(open("b", 1)).isEqualTo(1);
            clients.getFirst().close();
            world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
            assertThat(open(host, 1)).isEqualTo(1);
          }
        });
  }

  private String address(String host) {
    return world.machine(host).address().getHostAddress();
  }

  /**
   * Of 100 connections at once, 20 come at once and 10 wait; the others are closed a second later.
   */
  @Test
  void aHostThatConnectsTooFastWaits() {
    run(
        new ConnectionRateLimits(
            ANY, Map.of(), new OfHosts(ANY, Map.of(), ANY, Map.of(address("a"), 2))),
        server -> {
          assertThat(seconds(() -> assertThat(open("a", 25)).isEqualTo(25))).isBetween(2.4, 3.0);
          assertThat(seconds(() -> assertThat(open("b", 100)).isEqualTo(100))).isLessThan(0.1);
          world.threads().sleep(TimeUnit.SECONDS.toNanos(60));
          assertThat(seconds(() -> assertThat(open("a", 100)).isEqualTo(30))).isBetween(4.9, 5.5);
        });
  }
}
