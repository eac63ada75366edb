package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Call;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/**
 * When the actions of Produce requests run. In the events, P is the handler of a Produce request, !
 * its action, and M the handler of a Metadata request.
 */
class BurstTest {
  private static final int PORT = 9092;
  private static final long MILLISECOND_NANOS = 1_000_000;

  private final SimulatedWorld world =
      new SimulatedWorld(
          1, SimulationOptions.defaults().withNetwork(DelayRange.ofMicros(10, 20), 1 << 20));
  private final SimulatedMachine machine = world.machine("n1");
  private final AtomicLong unreadBytes = new AtomicLong();
  private final StringBuilder events = new StringBuilder();

  /** From a request's action to its response. */
  private static final long ROUND_MS = 10;

  private Consumer<Call> inHandler = _ -> {};

  private interface Body {
    void run(TestClient client) throws IOException;
  }

  private void run(Body body) {
    RunEnd end =
        world.run(() -> {
          CompletableFuture<ClientServer> started = new CompletableFuture<>();
          machine.threads().startVirtual("start", () -> start(started));
          started.join();
          try (TestClient client =
              new TestClient(world, InetSocketAddress.createUnresolved("n1", PORT))) {
            // The connection's first buffer has no space for a burst.
            send(client, times(8, BurstTest::metadata));
            sleepMs(100);
            events.setLength(0);
            body.run(client);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private void start(CompletableFuture<ClientServer> started) {
    try {
      started.complete(
          ClientServer.start(
              new OtherNetwork(machine, new WholeReads(machine.network(), unreadBytes)),
              new ConnectionLimits(100, 1 << 20, 10 << 20, 60_000),
              List.of(new ListenerBinding("PLAINTEXT", new InetSocketAddress(PORT))),
              Map.of(
                  ApiKeys.PRODUCE,
                  new TestHandler<>(ApiKeys.PRODUCE, 3, 13, this::handleProduce),
                  ApiKeys.METADATA,
                  new TestHandler<>(ApiKeys.METADATA, 4, 12, this::handleMetadata))));
    } catch (IOException e) {
      started.completeExceptionally(e);
    }
  }

  private void handleProduce(ProduceRequestData unused, Call call) {
    events.append('P');
    call.runAfterProduceBurst(() -> {
      events.append('!');
      machine
          .clock()
          .schedule(ROUND_MS * MILLISECOND_NANOS, () -> call.respond(new ProduceResponseData()));
    });
    inHandler.accept(call);
  }

  private void handleMetadata(MetadataRequestData unused, Call call) {
    events.append('M');
    call.respond(new MetadataResponseData());
  }

  private static ByteBuffer produce() {
    return TestClient.frame(ApiKeys.PRODUCE, (short) 9, 1, new ProduceRequestData());
  }

  private static ByteBuffer metadata() {
    return TestClient.frame(ApiKeys.METADATA, (short) 12, 1, new MetadataRequestData());
  }

  private static ByteBuffer together(ByteBuffer... frames) {
    ByteBuffer all =
        ByteBuffer.allocate(Arrays.stream(frames).mapToInt(ByteBuffer::remaining).sum());
    Arrays.stream(frames).forEach(all::put);
    return all.flip();
  }

  private static ByteBuffer produces(int count) {
    return times(count, BurstTest::produce);
  }

  private static ByteBuffer times(int count, Supplier<ByteBuffer> frame) {
    return together(Stream.generate(frame).limit(count).toArray(ByteBuffer[]::new));
  }

  private void send(TestClient client, ByteBuffer bytes) throws IOException {
    unreadBytes.addAndGet(bytes.remaining());
    client.send(bytes);
  }

  private void sleepMs(long ms) {
    world.threads().sleep(ms * MILLISECOND_NANOS);
  }

  /** The events that some bytes cause before any response. */
  private String eventsOf(ByteBuffer bytes) {
    run(client -> {
      send(client, bytes);
      sleepMs(ROUND_MS / 2);
    });
    return events.toString();
  }

  @Test
  void actionsWaitForTheProduceRequestsThatHaveArrivedAndForNoOthers() {
    assertThat(eventsOf(together(produces(3), metadata(), produce()))).isEqualTo("PPP!!!MP!");
  }

  @Test
  void aRequestDoesNotWaitForTheResponsesToEarlierOnes() {
    run(client -> {
      send(client, produces(4));
      sleepMs(1);
      send(client, produce());
      sleepMs(1);
      assertThat(events).hasToString("PPPP!!!!P!");
    });
  }

  @Test
  void aRequestThatHasArrivedInPartIsNotWaitedFor() {
    assertThat(eventsOf(together(produces(2), produce().limit(10)))).isEqualTo("PP!!");
  }

  @Test
  void actionsRunBeforeAPause() {
    inHandler = call -> call.pauseReadingFor(1_000 * MILLISECOND_NANOS);

    assertThat(eventsOf(produces(2))).isEqualTo("P!");
  }

  @Test
  void actionsRunWhenTheNextRequestIsMalformed() {
    ByteBuffer cut =
        ByteBuffer.allocate(14).putInt(10).putShort(ApiKeys.PRODUCE.id).putShort((short) 9).clear();

    assertThat(eventsOf(together(produces(2), cut))).isEqualTo("PP!!");
  }

  @Test
  void actionsRunBeforeAWaitForSpaceInTheQueue() {
    run(client -> {
      send(client, produce());
      sleepMs(1);
      send(client, produces(ResponseQueue.MAX_WAITING));
      sleepMs(1);
      int fitting = ResponseQueue.MAX_WAITING - 1;
      assertThat(events).hasToString("P!" + "P".repeat(fitting) + "!".repeat(fitting));
    });
  }

  @Test
  void aBurstOfRequestsWithoutResponsesIsLimitedToo() {
    inHandler = Call::respondNothing;
    int most = ResponseQueue.MAX_WAITING;

    assertThat(eventsOf(produces(most + 1))).isEqualTo("P".repeat(most) + "!".repeat(most) + "P!");
  }
}
