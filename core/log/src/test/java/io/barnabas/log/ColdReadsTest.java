package io.barnabas.log;

import static io.barnabas.log.Samples.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.directory.ColdReads;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Old records are read on a few threads of their own, not on the threads that wait for them. */
class ColdReadsTest {
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private void run(SimulatedWorld.Body body) {
    assertThat(world.run(body)).isEqualTo(RunEnd.FINISHED);
  }

  @ParameterizedTest
  @CsvSource({"2, 4", "16, 16", "64, 32"})
  void fewThreadsReadForMany(int processors, int threads) {
    SimulatedMachine machine = world.machine("n1");
    machine.setProcessors(processors);
    run(() -> {
      try (LogDirectory logs = open(machine)) {
        Set<Thread> readers = ConcurrentHashMap.newKeySet();
        List<WorldThread> waiting = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
          waiting.add(
              world
                  .threads()
                  .startVirtual("waits-" + i, () -> read(logs.services().coldReads(), readers)));
        }
        waiting.forEach(WorldThread::join);
        assertThat(readers).hasSize(threads);
      }
    });
  }

  private void read(ColdReads reads, Set<Thread> readers) {
    try {
      reads
          .read(
              () -> {
                readers.add(Thread.currentThread());
                world.threads().sleep(100_000_000);
                return LogSlice.EMPTY;
              },
              false)
          .close();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** In the simulation, the positions that are multiples of 3 are never in the page cache. */
  @ParameterizedTest
  @CsvSource({"100000, true", "1000, false"})
  void theNextRangeIsPrefetchedUnlessTheReadIsALookup(int maxBytes, boolean isPrefetched) {
    run(() -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(Samples.ID, Samples.config());
        int valueBytes = 90_000 - Samples.batch("v".repeat(90_000)).remaining() % 3;
        for (int i = 0; i < 3; i++) {
          log.append(Samples.batch("v".repeat(valueBytes)), Samples.CLIENT);
        }
        Samples.flushed(log);
        world.disk().slowDown(DelayRange.ofMicros(1_000, 1_000));
        readAndPrefetch(log, 0, maxBytes);
        long reads = world.disk().reads();
        world.threads().sleep(100_000_000);
        assertThat(world.disk().reads() > reads).isEqualTo(isPrefetched);
      }
    });
  }

  private static void readAndPrefetch(PartitionLog log, long offset, int maxBytes)
      throws IOException {
    try (LogSlice found = log.read(offset, Long.MAX_VALUE, maxBytes, true)) {
      log.prefetchAfter(found, maxBytes);
    }
  }

  private record Range(long from, long to) {}

  /** A real file remembers only its last check, and maps itself for each check outside of that. */
  @Test
  void theCheckForAPrefetchCoversThatOfTheNextRead() {
    run(() -> {
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(Samples.ID, Samples.config());
        for (int i = 0; i < 20; i++) {
          log.append(Samples.batch("v".repeat(40_000), "v".repeat(40_000)), Samples.CLIENT);
        }
        Thread reader = Thread.currentThread();
        List<Range> checks = new ArrayList<>();
        world
            .disk()
            .onPageCacheCheck((position, count) -> {
              if (Thread.currentThread().equals(reader)) {
                checks.add(new Range(position, position + count));
              }
            });
        for (int offset = 0; offset < 10; offset += 2) {
          readAndPrefetch(log, offset, 100_000);
        }
        assertThat(checks).as("for each read and each prefetch").hasSize(10);
        for (int read = 2; read < checks.size(); read += 2) {
          assertThat(checks.get(read).from).isGreaterThanOrEqualTo(checks.get(read - 1).from);
          assertThat(checks.get(read).to).isLessThanOrEqualTo(checks.get(read - 1).to);
        }
      }
    });
  }

  @Test
  void aReadErrorReachesTheWaitingCaller() {
    run(() -> {
      try (LogDirectory logs = open(world)) {
        assertThatThrownBy(() ->
                logs.services()
                    .coldReads()
                    .read(
                        () -> {
                          throw new IOException("cannot be read");
                        },
                        false))
            .isInstanceOf(IOException.class)
            .hasMessage("cannot be read");
      }
    });
  }

  /** Else the waiting thread would take the error for a defect and end the process. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void runningOutOfDirectMemoryIsAStorageError(boolean inMemory) {
    run(() -> {
      try (LogDirectory logs = open(world)) {
        assertThatThrownBy(() ->
                logs.services()
                    .coldReads()
                    .read(
                        () -> {
                          throw new OutOfMemoryError("Cannot reserve direct memory");
                        },
                        inMemory))
            .isInstanceOf(KafkaStorageException.class)
            .hasRootCauseMessage("Cannot reserve direct memory");
      }
    });
  }

  @Test
  void aReadAfterShutdownRunsOnTheCallersThread() {
    run(() -> {
      LogDirectory logs = open(world);
      logs.close();
      AtomicReference<Thread> reader = new AtomicReference<>();
      logs.services()
          .coldReads()
          .read(
              () -> {
                reader.set(Thread.currentThread());
                return LogSlice.EMPTY;
              },
              false)
          .close();
      assertThat(reader).hasValue(Thread.currentThread());
    });
  }
}
