package io.barnabas.net.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class HeavyRequestsTest {
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private static ByteBuffer longRequest(ApiKeys api) {
    return ByteBuffer.allocate(RequestBytes.MAX_READS).putShort(0, api.id);
  }

  @Test
  void clientsThatHaveNotLoggedInHoldUpNoOthers() {
    RunEnd end =
        world.run(
            () -> {
              HeavyRequests heavy = new HeavyRequests(world);
              HeavyRequests.Share ofStranger = heavy.take(longRequest(ApiKeys.SASL_AUTHENTICATE));
              heavy.take(longRequest(ApiKeys.METADATA)).close();
              ofStranger.close();
            });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
