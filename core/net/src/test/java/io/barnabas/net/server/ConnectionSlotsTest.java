package io.barnabas.net.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.Admission;
import io.barnabas.net.Client;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.NetworkDeclarations;
import io.barnabas.net.clients.ClientTable;
import io.barnabas.net.memory.HeavyRequests;
import io.barnabas.net.memory.RequestMemory;
import io.barnabas.net.memory.SlabPool;
import io.barnabas.net.memory.WaitingMemory;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

/** The last places that the heap allows. */
class ConnectionSlotsTest {
  private static final int PLACES = 200;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final HeapAllowance heap;
  private final ConnectionSlots slots;
  private final ServerResources shared;

  ConnectionSlotsTest() {
    world.resizeHeap(Heaps.bytesFor(NetworkDeclarations.CONNECTIONS, PLACES * (12L << 10) + 100));
    heap = world.heap().of(NetworkDeclarations.CONNECTIONS);
    slots = new ConnectionSlots(world, 1_000, ConnectionSlots.SPARE, Optional.empty());
    ConnectionLimits limits = new ConnectionLimits(1_000, 1 << 20, 1 << 20, 600_000);
    SlabPool pool = new SlabPool(/* maxQueuedRequestBytes= */ 16 << 20);
    shared =
        new ServerResources(
            world,
            limits,
            pool,
            new RequestMemory(world, pool, limits),
            new HeavyRequests(world),
            new WaitingMemory(
                world.heap().of(NetworkDeclarations.WAITING_CLIENTS),
                world.heap().of(NetworkDeclarations.QUEUED_REQUESTS),
                world.heap().of(NetworkDeclarations.QUEUED_WRITES)),
            new LongTokenChecks(world),
            new FailedAuthenticationDelay(world),
            new FailedHandshakes(world.clock()),
            slots,
            Admission.UNLIMITED,
            new RequestCounters(world),
            new ClientTable(world.clock(), 1 << 20),
            _ -> {});
  }

  private ClientConnection connect(String user, String host) {
    InetSocketAddress address = InetSocketAddress.createUnresolved(host, 1);
    Client client = new Client(1, "L", address, address, new KafkaPrincipal("User", user));
    RequestDispatcher none = new RequestDispatcher(List.of());
    ListenerApis apis =
        new ListenerApis(world, new ListenerApis.Early(none, none), Optional.empty());
    return new ClientConnection(shared, apis, client, new ScriptedConnection());
  }

  /** The connections that may produce, up to the first that may not. */
  private List<ClientConnection> fill(IntFunction<ClientConnection> connections) {
    List<ClientConnection> served = new ArrayList<>();
    while (true) {
      ClientConnection next = connections.apply(served.size());
      long usedBytes = heap.usedBytes();
      assertThat(slots.tryAcquireSlot(next)).isTrue();
      if (heap.usedBytes() == usedBytes
          && !slots.allowsRequestInSpareSlot(next, new ProduceRequestData())) {
        slots.releaseSlot(next);
        return served;
      }
      served.add(next);
    }
  }

  @Test
  void oneAnonymousHostLeavesPlacesToOthers() {
    List<ClientConnection> first = fill(_ -> connect("ANONYMOUS", "a"));
    assertThat(first).hasSize(190);
    List<ClientConnection> second = fill(_ -> connect("ANONYMOUS", "b"));
    assertThat(second).hasSize(10);

    first.forEach(slots::releaseSlot);
    second.forEach(slots::releaseSlot);
    assertThat(heap.usedBytes()).isZero();
    assertThat(fill(_ -> connect("ANONYMOUS", "a"))).hasSize(190);
  }

  @Test
  void onePrincipalLeavesPlacesToOthersAlsoOnItsHosts() {
    assertThat(fill(i -> connect("alice", "host-" + i))).hasSize(190);
    assertThat(fill(i -> connect("bob", "host-" + i))).hasSize(10);
  }

  @Test
  void anAdministratorOnAFullNodeCountsAsNoRefusal() {
    heap.add(heap.freeBytes());
    ClientConnection connection = connect("admin", "a");
    assertThat(slots.tryAcquireSlot(connection)).isTrue();
    assertThat(slots.allowsRequestInSpareSlot(connection, new MetadataRequestData())).isTrue();
    assertThat(heap.refusals()).isZero();
    assertThat(slots.allowsRequestInSpareSlot(connection, new ProduceRequestData())).isFalse();
    assertThat(heap.refusals()).isOne();
  }
}
