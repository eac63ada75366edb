package io.barnabas.log.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FlusherTest {
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private int fsyncing;
  private int mostFsyncing;
  private int fsynced;

  private final class SlowLog implements Flusher.Flushable {
    private final AtomicReference<Flusher.FlushState> turn =
        new AtomicReference<>(Flusher.FlushState.NONE);

    @Override
    public AtomicReference<Flusher.FlushState> flushState() {
      return turn;
    }

    @Override
    public void flush() {
      fsyncing++;
      mostFsyncing = Math.max(mostFsyncing, fsyncing);
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      fsyncing--;
      fsynced++;
    }
  }

  /** Stops the flusher at once, which must still fsync all logs. */
  private int mostFsyncsAtATime(Function<World, Flusher> kind, int logs) {
    RunEnd end =
        world.run(() -> {
          Flusher flusher = kind.apply(world);
          for (int i = 0; i < logs; i++) {
            flusher.scheduleFlush(new SlowLog());
          }
          flusher.stop();
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(fsynced).isEqualTo(logs);
    return mostFsyncing;
  }

  @Test
  void awaitedFsyncsRunSideBySide() {
    assertThat(mostFsyncsAtATime(Flusher::forAcknowledgements, 6)).isEqualTo(6);
  }

  @Test
  void aFewFsyncsInTheBackgroundRunInTurn() {
    assertThat(mostFsyncsAtATime(Flusher::inBackground, 6)).isEqualTo(1);
  }

  @Test
  void manyFsyncsInTheBackgroundRunSideBySide() {
    assertThat(mostFsyncsAtATime(Flusher::inBackground, 100)).isEqualTo(8);
  }

  @ParameterizedTest
  @CsvSource({"1, 8", "8, 32", "128, 64"})
  void aLargerMachineFsyncsMoreLogsAtOnce(int processors, int fsyncs) {
    SimulatedMachine machine = world.machine("n1");
    machine.setProcessors(processors);

    assertThat(mostFsyncsAtATime(_ -> Flusher.forAcknowledgements(machine), 100)).isEqualTo(fsyncs);
  }
}
