package io.barnabas.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteTurnsTest {
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final WriteTurns turns = new WriteTurns(world.threads().newMonitor());
  private final Map<Integer, Boolean> hasTurn = new ConcurrentHashMap<>();

  private WorldThread wanting(int rounds) {
    return world
        .threads()
        .startPlatform("wants", () -> hasTurn.put(rounds, turns.awaitTurn(rounds)));
  }

  @Test
  void onlyAThreadWhoseRoundIsNotWrittenGetsTheNextTurn() {
    RunEnd end =
        world.run(() -> {
          assertThat(turns.awaitTurn(1)).isTrue();
          WorldThread first = wanting(1);
          WorldThread second = wanting(2);
          world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          assertThat(hasTurn).isEmpty();
          turns.endTurn(1);
          first.join();
          second.join();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(hasTurn).isEqualTo(Map.of(1, false, 2, true));
  }
}
