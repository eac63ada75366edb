package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.WorldThread;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Which files get the journal's records after a power loss, and which do not. */
class JournalReplayTest {
  private static final long DISK_BYTES = 1L << 30;
  private static final LogConfig ONE_BATCH_EACH = config("segment.bytes", "100");
  private static final TopicIdPartition LATER =
      new TopicIdPartition(new Uuid(-7, -8), ID.topicPartition());
  private static final Path MARK = FOLDER.resolve("partition.metadata");

  private final SimulatedDisk disk = new SimulatedDisk(DISK_BYTES);

  private interface Life {
    void run(SimulatedWorld world, LogDirectory logs) throws IOException;
  }

  /** The power fails at its end. */
  private void live(Life life) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          life.run(world, Samples.open(world));
          world.crash(CrashMode.LOSE_UNFLUSHED);
        });
    assertThat(end).isEqualTo(RunEnd.CRASHED);
  }

  /** A log with one fsynced record. The next ones go to the journal. */
  private static PartitionLog journalled(SimulatedWorld world, LogDirectory logs, LogConfig config)
      throws IOException {
    PartitionLog log = logs.openOrCreate(ID, config);
    fill(log, 1);
    world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
    return log;
  }

  @Test
  void recordsThatWereTruncatedAfterDamageDoNotReplaceNewerOnes() {
    live((world, logs) -> {
      PartitionLog log = journalled(world, logs, config());
      log.append(batch("damaged"), CLIENT);
      flushed(log);
      disk.corrupt(Samples.log(0), disk.size(Samples.log(0)) - 2, 1);

      assertThatThrownBy(() -> logs.reopen(ID, config(), 0, true))
          .isInstanceOf(CorruptLogException.class);
      PartitionLog reopened =
          logs.openOrCreate(ID, config(), Opening.STANDALONE.withTail(Opening.Tail.REFETCH));

      assertThat(reopened.view().logEndOffset()).isEqualTo(1);
      fill(reopened, 2);
    });
    live((world, logs) ->
        assertThat(valuesOf(logs.openOrCreate(ID, config()))).isEqualTo(expected(0, 2)));
  }

  @Test
  void aLogThatIsOpenedAgainLosesNothingThatOnlyTheJournalHad() {
    live((world, logs) -> {
      fill(journalled(world, logs, config()), 5);
      logs.reopen(ID, config(), Integer.MAX_VALUE, true);
    });
    live((world, logs) ->
        assertThat(valuesOf(logs.openOrCreate(ID, config()))).isEqualTo(expected(0, 5)));
  }

  @Test
  void aFolderThatHasLostItsTopicsIdStillGetsItsRecords() throws IOException {
    live((world, logs) -> fill(journalled(world, logs, config()), 5));
    String marking = new String(disk.content(MARK), StandardCharsets.UTF_8);
    disk.delete(MARK);

    live((world, logs) -> {
      Samples.overwrite(world, MARK, marking);
      assertThat(valuesOf(logs.openOrCreate(ID, config()))).isEqualTo(expected(0, 5));
    });
  }

  @Test
  void aFolderThatWasOnlyBegunGetsNoRecordsOfAnEarlierTopic() throws IOException {
    takeJournalledFolderAway();

    live((world, logs) -> assertThat(disk.list(FOLDER)).isEmpty());
  }

  @Test
  void aFolderOfAnotherTopicGetsNoRecords() throws IOException {
    takeJournalledFolderAway();
    AtomicFiles.replace(disk, MARK, "version: 0\ntopic_id: " + LATER.topicId());

    live((world, logs) -> assertThat(valuesOf(logs.openOrCreate(LATER, config()))).isEmpty());
  }

  /**
   * Puts all records of a log into the journal. Then replaces the log's folder with an empty one,
   * without telling the journal.
   */
  private void takeJournalledFolderAway() throws IOException {
    live((world, logs) -> {
      PartitionLog log = journalled(world, logs, config());
      log.truncateTo(0, 0);
      fill(log, 3);
    });
    disk.rename(FOLDER, FOLDER.resolveSibling("elsewhere"));
    disk.createDirectories(FOLDER);
  }

  @Test
  void aNewTopicThatHasLostItsIdGetsNoRecordsOfAnEarlierOne() throws IOException {
    String tooLongForTheJournal = "l".repeat(200_000);
    live((world, logs) -> {
      fill(journalled(world, logs, config()), 5);
      logs.delete(ID);
      PartitionLog log = logs.openOrCreate(LATER, config());
      log.append(batch(tooLongForTheJournal), CLIENT);
      flushed(log);
    });
    byte[] before = disk.content(Samples.log(0));
    disk.delete(MARK);

    live((world, logs) -> assertThat(disk.content(Samples.log(0))).isEqualTo(before));
  }

  /** A replay makes a segment again only behind one that is there. */
  @Test
  void retentionKeepsTheSegmentBeforeOneThatOnlyTheJournalHas() {
    live((world, logs) -> {
      PartitionLog log = journalled(world, logs, ONE_BATCH_EACH);
      fill(log, 2);
      log.raiseStartOffset(2);
      logs.services().checkpoint();
      // The third segment begins while the removal fsyncs the second.
      disk.hang(DelayRange.ofMicros(1_000_000, 1_000_000), Samples.log(1)::equals);
      WorldThread removal = world.threads().startPlatform("retention", () -> removeBelowStart(log));
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(500));
      disk.heal();
      fill(log, 3);
      removal.join();
      assertThat(log.durableEnd()).isEqualTo(2);
      assertThat(log.segmentCount()).isEqualTo(2);
    });
    live((world, logs) ->
        assertThat(valuesOf(logs.openOrCreate(ID, ONE_BATCH_EACH))).containsExactly("value-2"));
  }

  private static void removeBelowStart(PartitionLog log) {
    try {
      log.removeSegmentsBelowStart();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A power loss may bring the refused bytes back, and a replay would write behind them. */
  @Test
  void nothingIsJournalledUntilTheTruncationOfARefusedBatchIsFsynced() {
    live((world, logs) -> {
      PartitionLog log = journalled(world, logs, config());
      fill(log, 2);
      disk.resize(DISK_BYTES - disk.usableBytes(DIRECTORY) + 100);
      assertThatThrownBy(() -> log.append(batch("x".repeat(300)), CLIENT))
          .hasMessageContaining(".log could not be written");
      disk.resize(DISK_BYTES);
      AppendContext unflushed = AppendContext.unflushed(0, Origin.CLIENT);

      log.append(batch("value-2"), unflushed);
      log.append(batch("value-3"), unflushed);
      logs.services().journal().write();
      assertThat(JournalRounds.in(disk, DIRECTORY)).hasSize(1);

      log.flush();
      fill(log, 5);
      assertThat(JournalRounds.in(disk, DIRECTORY)).hasSize(2);
    });
  }

  /** A file stays open until it is fsynced. */
  @Test
  void manySmallSegmentsAreFsyncedWithoutWaitingForTheJournalToFill() {
    live((world, logs) -> {
      PartitionLog log = journalled(world, logs, ONE_BATCH_EACH);
      for (int end = 2; end <= 100; end++) {
        fill(log, end);
      }
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(500));
      assertThat(log.durableEnd()).isGreaterThan(80);
    });
  }
}
