package io.barnabas.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A fetch that waits, with reads made by hand. */
class FetchWaitTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  /** Finds nothing at first, and then cannot be read. */
  private record Defective(List<String> calls) implements FetchSource<FetchSource.Result> {
    @Override
    public FetchSource.Result readFirst() {
      return read();
    }

    @Override
    public FetchSource.Result read() {
      throw new IllegalStateException("a defect");
    }

    @Override
    public void listen(Runnable wake) {
      calls.add("listens");
    }

    @Override
    public void ignore() {
      calls.add("ignores");
    }
  }

  @Test
  void aReadWithADefectCostsTheConnectionAlone() {
    List<String> calls = new ArrayList<>();
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          FetchWait<FetchSource.Result> wait =
              new FetchWait<>(
                  world,
                  new Defective(calls),
                  1,
                  new DelayedWatermark(world.clock()),
                  _ -> calls.add("answered"),
                  reason -> calls.add("closed"));
          wait.start(100, false);
          world.threads().sleep(SECOND_NANOS);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(calls).containsExactly("listens", "ignores", "closed");
  }
}
