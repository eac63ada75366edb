package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.flushed;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.world.FileRegion;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Heaps;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers at the end of a log are served from memory, and get the same bytes as from the file. */
class TailCacheTest {
  private SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private interface Step {
    void run(PartitionLog log) throws IOException;
  }

  private void run(Step step, String... settings) {
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = Samples.open(world)) {
            step.run(logs.openOrCreate(ID, config(settings)));
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    assertThat(cacheBytes()).isZero();
  }

  private long cacheBytes() {
    return world.heap().of(LogDeclarations.TAIL_CACHE).usedBytes();
  }

  private static ByteBuffer copy(LogSlice slice, int stepBytes) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    for (FileRegion region : slice.regions()) {
      for (int done = 0; done < region.length(); ) {
        bytes.limit(Math.min(bytes.capacity(), bytes.position() + stepBytes));
        done += region.copyTo(bytes, done);
      }
    }
    return bytes.flip();
  }

  private static ByteBuffer readToEnd(PartitionLog log, long from) throws IOException {
    try (LogSlice slice = log.read(from, Long.MAX_VALUE, 1 << 20, true)) {
      return copy(slice, 1 << 20);
    }
  }

  /** Appends a batch of one record, and returns it as it is stored. */
  private static ByteBuffer append(PartitionLog log, String value) throws IOException {
    ByteBuffer batch = batch(value);
    log.append(batch, CLIENT);
    return batch;
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 16_000, 60_000})
  void tenReadersTailALogWithoutReadingItsFile(int valueBytes) {
    run(log -> {
      assertThat(readToEnd(log, 0).remaining()).isZero();
      long before = world.disk().reads();
      for (int offset = 0; offset < 200; offset++) {
        ByteBuffer stored = append(log, "v".repeat(valueBytes));
        for (int reader = 0; reader < 10; reader++) {
          assertThat(readToEnd(log, offset)).isEqualTo(stored);
        }
      }
      assertThat(world.disk().reads() - before).isZero();
    });
  }

  @Test
  void largeBatchesAreFoundWithoutReadingTheFile() {
    run(log -> {
      readToEnd(log, 0);
      ByteBuffer stored = append(log, "v".repeat(500_000));
      long before = world.disk().reads();
      assertThat(readToEnd(log, 0)).isEqualTo(stored);
      assertThat(world.disk().reads() - before).as("only the copy").isOne();
    });
  }

  @Test
  void theCacheHasMemoryOnlyWhileALogIsWrittenAndTailed() {
    run(log -> {
      Samples.fill(log, 10);
      assertThat(cacheBytes()).as("without a reader").isZero();
      readToEnd(log, 10);
      assertThat(cacheBytes()).as("without a new batch").isZero();
      Samples.fill(log, 200);
      assertThat(cacheBytes()).isEqualTo(64 << 10);
      for (int second = 0; second < 15; second++) {
        append(log, "after the reader has left");
        world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      }
      assertThat(cacheBytes()).isZero();
    });
  }

  @Test
  void aSliceWhoseBatchesWereOverwrittenIsCopiedFromTheFile() {
    world.resizeHeap(Heaps.bytesFor(LogDeclarations.TAIL_CACHE, 300_000));
    run(log -> {
      readToEnd(log, 0);
      ByteBuffer stored = append(log, "first");
      try (LogSlice slow = log.read(0, 1, 1, true)) {
        for (int offset = 1; offset < 100; offset++) {
          append(log, "x".repeat(10_000));
          readToEnd(log, offset);
        }
        assertThat(cacheBytes()).isEqualTo(256 << 10);
        assertThat(copy(slow, 1_000)).isEqualTo(stored);
      }
    });
  }

  @Test
  void truncatedBatchesAreNotServed() {
    run(log -> {
      readToEnd(log, 0);
      append(log, "old-0");
      append(log, "old-1");
      flushed(log);
      log.truncateTo(1, 0);
      ByteBuffer replacement = append(log, "new-1");
      assertThat(readToEnd(log, 1)).isEqualTo(replacement);
    });
  }

  private record Stored(long first, long last, ByteBuffer bytes) {}

  @Test
  @Tag("seeded")
  void randomReadsAgreeWithAModelThroughRollsAndTruncations() {
    for (long seed : Seeds.scaled(200)) {
      world = new SimulatedWorld(seed, SimulationOptions.defaults());
      world.resizeHeap(Heaps.bytesFor(LogDeclarations.TAIL_CACHE, 300_000));
      run(this::appendAndReadAtRandom, "segment.bytes", "1000000");
    }
  }

  private void appendAndReadAtRandom(PartitionLog log) throws IOException {
    List<Stored> model = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      String[] values = new String[1 + random(3)];
      Arrays.fill(values, step + "v".repeat(random(random(10) == 0 ? 40_000 : 2_000)));
      ByteBuffer batch = batch(values);
      long first = log.append(batch, CLIENT).firstOffset();
      model.add(new Stored(first, first + values.length - 1, batch));
      for (int reads = random(4); reads > 0; reads--) {
        checkRandomRead(log, model);
      }
      if (random(50) == 0) {
        log.truncateTo(model.removeLast().first, 0);
      }
    }
  }

  private int random(int bound) {
    return world.randomness().nextInt(bound);
  }

  private void checkRandomRead(PartitionLog log, List<Stored> model) throws IOException {
    long end = log.view().logEndOffset();
    long from = Math.max(0, end - random(12));
    long upTo = Math.max(from, end - (random(2) == 0 ? 0 : random(6)));
    int maxBytes = random(2) == 0 ? 1 << 20 : 1 + random(8_000);
    boolean atLeastOne = random(2) == 0;
    ByteBuffer expected = ByteBuffer.allocate(2 << 20);
    boolean cut = false;
    for (Stored each : model) {
      if (each.last >= from && each.last < upTo && !cut) {
        cut =
            expected.position() + each.bytes.remaining() > maxBytes
                && !(atLeastOne && expected.position() == 0);
        expected.put(cut ? ByteBuffer.allocate(0) : each.bytes.duplicate());
      }
    }
    try (LogSlice slice = log.read(from, upTo, maxBytes, atLeastOne)) {
      assertThat(copy(slice, 500 + random(20_000))).isEqualTo(expected.flip());
      assertThat(slice.isCut()).isEqualTo(cut);
    }
  }
}
