package io.barnabas.log;

import static io.barnabas.log.Samples.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.FileRegion;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import io.barnabas.world.simulated.seeds.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The power fails at each disk operation of a load. All flushed records survive. */
@Tag("seeded")
class PowerLossTest {
  private static final Path DIRECTORY = Path.of("/data");
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), 0, "topic");
  private static final LogConfig CONFIG = LogConfig.of(Map.of("segment.bytes", "400"));
  private static final AppendContext CLIENT = new AppendContext(0, Origin.CLIENT);
  private static final int BATCHES = 24;
  private static final long DISK_BYTES = 1L << 30;
  private static final Seeds SEEDS = Seeds.scaled(6);

  @ParameterizedTest
  @EnumSource(CrashMode.class)
  void flushedRecordsSurviveAPowerLossAtAnyOperation(CrashMode mode) {
    int crashes = 0;
    for (long seed : SEEDS) {
      long operation = 0;
      while (crashesAt(seed, operation, mode)) {
        operation++;
      }
      crashes += (int) operation;
    }
    assertThat(crashes).as("cut points tried").isGreaterThan(SEEDS.count() * 2 * BATCHES);
  }

  /** Whether the power failed during the load. The log was then checked. */
  private static boolean crashesAt(long seed, long operation, CrashMode mode) {
    SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
    disk.crashAtOperation(operation, mode);
    AtomicLong flushedEnd = new AtomicLong();
    SimulatedWorld first = new SimulatedWorld(seed, SimulationOptions.defaults(), disk);
    RunEnd end = first.run(() -> load(first, flushedEnd));
    if (end == RunEnd.FINISHED) {
      // The load has fewer operations. The power must not fail during the check.
      return false;
    }
    SimulatedWorld second = new SimulatedWorld(seed + 1, SimulationOptions.defaults(), disk);
    RunEnd again =
        second.run(() ->
            check(second, flushedEnd.get(), "seed %s, operation %s".formatted(seed, operation)));
    assertThat(again).isEqualTo(RunEnd.FINISHED);
    return true;
  }

  private static void load(World world, AtomicLong flushedEnd) throws IOException {
    try (LogDirectory logs = open(world)) {
      PartitionLog log = logs.openOrCreate(ID, CONFIG);
      for (int i = 0; i < BATCHES; i++) {
        long next = log.append(batch("value-" + i), CLIENT).lastOffset() + 1;
        if (i % 2 == 0) {
          CompletableFuture<Void> flushed = new CompletableFuture<>();
          log.whenFlushed(next, () -> flushed.complete(null));
          flushed.join();
          assertThat(logs.failure()).isEmpty();
          flushedEnd.set(next);
        }
      }
    }
  }

  private static void check(World world, long flushedEnd, String where) throws IOException {
    try (LogDirectory logs = open(world)) {
      PartitionLog log = logs.openOrCreate(ID, CONFIG);
      long end = log.view().logEndOffset();
      assertThat(end).as(where).isGreaterThanOrEqualTo(flushedEnd);
      List<String> expected = new ArrayList<>();
      for (int i = 0; i < end; i++) {
        expected.add("value-" + i);
      }
      assertThat(values(log, end)).as(where).isEqualTo(expected);
      assertThat(log.append(batch("value-" + end), CLIENT).firstOffset()).as(where).isEqualTo(end);
    }
  }

  private static List<String> values(PartitionLog log, long end) throws IOException {
    List<String> values = new ArrayList<>();
    while (values.size() < end) {
      try (LogSlice slice = log.read(values.size(), end, Integer.MAX_VALUE, true)) {
        for (FileRegion region : slice.regions()) {
          ByteBuffer bytes = ByteBuffer.allocate(region.length());
          region.file().read(bytes, region.position());
          for (Record record : MemoryRecords.readableRecords(bytes.flip()).records()) {
            assertThat(record.offset()).isEqualTo(values.size());
            values.add(StandardCharsets.UTF_8.decode(record.value()).toString());
          }
        }
      }
    }
    return values;
  }

  private static LogDirectory open(World world) throws IOException {
    return LogDirectory.open(world, DIRECTORY, LogDirectoryOptions.defaults());
  }
}
