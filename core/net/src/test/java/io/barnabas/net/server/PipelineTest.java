package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Access;
import io.barnabas.net.Admission;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Client;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.memory.RequestBytes;
import io.barnabas.world.Counters;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The stages that a request passes on its way to its handler and back. */
class PipelineTest {
  private static final InetSocketAddress SERVER = InetSocketAddress.createUnresolved("local", 9092);
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int LARGE = 5_000;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  /** The times at which requests reached their handler. */
  private final List<Long> handledNanos = new ArrayList<>();

  private interface Body {
    void run(ClientServer server) throws Exception;
  }

  private void simulate(Admission admission, Body body, ApiHandler<?>... handlers) {
    RunEnd end =
        world.run(() -> {
          BoundListeners listeners =
              BoundListeners.bind(
                  world, List.of(new ListenerBinding("PLAINTEXT", new InetSocketAddress(9092))));
          ClientServer server =
              ClientServer.startWithEarlyHandlers(
                  world,
                  new ConnectionLimits(10, 1 << 20, 64 << 20, 60_000),
                  listeners,
                  "PLAINTEXT",
                  admission,
                  EarlyHandlers.always(List.of(handlers)));
          body.run(server);
          server.close();
          assertThat(server.usedBufferBytes()).isZero();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private TestClient client() throws IOException {
    return new TestClient(world, SERVER);
  }

  private void noteHandled() {
    handledNanos.add(world.clock().nanoTime());
  }

  /** A request whose bytes the handler sees in the receive buffer, not in a copy. */
  private static ByteBuffer envelope(int correlationId, int bytes) {
    byte[] content = new byte[bytes];
    Arrays.fill(content, (byte) correlationId);
    EnvelopeRequestData request =
        new EnvelopeRequestData()
            .setRequestData(ByteBuffer.wrap(content))
            .setRequestPrincipal(new byte[0])
            .setClientHostAddress(new byte[4]);
    return TestClient.frame(ApiKeys.ENVELOPE, (short) 0, correlationId, request);
  }

  private static boolean consistsOf(ByteBuffer bytes, int content) {
    boolean all = bytes.remaining() == LARGE;
    for (int i = bytes.position(); i < bytes.limit(); i++) {
      all &= bytes.get(i) == content;
    }
    return all;
  }

  /**
   * Waits for another party's response, then responds whether the request's bytes are still
   * unchanged.
   */
  private TestHandler<EnvelopeRequestData> asking(CompletableFuture<Void> other) {
    return new TestHandler<>(
        ApiKeys.ENVELOPE,
        0,
        0,
        (request, call) -> {
          noteHandled();
          int content = handledNanos.size();
          call.pauseReadingUntil(
              other.thenRun(() ->
                  call.respond(
                      new EnvelopeResponseData()
                          .setErrorCode(
                              consistsOf(request.requestData(), content)
                                  ? Errors.NONE.code()
                                  : Errors.CORRUPT_MESSAGE.code()))));
        });
  }

  private static Errors readError(TestClient client) throws IOException {
    ByteBuffer response = client.receive();
    response.getInt();
    response.get();
    return Errors.forCode(
        new EnvelopeResponseData(TestClient.body(response), (short) 0).errorCode());
  }

  @Test
  void aHeldRequestKeepsItsBytesAndTheNextOnesWait() {
    CompletableFuture<Void> other = new CompletableFuture<>();
    simulate(
        Admission.UNLIMITED,
        server -> {
          try (TestClient client = client()) {
            client.send(envelope(1, LARGE), envelope(2, LARGE));
            world.threads().sleep(SECOND_NANOS);
            assertThat(handledNanos).hasSize(1);
            other.complete(null);
            assertThat(readError(client)).isEqualTo(Errors.NONE);
            assertThat(readError(client)).isEqualTo(Errors.NONE);
          }
        },
        asking(other));
  }

  @Test
  void theBytesStayAlsoWhenTheClientGoes() {
    CompletableFuture<Void> other = new CompletableFuture<>();
    List<Boolean> whole = new ArrayList<>();
    simulate(
        Admission.UNLIMITED,
        server -> {
          try (TestClient client = client()) {
            client.send(envelope(1, LARGE));
            world.threads().sleep(SECOND_NANOS);
          }
          world.threads().sleep(SECOND_NANOS);
          assertThat(server.usedBufferBytes()).isGreaterThanOrEqualTo(LARGE);
          other.complete(null);
          assertThat(whole).containsExactly(true);
        },
        new TestHandler<EnvelopeRequestData>(
            ApiKeys.ENVELOPE,
            0,
            0,
            (request, call) ->
                call.pauseReadingUntil(
                    other.thenRun(() -> whole.add(consistsOf(request.requestData(), 1))))));
  }

  private static ByteBuffer listGroups(int correlationId) {
    return TestClient.frame(
        ApiKeys.LIST_GROUPS, (short) 0, correlationId, new ListGroupsRequestData());
  }

  private TestHandler<ListGroupsRequestData> slowingDown(long nanos) {
    return new TestHandler<>(
        ApiKeys.LIST_GROUPS,
        0,
        0,
        (request, call) -> {
          noteHandled();
          call.pauseReadingFor(nanos);
          call.respond(new ListGroupsResponseData());
        });
  }

  @Test
  void aClientThatIsSlowedDownHasItsResponseAndWaitsWithTheNextRequest() {
    simulate(
        Admission.UNLIMITED,
        server -> {
          try (TestClient client = client()) {
            long began = world.clock().nanoTime();
            client.send(listGroups(1), listGroups(2));
            client.receive();
            assertThat(world.clock().nanoTime() - began).isLessThan(SECOND_NANOS);
            client.receive();
            assertThat(handledNanos.getLast() - handledNanos.getFirst())
                .isGreaterThanOrEqualTo(5 * SECOND_NANOS);
          }
        },
        slowingDown(5 * SECOND_NANOS));
  }

  @Test
  void aServerThatStopsDoesNotWaitForClientsThatAreSlowedDown() {
    simulate(
        Admission.UNLIMITED,
        server -> {
          try (TestClient client = client()) {
            client.send(listGroups(1));
            client.receive();
            long began = world.clock().nanoTime();
            server.close();
            assertThat(world.clock().nanoTime() - began).isLessThan(SECOND_NANOS);
          }
        },
        slowingDown(3_600 * SECOND_NANOS));
  }

  /** Refuses one API. */
  private record Refusing(ApiKeys refused) implements Admission {
    @Override
    public Errors admit(Client client, String clientId, ApiKeys api) {
      return api == refused ? Errors.CLUSTER_AUTHORIZATION_FAILED : Errors.NONE;
    }

    @Override
    public Access access(Client client, ApiKeys api) {
      return (operation, type, name) -> name.equals("mine");
    }
  }

  @Test
  void whatIsNotAdmittedGetsAResponseAndIsCounted() {
    simulate(
        new Refusing(ApiKeys.LIST_GROUPS),
        server -> {
          try (TestClient client = client()) {
            client.send(listGroups(7));
            ByteBuffer response = client.receive();
            assertThat(response.getInt()).isEqualTo(7);
            assertThat(new ListGroupsResponseData(TestClient.body(response), (short) 0).errorCode())
                .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
            client.send(envelope(1, 1));
            assertThat(readError(client)).isEqualTo(Errors.NONE);
          }
        },
        slowingDown(0),
        new TestHandler<EnvelopeRequestData>(
            ApiKeys.ENVELOPE, 0, 0, (request, call) -> call.respond(new EnvelopeResponseData())));
    assertThat(handledNanos).isEmpty();
    Map<Counters.Name, Long> counts = world.counters().counts();
    assertThat(counts)
        .containsEntry(new Counters.Name("requests", List.of("ListGroups", "0")), 1L)
        .containsEntry(new Counters.Name("refused-requests", List.of("ListGroups")), 1L)
        .containsEntry(new Counters.Name("requests", List.of("Envelope", "0")), 1L)
        .containsEntry(new Counters.Name("refused-requests", List.of("Envelope")), 0L);
    assertThat(world.counters().durationsOf("request-time"))
        .hasEntrySatisfying(
            new Counters.Name("request-time", List.of("Envelope")),
            times -> assertThat(times.count()).isEqualTo(1));
  }

  @Test
  void theTimeOfARequestIsSplitWhereItsHandlerEnds() {
    simulate(
        Admission.UNLIMITED,
        server -> {
          try (TestClient client = client()) {
            client.send(
                TestClient.frame(
                    ApiKeys.FETCH, (short) 4, 1, new FetchRequestData().setReplicaId(2)));
            client.receive();
          }
        },
        new TestHandler<FetchRequestData>(
            ApiKeys.FETCH,
            4,
            4,
            (request, call) -> {
              world.threads().sleep(SECOND_NANOS);
              world.clock().schedule(2 * SECOND_NANOS, () -> call.respond(new FetchResponseData()));
            }));
    assertThat(seconds("request-time", "Fetch")).isEqualTo(3);
    assertThat(seconds("request-local-time", "FetchFollower")).isEqualTo(1);
    assertThat(seconds("request-remote-time", "FetchFollower")).isEqualTo(2);
    assertThat(seconds("request-time", "FetchConsumer")).isZero();
  }

  @Test
  void aLongRequestThatWaitsForAnotherIsCountedAsQueued() {
    simulate(
        Admission.UNLIMITED,
        server -> {
          try (TestClient first = client();
              TestClient second = client();
              TestClient third = client()) {
            // Two of these fit into the bound.
            List<TestClient> clients = List.of(first, second, third);
            for (TestClient each : clients) {
              each.send(envelope(1, RequestBytes.MAX_READS * 2 / 5));
            }
            world.threads().sleep(SECOND_NANOS);
            assertThat(world.counters().count("queued-requests").sum()).isEqualTo(1);
            for (TestClient each : clients) {
              each.receive();
            }
          }
        },
        new TestHandler<EnvelopeRequestData>(
            ApiKeys.ENVELOPE,
            0,
            0,
            (request, call) -> {
              world.threads().sleep(5 * SECOND_NANOS);
              call.respond(new EnvelopeResponseData());
            }));
    assertThat(world.counters().count("queued-requests").sum()).isZero();
    assertThat(seconds("request-queue-time", "Envelope")).isEqualTo(5);
  }

  @Test
  void onlyOneOfManyResponsesAtATimeIsMeasured() {
    simulate(
        Admission.UNLIMITED,
        server -> {
          try (TestClient client = client()) {
            for (int round = 0; round < 3; round++) {
              client.send(envelope(1, 1), envelope(2, 1), envelope(3, 1));
              world.threads().sleep(SECOND_NANOS);
            }
          }
        },
        new TestHandler<EnvelopeRequestData>(
            ApiKeys.ENVELOPE, 0, 0, (request, call) -> call.respond(new EnvelopeResponseData())));
    assertThat(world.counters().durations("request-time", "Envelope").count()).isEqualTo(9);
    assertThat(world.counters().durations("answer-send-time", "Envelope").count()).isEqualTo(3);
  }

  private long seconds(String kind, String api) {
    return Math.round((double) world.counters().durations(kind, api).totalNanos() / SECOND_NANOS);
  }
}
