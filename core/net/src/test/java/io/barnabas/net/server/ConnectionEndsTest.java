package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Admission;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.NetworkDeclarations;
import io.barnabas.net.StoredRecords;
import io.barnabas.net.clients.ClientTable;
import io.barnabas.net.memory.HeavyRequests;
import io.barnabas.net.memory.RequestMemory;
import io.barnabas.net.memory.SlabPool;
import io.barnabas.net.memory.WaitingMemory;
import io.barnabas.world.real.RealWorld;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Events between two steps of a connection's thread. */
@Timeout(600)
class ConnectionEndsTest {
  private static final int MIB = 1 << 20;

  private final Queue<Throwable> defects = new ConcurrentLinkedQueue<>();
  private final RealWorld world = RealWorld.create((thread, failure) -> defects.add(failure));
  private final SlabPool pool = new SlabPool(/* maxQueuedRequestBytes= */ 16 << 20);
  private final ConnectionLimits limits = new ConnectionLimits(9, 3 * MIB, 3 * MIB, 600_000);
  private final RequestMemory memory = new RequestMemory(world, pool, limits);
  private final CompletableFuture<ClientConnection> gone = new CompletableFuture<>();
  private final AtomicReference<Call> fetch = new AtomicReference<>();
  private final AtomicInteger fetchesDisconnected = new AtomicInteger();
  private final AtomicInteger fetchesDrained = new AtomicInteger();
  private final AtomicInteger handled = new AtomicInteger();
  private Runnable duringFetch = () -> {};
  private WaitingMemory waiting = waiting(1L << 40, 1);

  private static WaitingMemory waiting(long requestBytes, long writeBytes) {
    return new WaitingMemory(
        Heaps.of(NetworkDeclarations.WAITING_CLIENTS, 1L << 40),
        Heaps.of(NetworkDeclarations.QUEUED_REQUESTS, requestBytes),
        Heaps.of(NetworkDeclarations.QUEUED_WRITES, writeBytes));
  }

  @AfterEach
  void noThreadFailed() {
    assertThat(defects).isEmpty();
  }

  private ClientConnection connection(ScriptedConnection script) {
    RequestDispatcher requests =
        new RequestDispatcher(
            List.of(
                new TestHandler<>(ApiKeys.METADATA, 4, 4, this::metadata),
                new TestHandler<>(ApiKeys.ALTER_PARTITION, 2, 2, this::alterPartition),
                new TestHandler<>(ApiKeys.PRODUCE, 3, 3, this::produce),
                new TestHandler<>(ApiKeys.FETCH, 4, 4, this::fetch)));
    ServerResources shared =
        new ServerResources(
            world,
            limits,
            pool,
            memory,
            new HeavyRequests(world),
            waiting,
            new LongTokenChecks(world),
            new FailedAuthenticationDelay(world),
            new FailedHandshakes(world.clock()),
            new ConnectionSlots(world, limits.maxConnections(), 0, Optional.empty()),
            Admission.UNLIMITED,
            new RequestCounters(world),
            new ClientTable(world.clock(), 1 << 20),
            gone::complete);
    Client client = new Client(1, "PLAINTEXT", script.localAddress(), script.remoteAddress());
    return new ClientConnection(
        shared,
        new ListenerApis(world, new ListenerApis.Early(requests, requests), Optional.empty()),
        client,
        script);
  }

  private void metadata(MetadataRequestData request, Call call) {
    handled.incrementAndGet();
    call.respond(new MetadataResponseData().setControllerId(request.topics().size()));
  }

  private void alterPartition(AlterPartitionRequestData request, Call call) {
    handled.addAndGet(request.topics().size());
    call.close("the test is done");
  }

  /** Responds to the requests with acks=1 at once. The others wait. */
  private void produce(ProduceRequestData request, Call call) {
    handled.incrementAndGet();
    if (request.acks() == 1) {
      call.respond(new ProduceResponseData());
    }
  }

  private static ByteBuffer produceFrame(int acks, String topic) {
    ProduceRequestData request = new ProduceRequestData().setAcks((short) acks);
    request.topicData().add(new ProduceRequestData.TopicProduceData().setName(topic));
    return TestClient.frame(ApiKeys.PRODUCE, (short) 3, 1, request);
  }

  private void fetch(FetchRequestData request, Call call) {
    handled.incrementAndGet();
    fetch.set(call);
    call.onDisconnect(fetchesDisconnected::incrementAndGet);
    call.onDrain(fetchesDrained::incrementAndGet);
    duringFetch.run();
  }

  private static ByteBuffer metadataFrame(int names) {
    MetadataRequestData request = new MetadataRequestData();
    for (int i = 0; i < names; i++) {
      request
          .topics()
          .add(new MetadataRequestData.MetadataRequestTopic().setName("a".repeat(1_000)));
    }
    return TestClient.frame(ApiKeys.METADATA, (short) 4, 1, request);
  }

  private static ByteBuffer fetchFrame() {
    return TestClient.frame(ApiKeys.FETCH, (short) 4, 2, new FetchRequestData().setReplicaId(-1));
  }

  private static FetchResponseData response(Runnable release) {
    var topic = new FetchResponseData.FetchableTopicResponse().setTopic("t");
    topic
        .partitions()
        .add(
            new FetchResponseData.PartitionData()
                .setRecords(new StoredRecords(List.of(), 0, release)));
    FetchResponseData response = new FetchResponseData();
    response.responses().add(topic);
    return response;
  }

