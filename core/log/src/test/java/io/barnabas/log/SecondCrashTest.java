package io.barnabas.log;

import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.log;
import static io.barnabas.log.Samples.open;
import static io.barnabas.log.Samples.overwrite;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * After a kill the next start relies on bytes in the system's memory. A power loss can then take
 * them away, or bring removed files back.
 */
class SecondCrashTest {
  /** A batch of a value like "value-7" has 75 bytes, so a segment has four. */
  private static final LogConfig FOUR_A_SEGMENT = config("segment.bytes", "310");

  private static final int BATCH_BYTES = 75;
  private static final int LENGTH_FIELD = 11;

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed;

  private interface Step {
    void run(SimulatedWorld world) throws Exception;
  }

  private void run(RunEnd expected, Step step) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    assertThat(world.run(() -> step.run(world))).isEqualTo(expected);
  }

  private void run(Step step) {
    run(RunEnd.FINISHED, step);
  }

  /** Ten batches in three segments, closed cleanly. */
  private void closedLog() {
    run(world -> {
      try (LogDirectory logs = open(world)) {
        fill(logs.openOrCreate(ID, FOUR_A_SEGMENT), 10);
      }
    });
  }

  /** Before the second start nothing has fsynced the folder of the log's file. */
  @Test
  void recordsFlushedAfterAKillSurviveAPowerLoss() {
    for (long operation = 0; operation < 20; operation++) {
      SimulatedDisk fresh = new SimulatedDisk(1L << 30);
      fresh.crashAtOperation(operation, CrashMode.KEEP_ALL);
      SimulatedWorld killed = new SimulatedWorld(operation, SimulationOptions.defaults(), fresh);
      killed.run(() -> open(killed).openOrCreate(ID, FOUR_A_SEGMENT));
      fresh.crashAtOperation(-1, CrashMode.KEEP_ALL);
      SimulatedWorld next = new SimulatedWorld(operation, SimulationOptions.defaults(), fresh);
      RunEnd end =
          next.run(() -> {
            fill(open(next).openOrCreate(ID, FOUR_A_SEGMENT), 2);
            next.crash(CrashMode.LOSE_UNFLUSHED);
          });
      assertThat(end).isEqualTo(RunEnd.CRASHED);
      SimulatedWorld last = new SimulatedWorld(operation, SimulationOptions.defaults(), fresh);
      String where = "killed at operation " + operation;
      end =
          last.run(() -> {
            try (LogDirectory logs = open(last)) {
              PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
              assertThat(valuesOf(log)).as(where).isEqualTo(expected(0, 2));
            }
          });
      assertThat(end).isEqualTo(RunEnd.FINISHED);
    }
  }

  /** Such files would describe producers or offsets of other records than those written since. */
  @Test
  void filesFromBehindTheEndDoNotComeBack() {
    closedLog();
    List<Path> stale = List.of(log(12), FOLDER.resolve(Segment.name(12, ".snapshot")));
    run(world -> {
      for (Path file : stale) {
        try (var created = world.disk().openForAppend(file)) {
          created.append(batch("of another leader"));
          created.fsync();
        }
      }
      world.disk().fsyncDirectory(FOLDER);
    });
    run(
        RunEnd.CRASHED,
        world -> {
          open(world).openOrCreate(ID, FOUR_A_SEGMENT);
          world.crash(CrashMode.LOSE_UNFLUSHED);
        });
    assertThat(stale).noneMatch(disk::exists);
    run(world -> {
      try (LogDirectory logs = open(world)) {
        assertThat(valuesOf(logs.openOrCreate(ID, FOUR_A_SEGMENT))).isEqualTo(expected(0, 10));
      }
    });
  }

  /** Else an index without data would mean that data was lost. */
  @Test
  void ofALogThatHasLostAllAboveItsStartNothingIsIndexed() throws IOException {
    closedLog();
    run(world -> {
      overwrite(world, DIRECTORY.resolve("log-start-offset-checkpoint"), "0\n1\ntopic 0 7\n");
      overwrite(world, DIRECTORY.resolve("recovery-point-offset-checkpoint"), "0\n0\n");
      world.disk().delete(DIRECTORY.resolve(".kafka_cleanshutdown"));
    });
    disk.corrupt(log(4), 2 * BATCH_BYTES + LENGTH_FIELD, 0x40);
    for (int start = 0; start < 2; start++) {
      run(world -> {
        try (LogDirectory logs = open(world)) {
          LogView view = logs.openOrCreate(ID, FOUR_A_SEGMENT).view();
          assertThat(view.logStartOffset()).isEqualTo(7);
          assertThat(view.logEndOffset()).isEqualTo(7);
          world.threads().sleep(TimeUnit.SECONDS.toNanos(100));
          assertThat(world.disk().exists(FOLDER.resolve(Segment.name(4, ".index")))).isFalse();
        }
      });
    }
  }

  /**
   * The file was removed for a newer leader's records, and the power failed before that was on
   * disk.
   */
  @Test
  void aFileOfAnEarlierLeaderDoesNotFollowThoseOfALaterOne() {
    run(world -> {
      PartitionLog log = open(world).openOrCreate(ID, FOUR_A_SEGMENT);
      for (int i = 0; i < 4; i++) {
        log.append(batch("value-" + i), new AppendContext(5, Origin.CLIENT));
      }
    });
    run(world -> {
      ByteBuffer old = batch("of an earlier leader");
      old.putLong(0, 4);
      old.putInt(BatchFormat.LEADER_EPOCH, 3);
      try (var file = world.disk().openForAppend(log(4))) {
        file.append(old);
      }
      try (LogDirectory logs = open(world)) {
        PartitionLog log = logs.openOrCreate(ID, FOUR_A_SEGMENT);
        assertThat(valuesOf(log)).isEqualTo(expected(0, 4));
        assertThat(log.latestEpoch().value()).isEqualTo(5);
      }
    });
  }
}
