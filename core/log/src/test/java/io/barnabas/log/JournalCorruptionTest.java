package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Damage may cost a journal's records. It must not bring back truncated records. */
class JournalCorruptionTest {
  private static final TopicIdPartition OTHER = new TopicIdPartition(new Uuid(1, 2), 1, "topic");
  private static final int ROUND_BYTES = 4096;
  private static final int BIT_OF_AN_ENTRY = 70 * Byte.SIZE;

  /** Too long for a round, so it is fsynced in its own file. */
  private static final String REPLACEMENT = "r".repeat(ROUND_BYTES);

  private SimulatedDisk disk = new SimulatedDisk(1L << 30);

  private interface Life {
    void run(SimulatedWorld world, LogDirectory logs) throws IOException;
  }

  private void live(RunEnd expectedEnd, Life life) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    LogDirectoryOptions options =
        LogDirectoryOptions.defaults()
            .withJournal(new JournalOptions(32 * 4096, 2, ROUND_BYTES, 0));
    assertThat(world.run(() -> life.run(world, LogDirectory.open(world, DIRECTORY, options))))
        .isEqualTo(expectedEnd);
  }

  private static void append(PartitionLog log, String value) throws IOException {
    log.append(batch(value), CLIENT);
    flushed(log);
  }

  /**
   * Three journalled records are truncated and replaced. Then the power fails.
   *
   * @param laterRounds how many records another log gets before that
   */
  private List<JournalRounds.Round> replaceTheEnd(int laterRounds) throws IOException {
    disk = new SimulatedDisk(1L << 30);
    live(
        RunEnd.CRASHED,
        (world, logs) -> {
          PartitionLog log = logs.openOrCreate(ID, config());
          PartitionLog other = logs.openOrCreate(OTHER, config());
          fill(log, 1);
          world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          for (int i = 0; i < 3; i++) {
            append(log, "cut-" + i);
          }
          log.truncateTo(1, 0);
          append(log, REPLACEMENT);
          for (int i = 0; i < laterRounds; i++) {
            append(other, "other-" + i);
          }
          world.crash(CrashMode.LOSE_UNFLUSHED);
        });
    return JournalRounds.in(disk, DIRECTORY);
  }

  private List<String> valuesAfterStart(TopicIdPartition id) {
    List<String> values = new ArrayList<>();
    live(
        RunEnd.FINISHED,
        (world, logs) -> {
          values.addAll(valuesOf(logs.openOrCreate(id, config())));
          logs.close();
        });
    return values;
  }

  @Test
  void whicheverRoundIsDamagedTheReplacementStays() throws IOException {
    int rounds = replaceTheEnd(0).size();
    assertThat(rounds).isGreaterThan(3);
    for (int damaged = 0; damaged < rounds; damaged++) {
      replaceTheEnd(0).get(damaged).flip(disk, BIT_OF_AN_ENTRY);
      assertThat(valuesAfterStart(ID))
          .as("without round %s", damaged)
          .containsExactly("value-0", REPLACEMENT);
    }
  }

  @Test
  void whicheverTwoRoundsBeforeTheNewestAreDamagedTheReplacementStays() throws IOException {
    int rounds = replaceTheEnd(1).size();
    for (int first = 0; first < rounds - 1; first++) {
      for (int second = first + 1; second < rounds - 1; second++) {
        List<JournalRounds.Round> all = replaceTheEnd(1);
        all.get(first).flip(disk, BIT_OF_AN_ENTRY);
        all.get(second).flip(disk, BIT_OF_AN_ENTRY);
        assertThat(valuesAfterStart(ID))
            .as("without rounds %s and %s", first, second)
            .containsExactly("value-0", REPLACEMENT);
      }
    }
  }

  /**
   * A log has two records in each segment, and is truncated within its second one. Both rounds that
   * tell of the truncation are damaged.
   *
   * @param replacements are fsynced in their files
   */
  private List<String> valuesAfterUnnoticedTruncation(
      LogConfig afterTruncation, List<String> replacements) throws IOException {
    int[] before = {0};
    live(
        RunEnd.CRASHED,
        (world, logs) -> {
          PartitionLog log = logs.openOrCreate(ID, config("segment.bytes", "160"));
          PartitionLog other = logs.openOrCreate(OTHER, config());
          fill(log, 1);
          world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
          for (int i = 1; i < 6; i++) {
            append(log, i < 3 ? "value-" + i : "cut-" + i);
          }
          assertThat(disk.exists(Samples.log(4))).isTrue();
          before[0] = JournalRounds.in(disk, DIRECTORY).size();
          log.truncateTo(3, 0);
          log.updateConfig(afterTruncation);
          for (String value : replacements) {
            append(log, value);
          }
          append(other, "other");
          world.crash(CrashMode.LOSE_UNFLUSHED);
        });
    List<JournalRounds.Round> rounds = JournalRounds.in(disk, DIRECTORY);
    rounds.get(before[0]).flip(disk, BIT_OF_AN_ENTRY);
    rounds.get(before[0] + 1).flip(disk, BIT_OF_AN_ENTRY);
    return valuesAfterStart(ID);
  }

  @Test
  void aSegmentThatWasTruncatedIsNotMadeAgain() throws IOException {
    assertThat(valuesAfterUnnoticedTruncation(config(), List.of(REPLACEMENT, REPLACEMENT)))
        .containsExactly("value-0", "value-1", "value-2", REPLACEMENT, REPLACEMENT);
  }

  @Test
  void aSegmentThatWasTruncatedDoesNotGrowIntoTheNextOne() throws IOException {
    LogConfig spaceForOne = config("segment.bytes", Integer.toString(ROUND_BYTES + 100));
    assertThat(valuesAfterUnnoticedTruncation(spaceForOne, List.of(REPLACEMENT)))
        .containsExactly("value-0", "value-1", "value-2", REPLACEMENT);
  }

  @Test
  void recordsBeforeSeveralDamagedRoundsAreStillReplayed() throws IOException {
    List<JournalRounds.Round> newestFirst = replaceTheEnd(5).reversed();
    newestFirst.get(1).flip(disk, BIT_OF_AN_ENTRY);
    newestFirst.get(2).flip(disk, BIT_OF_AN_ENTRY);
    assertThat(valuesAfterStart(OTHER)).containsExactly("other-0", "other-1");
  }

  @Test
  void aStartFsyncsAReplayedLogOnlyOnce() throws IOException {
    var _ = replaceTheEnd(5);
    live(
        RunEnd.FINISHED,
        (world, logs) -> {
          disk.failAlways(DiskOperation.FSYNC, path -> path.toString().endsWith(".log"));
          PartitionLog other = logs.openOrCreate(OTHER, config());
          flushed(other);
          assertThat(other.durableEnd()).isEqualTo(5);
          disk.heal();
          logs.close();
        });
  }
}