  @Test
  void aWaitingHandlerIsNotifiedWhenEarlierResponsesCannotBeSent() {
    ScriptedConnection script = new ScriptedConnection(metadataFrame(1), fetchFrame());
    script.writing =
        () -> {
          throw new IOException("broken, as the test wants");
        };
    connection(script).start(ConnectionThrottle.Entry.AT_ONCE);
    gone.join();
    assertThat(handled).hasValue(2);
    assertThat(fetchesDisconnected).hasValue(1);
    AtomicInteger released = new AtomicInteger();
    Objects.requireNonNull(fetch.get()).respond(response(released::incrementAndGet));
    assertThat(released).as("an answer that comes too late").hasValue(1);
  }

  @Test
  void recordsAreClosedWhenTheResponsesBeforeThemCannotBeSent() {
    ScriptedConnection script = new ScriptedConnection(metadataFrame(1), fetchFrame());
    AtomicInteger released = new AtomicInteger();
    script.writing =
        () -> {
          Objects.requireNonNull(fetch.get()).respond(response(released::incrementAndGet));
          throw new IOException("broken, as the test wants");
        };
    connection(script).start(ConnectionThrottle.Entry.AT_ONCE);
    gone.join();
    assertThat(released).hasValue(1);
    assertThat(fetchesDisconnected).hasValue(0);
  }

  @Test
  void aLongRequestOfAClientIsRefusedWhileTheQueuedOnesFillTheirShare() {
    waiting = waiting(0, 0);
    connection(new ScriptedConnection(metadataFrame(1), metadataFrame(10)))
        .start(ConnectionThrottle.Entry.AT_ONCE);
    gone.join();
    assertThat(handled).hasValue(1);
  }

  @Test
  void nothingIsReadAfterALongWriteForWhichTheWaitingOnesLeaveNoSpace() {
    String longest = "t".repeat(Short.MAX_VALUE);
    CompletableFuture<Void> allRead = new CompletableFuture<>();
    duringFetch = () -> allRead.complete(null);
    ClientConnection first =
        connection(
            new ScriptedConnection(
                produceFrame(1, longest), produceFrame(-1, longest), fetchFrame()));
    first.start(ConnectionThrottle.Entry.AT_ONCE);
    allRead.join();

    ScriptedConnection second =
        new ScriptedConnection(
            produceFrame(1, "short"),
            metadataFrame(10),
            produceFrame(1, longest),
            produceFrame(1, "short"));
    connection(second).start(ConnectionThrottle.Entry.AT_ONCE);
    gone.join();
    first.end();
    assertThat(handled).hasValue(3 + 2);
  }

  @Test
  void clientsThatFillTheQueueDoNotKeepOutChangesOfTheIsr() {
    waiting = waiting(0, 0);
    AlterPartitionRequestData request = new AlterPartitionRequestData();
    for (int i = 0; i < 500; i++) {
      request.topics().add(new AlterPartitionRequestData.TopicData());
    }
    ByteBuffer frame = TestClient.frame(ApiKeys.ALTER_PARTITION, (short) 2, 1, request);
    connection(new ScriptedConnection(frame)).start(ConnectionThrottle.Entry.AT_ONCE);
    gone.join();
    assertThat(handled).hasValue(500);
  }

  @Test
  void aRequestThatComesInWhileTheNodeStopsIsNotCarriedOut() {
    ScriptedConnection script = new ScriptedConnection(metadataFrame(0));
    ClientConnection connection = connection(script);
    script.afterRead = connection::drain;
    connection.start(ConnectionThrottle.Entry.AT_ONCE);
    gone.join();
    assertThat(handled).hasValue(0);
  }

  @Test
  void aCallIsNotifiedOfShutdownEvenBeforeItsHandlerReturns() {
    ScriptedConnection script = new ScriptedConnection(fetchFrame());
    ClientConnection connection = connection(script);
    duringFetch = connection::drain;
    script.afterRead =
        () -> {
          world.threads().startVirtual("answering", this::respondOnceDrained);
        };
    connection.start(ConnectionThrottle.Entry.AT_ONCE);
    gone.join();
    assertThat(fetchesDrained).hasValue(1);
    assertThat(fetchesDisconnected).hasValue(0);
  }

  private void respondOnceDrained() {
    while (fetchesDrained.get() == 0) {
      Thread.onSpinWait();
    }
    Objects.requireNonNull(fetch.get()).respond(response(() -> {}));
  }

  @Test
  void theMemoryOfARequestIsGivenBackBeforeItsResponseIsSent() {
    ScriptedConnection script = new ScriptedConnection(metadataFrame(700), metadataFrame(700));
    AtomicInteger most = new AtomicInteger();
    AtomicInteger writes = new AtomicInteger();
    ClientConnection connection = connection(script);
    script.writing =
        () -> {
          most.accumulateAndGet((int) pool.usedBytes(), Math::max);
          if (writes.incrementAndGet() == 2) {
            connection.end();
          }
        };
    connection.start(ConnectionThrottle.Entry.AT_ONCE);
    gone.join();
    assertThat(handled).hasValue(2);
    assertThat(most.get()).isLessThan(100_000);
    assertThat(pool.usedBytes()).isZero();
  }
}
