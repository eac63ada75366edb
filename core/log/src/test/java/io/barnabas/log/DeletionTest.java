package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.open;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.journal.Journal;
import io.barnabas.log.journal.JournalledLog;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Deletion of logs. */
class DeletionTest {
  private static final int COUNT = 20;
  private static final long SECOND_NANOS = 1_000_000_000;

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private static TopicIdPartition partition(int number) {
    return new TopicIdPartition(new Uuid(1, 2), number, "topic");
  }

  private void makeAll(LogDirectory logs) throws Exception {
    for (int i = 0; i < COUNT; i++) {
      PartitionLog log = logs.openOrCreate(partition(i), config());
      log.append(batch("value"), CLIENT);
      log.watchHighWatermark(() -> 1);
    }
    // Time for the housekeeper to write the checkpoints.
    world.threads().sleep(100 * SECOND_NANOS);
  }

  private void run(SimulatedWorld.Body body) {
    assertThat(world.run(body)).isEqualTo(RunEnd.FINISHED);
  }

  @Test
  void manyTakeFewOperations() {
    run(() -> {
      try (LogDirectory logs = open(world)) {
        makeAll(logs);
        long before = world.disk().operations();
        for (int i = 0; i < COUNT; i++) {
          logs.delete(partition(i));
        }
        assertThat(world.disk().operations() - before).isLessThan(4 * COUNT);
      }
    });
  }

  @Test
  void aFullDiskHasSpaceAgain() {
    run(() -> {
      try (LogDirectory logs = open(world)) {
        makeAll(logs);
        long full = world.disk().totalBytes(DIRECTORY) - world.disk().usableBytes(DIRECTORY);
        world.disk().resize(full);
        for (int i = 0; i < COUNT; i++) {
          logs.delete(partition(i));
        }
        world.threads().sleep(100 * SECOND_NANOS);
        assertThat(world.disk().list(DIRECTORY))
            .noneMatch(name -> name.toString().startsWith("topic-"));
        assertThat(world.disk().usableBytes(DIRECTORY)).isPositive();
        assertThat(logs.failure()).isEmpty();
        world.disk().resize(1 << 30);
        TopicIdPartition again = new TopicIdPartition(new Uuid(3, 4), 0, "topic");
        assertThat(logs.openOrCreate(again, config()).recoveredHighWatermark()).isZero();
      }
    });
  }

  /** Else a moved partition could come back in its old directory, and pass for the newer copy. */
  @Test
  void aFolderThatWasTakenAwayBeforeAKillStaysAwayAfterAPowerLoss() {
    SimulatedDisk disk = world.disk();
    RunEnd killed =
        world.run(() -> {
          LogDirectory logs = open(world);
          var _ = logs.openOrCreate(ID, config());
          world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          // After the rename of the folder, before the fsync of its directory.
          disk.crashAtOperation(disk.operations() + 1, CrashMode.KEEP_ALL);
          logs.delete(ID);
        });
    assertThat(killed).isEqualTo(RunEnd.CRASHED);
    assertThat(disk.exists(FOLDER)).isFalse();
    SimulatedWorld next = new SimulatedWorld(2, SimulationOptions.defaults(), disk);
    RunEnd lost =
        next.run(() -> {
          var _ = open(next);
          next.crash(CrashMode.LOSE_UNFLUSHED);
        });
    assertThat(lost).isEqualTo(RunEnd.CRASHED);
    assertThat(disk.exists(FOLDER)).isFalse();
  }

  /** Without records the journal has no thread that would drop the entry later. */
  @Test
  void theJournalKeepsNothingOfADeletedPartition() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() -> {
      try (LogDirectory logs = Samples.open(world)) {
        var _ = logs.openOrCreate(Samples.ID, Samples.config());
      }
      try (LogDirectory logs = Samples.open(world)) {
        Journal journal = logs.services().journal();
        JournalledLog known = journal.stateOf(Samples.ID.topicId(), "topic-0");
        logs.delete(Samples.ID);
        assertThat(journal.stateOf(Samples.ID.topicId(), "topic-0")).isNotSameAs(known);
      }
    });
  }
}
