package io.barnabas.console.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.Listener;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientPoolTest {
  private static final InetSocketAddress BROKER =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 9092);

  private static Route route(String secret) {
    return new Route(BROKER, Map.of("sasl.jaas.config", secret));
  }

  private static UserClients use(ClientPool pool, String secret) {
    UserClients clients = pool.borrow(route(secret));
    pool.giveBack(route(secret));
    return clients;
  }

  @Test
  void clientsAreSharedByEqualCredentialsUntilTheyAreIdleOrDisplaced() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          try (Listener _ = world.network().listen(BROKER)) {
            ClientPool pool = new ClientPool(world);
            UserClients busy = pool.borrow(route("busy"));
            UserClients first = use(pool, "a");
            assertThat(use(pool, "a")).isSameAs(first).isNotSameAs(busy);

            world.threads().sleep(2 * ClientPool.IDLE_NANOS);
            pool.sweep();
            UserClients second = use(pool, "a");
            assertThat(second).isNotSameAs(first);

            for (int i = 0; i < ClientPool.MAX_USERS; i++) {
              use(pool, "user " + i);
            }
            assertThat(use(pool, "a")).isNotSameAs(second);
            assertThat(use(pool, "busy")).isSameAs(busy);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
