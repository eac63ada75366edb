package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.world.Listener;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortProbeTest {
  private static final long MILLISECOND_NANOS = 1_000_000;
  private static final InetSocketAddress BROKER = InetSocketAddress.createUnresolved("n1", 9092);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final PortProbe probe = new PortProbe(world);
  private final List<InetSocketAddress> found = new ArrayList<>();

  @Test
  void anAddressThatRefusesOrIsUnreachableIsNotTakenForTheBrokers() {
    world.run(() -> {
      world.machine("n1").network().listen(new InetSocketAddress(9092));
      probe.findAccepting(
          List.of(
              new Endpoint("LOCAL", "PLAINTEXT", "localhost", 9092),
              new Endpoint("OUTSIDE", "PLAINTEXT", "elsewhere", 9092),
              new Endpoint("INSIDE", "PLAINTEXT", "n1", 9092)),
          found::add);
      world.threads().sleep(2_000 * MILLISECOND_NANOS);
    });
    assertThat(found).containsExactly(BROKER);
  }

  @Test
  void aPortThatClosesAfterTheFirstTryIsFoundByTheNext() {
    world.run(() -> {
      Listener listener = world.machine("n1").network().listen(new InetSocketAddress(9092));
      probe.findRefusal(BROKER, List.of(5, 100), () -> true, () -> found.add(BROKER));
      world.threads().sleep(50 * MILLISECOND_NANOS);
      assertThat(found).isEmpty();
      listener.close();
      world.threads().sleep(100 * MILLISECOND_NANOS);
    });
    assertThat(found).containsExactly(BROKER);
  }
}
