package io.barnabas.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Fetches that wait, with reads made by hand. */
class FetchWaitTest {
  private static final int MANY = 4 * WokenReads.MAX_RUNNING;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private final WokenReads reads = new WokenReads(world);
  private final List<String> calls = new ArrayList<>();
  private final List<Runnable> listeners = new ArrayList<>();

  /** Never has enough. */
  private final class Source implements FetchSource<Source>, FetchSource.Result {
    private final Runnable reading;

    Source(Runnable reading) {
      this.reading = reading;
    }

    @Override
    public Source readFirst() {
      return this;
    }

    @Override
    public Source read() {
      reading.run();
      return this;
    }

    @Override
    public void listen(Runnable wake) {
      calls.add("listens");
      listeners.add(wake);
    }

    @Override
    public void stopListening() {
      calls.add("ignores");
    }

    @Override
    public boolean isEnough(int minBytes) {
      return false;
    }

    @Override
    public boolean hasNewerOffsetsForFollower() {
      return false;
    }

    @Override
    public void close() {}
  }

  /** Its time is up after 100 ms. */
  private FetchWait<Source> fetch(int minBytes, Runnable reading, Runnable responding) {
    FetchWait<Source> wait =
        new FetchWait<>(
            world,
            reads,
            new Source(reading),
            minBytes,
            new DelayedWatermark(world.clock()),
            _ -> responding.run(),
            _ -> calls.add("closed"));
    wait.start(100, false);
    return wait;
  }

  private void sleepMs(long ms) {
    world.threads().sleep(ms * 1_000_000);
  }

  private void simulate(SimulatedWorld.Body body) {
    assertThat(world.run(body)).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void aFetchOfManyBytesPausesBetweenReads() {
    AtomicInteger begun = new AtomicInteger();
    simulate(() -> {
      fetch(1_000, begun::incrementAndGet, () -> calls.add("answered"));
      for (int record = 0; record < 200; record++) {
        listeners.forEach(Runnable::run);
        sleepMs(1);
      }
    });
    assertThat(begun).hasValueBetween(10, 25);
    assertThat(calls).containsExactly("listens", "ignores", "answered");
  }

  @Test
  void fetchesThatAreWokenTogetherTakeTurns() {
    AtomicInteger reading = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    AtomicInteger answered = new AtomicInteger();
    Runnable read =
        () -> {
          most.accumulateAndGet(reading.incrementAndGet(), Math::max);
          sleepMs(200);
          reading.decrementAndGet();
        };
    simulate(() -> {
      for (int i = 0; i < MANY; i++) {
        fetch(1, read, answered::incrementAndGet);
      }
      sleepMs(2_000);
    });
    assertThat(most).hasValue(WokenReads.MAX_RUNNING);
    assertThat(answered).hasValue(MANY);
  }

  @Test
  void hungReadsDoNotStopOtherFetchesAndAbandonedOnesDoNotRead() {
    simulate(() -> {
      for (int i = 0; i < MANY; i++) {
        fetch(1, () -> sleepMs(10_000), () -> {});
      }
      FetchWait<Source> abandoned = fetch(1, () -> calls.add("read in vain"), () -> {});
      fetch(1, () -> {}, () -> calls.add("answered"));
      listeners.forEach(Runnable::run);
      abandoned.abandon();
      sleepMs(2_000);
      assertThat(calls).contains("answered").doesNotContain("read in vain");
      sleepMs(30_000);
    });
  }

  @Test
  void clientsThatDoNotReadTheirResponsesDelayNoOtherFetch() {
    AtomicInteger answered = new AtomicInteger();
    Runnable blocking =
        () -> {
          answered.incrementAndGet();
          sleepMs(1_000);
        };
    simulate(() -> {
      for (int i = 0; i < MANY; i++) {
        fetch(1, () -> {}, blocking);
      }
      sleepMs(140);
      assertThat(answered).hasValue(MANY);
      sleepMs(2_000);
    });
  }

  @Test
  void aReadWithADefectCostsTheConnectionAlone() {
    Runnable defective =
        () -> {
          throw new IllegalStateException("a defect");
        };
    simulate(() -> {
      fetch(1, defective, () -> calls.add("answered"));
      sleepMs(1_000);
    });
    assertThat(calls).containsExactly("listens", "ignores", "closed");
  }
}
