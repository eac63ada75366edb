package io.barnabas.net.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.NetworkDeclarations;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class HeavyRequestsTest {
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private static ByteBuffer longRequest(ApiKeys api) {
    return ByteBuffer.allocate(RequestBytes.MAX_READS).putShort(0, api.id);
  }

  @Test
  void clientsThatHaveNotAuthenticatedHoldUpNoOthers() {
    RunEnd end =
        world.run(() -> {
          HeavyRequests heavy = new HeavyRequests(world);
          HeavyRequests.Share ofStranger =
              heavy.reserveHeap(longRequest(ApiKeys.SASL_AUTHENTICATE));
          heavy.reserveHeap(longRequest(ApiKeys.METADATA)).close();
          ofStranger.close();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aLongRequestBorrowsItsHeapAndAlwaysGetsTheReservedPart() {
    world.resizeHeap(100_000_000);
    HeapAllowance heap = world.heap().of(NetworkDeclarations.REQUESTS);
    ByteBuffer frame = ByteBuffer.allocate(1 << 20).putShort(0, ApiKeys.METADATA.id);
    RunEnd end =
        world.run(() -> {
          HeavyRequests heavy = new HeavyRequests(world);
          try (HeavyRequests.Share share = heavy.reserveHeap(frame)) {
            assertThat(share.maxHeapBytes()).isEqualTo(8_000_000).isEqualTo(heap.usedBytes());
            share.onParseFailure().run();
            assertThat(heap.refusals()).as("too long for any node of this size").isZero();
          }
          Heaps.exhaust(world.heap());
          try (HeavyRequests.Share share = heavy.reserveHeap(frame)) {
            assertThat(share.maxHeapBytes()).isEqualTo(2_000_000);
            share.onParseFailure().run();
            assertThat(heap.refusals()).isOne();
          }
          assertThat(heap.usedBytes()).isZero();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
