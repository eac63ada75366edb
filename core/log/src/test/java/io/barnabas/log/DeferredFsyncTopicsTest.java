package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.open;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.directory.DeferredFsyncTopics;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a crash a directory knows which topics may lack acknowledged records. */
class DeferredFsyncTopicsTest {
  private static final TopicIdPartition FLUSHING =
      new TopicIdPartition(new Uuid(3, 4), 0, "forced");
  private static final long DISK_BYTES = 1L << 30;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyListedTopicsLoseAcknowledgedRecords(boolean fromTheStart) {
    int lost = 0;
    long operation = 0;
    while (true) {
      SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
      disk.crashAtOperation(operation++, CrashMode.LOSE_UNFLUSHED);
      AtomicLong acknowledged = new AtomicLong();
      SimulatedWorld first = new SimulatedWorld(operation, SimulationOptions.defaults(), disk);
      if (first.run(() -> load(first, fromTheStart, acknowledged)) == RunEnd.FINISHED) {
        break;
      }
      lost += isLost(disk, acknowledged.get()) ? 1 : 0;
    }
    assertThat(lost).as("crashes that lost something").isPositive();
  }

  private static void load(World world, boolean fromTheStart, AtomicLong acknowledged)
      throws IOException {
    LogConfig weak = config("flush.messages", "1000");
    LogDirectory logs = open(world);
    logs.openOrCreate(FLUSHING, config());
    PartitionLog log = logs.openOrCreate(ID, fromTheStart ? weak : config());
    for (int i = 0; i < 5; i++) {
      log.append(batch("value-" + i), CLIENT);
      acknowledged.set(log.acknowledgedEnd());
      log.updateConfig(weak);
    }
    acknowledged.set(log.acknowledgedEnd());
    // With fsyncs again, the records that were acknowledged before may still be lost.
    log.updateConfig(config());
    log.flush();
  }

  private static boolean isLost(SimulatedDisk disk, long acknowledged) {
    SimulatedWorld second = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    boolean[] lost = new boolean[1];
    RunEnd end =
        second.run(() -> {
          try (LogDirectory logs = open(second)) {
            Set<Uuid> known = logs.deferredFsyncTopics().orElseThrow();
            assertThat(known).doesNotContain(FLUSHING.topicId());
            PartitionLog log = logs.openOrCreate(ID, config());
            lost[0] = log.view().logEndOffset() < acknowledged;
            assertThat(!lost[0] || known.contains(ID.topicId())).isTrue();
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
    return lost[0];
  }

  @Test
  void fsyncedOrDeletedTopicsLeaveTheList() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    TopicIdPartition second = new TopicIdPartition(ID.topicId(), 1, ID.topic());
    TopicIdPartition other = new TopicIdPartition(new Uuid(5, 6), 0, "other");
    RunEnd end =
        world.run(() -> {
          LogConfig weak = config("flush.messages", "1000");
          try (LogDirectory logs = open(world)) {
            logs.openOrCreate(ID, weak);
            logs.openOrCreate(second, weak);
            logs.openOrCreate(other, weak);
            PartitionLog log = logs.openOrCreate(FLUSHING, weak);
            log.append(batch("value"), CLIENT);
            log.updateConfig(config());
            logs.delete(ID);
            assertThat(logs.deferredFsyncTopics().orElseThrow())
                .contains(ID.topicId(), FLUSHING.topicId());
            logs.delete(second);
            assertThat(logs.deferredFsyncTopics().orElseThrow())
                .containsExactlyInAnyOrder(other.topicId(), FLUSHING.topicId());
          }
          try (LogDirectory logs = open(world)) {
            assertThat(logs.deferredFsyncTopics().orElseThrow()).containsExactly(other.topicId());
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** A start may fail before it has opened a log, and the cluster never hears of it. */
  @Test
  void aStartThatOpensNothingForgetsNothing() {
    SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);
    SimulatedWorld first = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    RunEnd crashed =
        first.run(() -> {
          open(first).openOrCreate(ID, config("flush.messages", "1000"));
          first.crash(CrashMode.LOSE_UNFLUSHED);
        });
    assertThat(crashed).isEqualTo(RunEnd.CRASHED);
    SimulatedWorld second = new SimulatedWorld(2, SimulationOptions.defaults(), disk);
    RunEnd end =
        second.run(() -> {
          open(second).close();
          try (LogDirectory logs = open(second)) {
            assertThat(logs.deferredFsyncTopics().orElseThrow()).containsExactly(ID.topicId());
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  @ParameterizedTest
  @ValueSource(ints = {DeferredFsyncTopics.MAX_TOPICS, DeferredFsyncTopics.MAX_TOPICS + 1})
  @Tag("slow")
  void tooManyAreAll(int count) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    RunEnd end =
        world.run(() -> {
          DeferredFsyncTopics topics = new DeferredFsyncTopics(world.disk(), Samples.DIRECTORY);
          world.disk().createDirectories(Samples.DIRECTORY);
          for (int i = 0; i < count; i++) {
            topics.addIfFsyncDeferred(new Uuid(1, i), config("flush.messages", "2"));
          }
          DeferredFsyncTopics again = new DeferredFsyncTopics(world.disk(), Samples.DIRECTORY);
          assertThat(again.affectedTopics()).isEqualTo(topics.affectedTopics());
          assertThat(again.affectedTopics().map(Set::size))
              .isEqualTo(
                  count > DeferredFsyncTopics.MAX_TOPICS ? Optional.empty() : Optional.of(count));
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }
}
