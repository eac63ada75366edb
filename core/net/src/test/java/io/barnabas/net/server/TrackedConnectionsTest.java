package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Admission;
import io.barnabas.net.Call;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.reports.clients.FailedConnection;
import io.barnabas.reports.clients.FailedConnection.Cause;
import io.barnabas.reports.clients.RequestTimes;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/** What connections note in the table of clients, in simulated time. */
class TrackedConnectionsTest {
  private static final InetSocketAddress SERVER = InetSocketAddress.createUnresolved("local", 9092);

  private final SimulatedWorld world =
      new SimulatedWorld(
          1, SimulationOptions.defaults().withNetwork(DelayRange.ofMicros(1, 2), 16 * 1024));

  private interface Body {
    void run(ClientServer server, TestClient client) throws Exception;
  }

  private void sleepMs(long millis) {
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** Works for 100 ms, waits for 400 ms, and throttles for 700 ms. */
  private void fetch(Call call) {
    PartitionData data =
        new PartitionData().setRecords(MemoryRecords.readableRecords(ByteBuffer.allocate(200_000)));
    FetchResponseData response =
        new FetchResponseData()
            .setResponses(
                List.of(new FetchableTopicResponse().setTopic("t").setPartitions(List.of(data))));
    sleepMs(100);
    call.pauseReadingFor(TimeUnit.MILLISECONDS.toNanos(700));
    world.clock().schedule(TimeUnit.MILLISECONDS.toNanos(400), () -> call.respond(response));
  }

  private static ByteBuffer fetchFrame() {
    return TestClient.frame(ApiKeys.FETCH, (short) 12, 1, new FetchRequestData());
  }

  private void simulate(Body body) {
    ListenerBinding binding =
        new ListenerBinding(
            "CLIENTS", new InetSocketAddress(9092), Optional.empty(), Optional.empty());
    RunEnd end =
        world.run(() -> {
          try (ClientServer server =
                  ClientServer.startWithEarlyHandlers(
                      world,
                      new ConnectionLimits(1, 1 << 20, 64 << 20, 600_000),
                      BoundListeners.bind(world, List.of(binding)),
                      "CLIENTS",
                      Admission.UNLIMITED,
                      EarlyHandlers.always(
                          List.of(
                              new TestHandler<>(
                                  ApiKeys.FETCH, 12, 12, (_, call) -> fetch(call)))));
              TestClient client = new TestClient(world, SERVER)) {
            body.run(server, client);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void theTimeOfARequestIsDividedIntoItsParts() {
    simulate((server, client) -> {
      client.send(fetchFrame());
      sleepMs(2_500);
      client.receive();
      client.close();
      sleepMs(1_000);
      var report = server.clientTable().clients(_ -> true, false).getFirst();
      RequestTimes times = report.fetchTimes().orElseThrow();
      assertThat(times.localMs()).isBetween(100.0, 110.0);
      assertThat(times.recordsMs()).isBetween(390.0, 410.0);
      assertThat(times.sendMs()).isBetween(1_980.0, 2_020.0);
      assertThat(times.throttleMs()).isEqualTo(700);
      assertThat(report.connections()).isZero();
    });
  }

  @Test
  void aFullNodeAndAnotherProtocolAreFailures() {
    simulate((server, first) -> {
      sleepMs(10);
      try (TestClient second = new TestClient(world, SERVER)) {
        second.send(fetchFrame());
        assertThat(second.isClosedByServer()).isTrue();
      }
      first.send(ByteBuffer.wrap("GET / HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII)));
      assertThat(first.isClosedByServer()).isTrue();
      assertThat(server.clientTable().failedConnections())
          .extracting(FailedConnection::cause)
          .containsExactly(Cause.INVALID_REQUEST, Cause.CONNECTION_LIMIT);
    });
  }
}
