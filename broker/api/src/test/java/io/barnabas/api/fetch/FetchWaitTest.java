package io.barnabas.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Assertions;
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

  /** Never has enough. It notes the thread of each read. */
  private record Trickle(List<Thread> readers, List<Runnable> listeners)
      implements FetchSource<Trickle>, FetchSource.Result {
    @Override
    public Trickle readFirst() {
      return this;
    }

    @Override
    public Trickle read() {
      readers.add(Thread.currentThread());
      return this;
    }

    @Override
    public void listen(Runnable wake) {
      listeners.add(wake);
    }

    @Override
    public void ignore() {
      listeners.clear();
    }

    @Override
    public boolean isEnough(int minBytes) {
      return false;
    }

    @Override
    public boolean hasNews() {
      return false;
    }

    @Override
    public void close() {}
  }

  @Test
  void aFetchOfManyBytesPausesBetweenReadsWithoutAThread() {
    Trickle source = new Trickle(new ArrayList<>(), new ArrayList<>());
    List<Trickle> responses = new ArrayList<>();
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          DelayedWatermark watermark = new DelayedWatermark(world.clock());
          new FetchWait<>(
                  world,
                  new WokenReads(world.threads()),
                  source,
                  1_000,
                  watermark,
                  responses::add,
                  Assertions::fail)
              .start(1_000, false);
          for (int record = 0; record < 1_000; record++) {
            source.listeners().forEach(Runnable::run);
            world.threads().sleep(SECOND_NANOS / 10_000);
          }
          assertThat(responses).isEmpty();
          world.threads().sleep(SECOND_NANOS);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(source.readers()).hasSizeBetween(10, 50).doesNotHaveDuplicates();
    assertThat(responses).hasSize(1);
  }

  @Test
  void clientsThatDoNotReadTheirResponsesHoldUpNoOtherFetch() {
    int fetches = 2 * WokenReads.MAX_RUNNING;
    List<Trickle> responses = new ArrayList<>();
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    Consumer<Trickle> blocking =
        response -> {
          responses.add(response);
          world.threads().sleep(2 * SECOND_NANOS);
        };
    RunEnd end =
        world.run(() -> {
          WokenReads reads = new WokenReads(world.threads());
          DelayedWatermark watermark = new DelayedWatermark(world.clock());
          for (int i = 0; i < fetches; i++) {
            Trickle source = new Trickle(new ArrayList<>(), new ArrayList<>());
            new FetchWait<>(world, reads, source, 1, watermark, blocking, Assertions::fail)
                .start(100, false);
          }
          world.threads().sleep(SECOND_NANOS);
          assertThat(responses).hasSize(fetches);
          world.threads().sleep(2 * SECOND_NANOS);
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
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
                  new WokenReads(world.threads()),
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
