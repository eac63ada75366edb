package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.open;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The power fails at each disk operation while transactions are written and ended. After that the
 * log's state of them fits to its batches.
 */
@Tag("soak")
class TransactionPowerLossTest {
  private static final LogConfig CONFIG =
      Samples.config("segment.bytes", "500", "segment.ms", Long.toString(Long.MAX_VALUE));

  private static final int EVENTS = 44;
  private static final int PRODUCERS = 4;

  private enum Kind {
    PLAIN,
    WRITE,
    COMMIT,
    ABORT
  }

  /** One record, or one marker. */
  private record Event(Kind kind, long producerId) {}

  private final List<Event> events = events();

  private static List<Event> events() {
    List<Event> events = new ArrayList<>();
    boolean[] open = new boolean[PRODUCERS];
    int choice = 1;
    while (events.size() < EVENTS) {
      choice = choice * 1_103_515_245 + 12_345;
      int producer = (choice >>> 8) % PRODUCERS;
      boolean ends = open[producer] && (choice >>> 16) % 3 > 0;
      if (producer == 0) {
        events.add(new Event(Kind.PLAIN, -1));
      } else if (ends) {
        events.add(new Event((choice >>> 20) % 3 == 0 ? Kind.COMMIT : Kind.ABORT, producer));
      } else {
        events.add(new Event(Kind.WRITE, producer));
      }
      open[producer] = !ends;
    }
    return events;
  }

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void transactionsAreKnownAfterAPowerLossAtAnyOperation(CrashMode mode) {
    int operation = 0;
    while (crashesAt(operation, mode)) {
      operation++;
    }
    assertThat(operation).as("cut points tried").isGreaterThan(2 * EVENTS);
  }

  private boolean crashesAt(int operation, CrashMode mode) {
    String where = "operation " + operation;
    SimulatedDisk disk = new SimulatedDisk(1L << 30);
    disk.crashAtOperation(operation, mode);
    AtomicLong flushed = new AtomicLong();
    SimulatedWorld first = new SimulatedWorld(operation, SimulationOptions.defaults(), disk);
    if (first.run(() -> load(first, flushed)) == RunEnd.FINISHED) {
      return false;
    }
    SimulatedWorld second = new SimulatedWorld(operation, SimulationOptions.defaults(), disk);
    RunEnd recovered = second.run(() -> goOn(second, flushed.get(), where));
    assertThat(recovered).as(where).isEqualTo(RunEnd.FINISHED);
    SimulatedWorld third = new SimulatedWorld(operation, SimulationOptions.defaults(), disk);
    RunEnd closed =
        third.run(() -> {
          try (LogDirectory logs = open(third)) {
            check(logs.openOrCreate(ID, CONFIG), where + ", after a clean end");
          }
        });
    assertThat(closed).as(where).isEqualTo(RunEnd.FINISHED);
    return true;
  }

  private void load(World world, AtomicLong flushed) throws IOException {
    try (LogDirectory logs = open(world)) {
      PartitionLog log = logs.openOrCreate(ID, CONFIG);
      for (int upTo = 3; upTo <= EVENTS; upTo += 3) {
        append(log, upTo);
        Samples.flushed(log);
        assertThat(logs.failure()).isEmpty();
        flushed.set(upTo);
      }
    }
  }

  /**
   * After a start: checks the log, writes the rest, truncates some of it, and writes that again.
   */
  private void goOn(World world, long flushed, String where) throws IOException {
    try (LogDirectory logs = open(world)) {
      PartitionLog log = logs.openOrCreate(ID, CONFIG);
      assertThat(log.view().logEndOffset()).as(where).isGreaterThanOrEqualTo(flushed);
      check(log, where);
      append(log, EVENTS);
      check(log, where + ", complete");
      log.truncateTo(EVENTS - 9, 0);
      check(log, where + ", cut");
      append(log, EVENTS);
      check(log, where + ", complete again");
    }
  }

  private void append(PartitionLog log, int upTo) throws IOException {
    for (int i = (int) log.view().logEndOffset(); i < upTo; i++) {
      Event event = events.get(i);
      long producer = event.producerId;
      switch (event.kind) {
        case PLAIN -> log.append(Samples.batch("plain"), CLIENT);
        case WRITE -> {
          int sequence = (int) events.subList(0, i).stream().filter(event::equals).count();
          Samples.appendVerified(
              log, Compacted.transactional(producer, sequence, Compacted.keyed(1_000, "k", "v")));
        }
        case COMMIT, ABORT -> {
          boolean commits = event.kind == Kind.COMMIT;
          log.endTransaction(new TransactionEnd(producer, (short) 0, 0, commits, 0), 0);
        }
      }
    }
  }

  private void check(PartitionLog log, String where) throws IOException {
    int end = (int) log.view().logEndOffset();
    Map<Long, List<Long>> open = new HashMap<>();
    List<AbortedTransaction> aborted = new ArrayList<>();
    List<Long> committed = new ArrayList<>();
    for (long offset = 0; offset < end; offset++) {
      Event event = events.get((int) offset);
      switch (event.kind) {
        case PLAIN -> committed.add(offset);
        case WRITE -> {
          committed.add(offset);
          open.computeIfAbsent(event.producerId, id -> new ArrayList<>()).add(offset);
        }
        case COMMIT -> open.remove(event.producerId);
        case ABORT -> {
          List<Long> lost = open.getOrDefault(event.producerId, List.of());
          open.remove(event.producerId);
          committed.removeAll(lost);
          aborted.add(
              new AbortedTransaction(
                  event.producerId, lost.getFirst(), offset, first(open, offset + 1)));
        }
      }
    }
    long stable = first(open, end);
    committed.removeIf(offset -> offset >= stable);
    assertThat(log.lastStableOffset(end)).as(where).isEqualTo(stable);
    try (LogSlice all = log.readCommitted(0, end, 1 << 20, true)) {
      assertThat(all.abortedTransactions()).as(where).isEqualTo(aborted);
    }
    assertThat(new CommittedReader(log, 300).offsets(0, stable)).as(where).isEqualTo(committed);
  }

  private static long first(Map<Long, List<Long>> open, long otherwise) {
    return open.values().stream().mapToLong(List::getFirst).min().orElse(otherwise);
  }
}
