package io.barnabas.net.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TokenKeysTest {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  /** How long an authentication waits that finds no key. */
  private double seconds(TokenKeys keys, int requestBytes) {
    long begin = world.clock().nanoTime();
    keys.awaitKeys(requestBytes, _ -> false);
    return (world.clock().nanoTime() - begin) / (double) SECOND_NANOS;
  }

  /** Anybody can send tokens with unknown keys. */
  @Test
  void theRequestsOfWaitingAuthenticationsHaveABoundTogether() {
    RunEnd end =
        world.run(() -> {
          TokenKeys keys =
              new TokenKeys(
                  world,
                  new TokenSettings.Keys(URI.create("file:///k"), 30_000, 100, 100, Map.of()),
                  () -> "{\"keys\":[]}");
          keys.start();
          world.threads().sleep(SECOND_NANOS);
          WorldThread first =
              world
                  .threads()
                  .startVirtual(
                      "first", () -> keys.awaitKeys(TokenKeys.MAX_WAITING_BYTES, _ -> false));
          world.threads().sleep(SECOND_NANOS);
          assertThat(seconds(keys, 10_000)).isLessThan(1);
          assertThat(seconds(keys, 1_000)).isGreaterThan(1);
          first.join();
          assertThat(seconds(keys, 10_000)).isGreaterThan(1);
          keys.close();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
