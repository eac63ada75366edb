package io.barnabas.tiering.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.barnabas.world.ObjectStore;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackupsTest {
  @Test
  void aStoreThatAlwaysListsItsFirstPageIsNotListedForEver() {
    AtomicInteger requests = new AtomicInteger();
    var store =
        (ObjectStore)
            Proxy.newProxyInstance(
                ObjectStore.class.getClassLoader(),
                new Class<?>[] {ObjectStore.class},
                (_, _, _) -> {
                  assertThat(requests.incrementAndGet()).isLessThan(10);
                  return List.of("folder/object");
                });
    Backups backups = new Backups(store, new SimulatedWorld(1, SimulationOptions.defaults()));

    assertThatIOException().isThrownBy(backups::namespaces).withMessageContaining("StartAfter");
  }
}
