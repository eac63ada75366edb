package io.barnabas.log;

import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.flushed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.journal.JournalMarker;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.Disk;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One state of a data directory is copied over another, and the files that only the other has stay.
 * The log must read as in the state that was copied last.
 */
class MixedCopiesTest {
  private static final int BLOCK_BYTES = 4096;
  private static final int KEYS = 6;
  private static final String FILLER = "filler";
  private static final Path MARK = DIRECTORY.resolve("mark");
  private static final Path CHECKPOINT = DIRECTORY.resolve("write-ahead-checkpoint");
  private static final Path CLEAN_STOP = DIRECTORY.resolve(".kafka_cleanshutdown");
  private static final LogConfig COMPACTED = config("cleanup.policy", "compact");

  /** The release that has written both states. */
  enum Release {
    THIS,
    /** It has no stamp, and removes the checkpoint together with the journal. */
    EARLIER,
    /** It has no stamp and no checkpoint. */
    FIRST_WITH_JOURNAL
  }

  /** Stands for {@code meta.properties}. */
  private record FileMarker(Disk disk) implements JournalMarker {
    @Override
    public void set() throws IOException {
      AtomicFiles.replace(disk, MARK, State.SET.name());
    }

    @Override
    public void clear() throws IOException {
      AtomicFiles.replace(disk, MARK, State.CLEAR.name());
    }

    @Override
    public State state() throws IOException {
      return disk.exists(MARK) ? State.valueOf(AtomicFiles.readText(disk, MARK)) : State.UNKNOWN;
    }
  }

  private interface Life {
    void run(SimulatedWorld world, LogDirectory logs, PartitionLog log) throws Exception;
  }

  private SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private JournalOptions journal = new JournalOptions(64 * BLOCK_BYTES, 2, BLOCK_BYTES, 0);
  private Release release = Release.THIS;
  private boolean hasMark = true;
  private long seed = 1;

  private RunEnd live(Life life) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    LogDirectoryOptions options = Compacted.options(Compacted.BY_HAND).withJournal(journal);
    return world.run(() -> {
      JournalMarker mark = hasMark ? new FileMarker(world.disk()) : JournalMarker.NONE;
      LogDirectory logs = LogDirectory.open(world, DIRECTORY, options, mark);
      life.run(world, logs, Compacted.log(logs, ID, COMPACTED));
    });
  }

  /** Returns the files after a clean stop. */
  private Map<Path, byte[]> stopAfter(Life life) throws IOException {
    live((world, logs, log) -> {
      life.run(world, logs, log);
      logs.close();
    });
    return files();
  }

  /** Returns the files after a power loss. */
  private Map<Path, byte[]> crashAfter(Life life) throws IOException {
    live((world, logs, log) -> {
      life.run(world, logs, log);
      world.crash(CrashMode.LOSE_UNFLUSHED);
    });
    return files();
  }

  private Map<Path, byte[]> files() throws IOException {
    Map<Path, byte[]> files = new TreeMap<>();
    for (Path folder : List.of(DIRECTORY, FOLDER)) {
      for (Path name : disk.list(folder)) {
        if (!disk.isDirectory(folder.resolve(name))) {
          files.put(folder.resolve(name), disk.content(folder.resolve(name)));
        }
      }
    }
    if (release != Release.THIS) {
      files.keySet().removeIf(file -> file.toString().contains("stamp."));
      if (release == Release.FIRST_WITH_JOURNAL
          || files.keySet().stream().noneMatch(file -> file.toString().contains("journal."))) {
        files.remove(CHECKPOINT);
      }
    }
    return files;
  }

  private void copy(Map<Path, byte[]> first, Map<Path, byte[]> second) throws IOException {
    disk = new SimulatedDisk(1L << 30);
    disk.createDirectories(FOLDER);
    Map<Path, byte[]> mixed = new TreeMap<>(first);
    mixed.putAll(second);
    for (Map.Entry<Path, byte[]> file : mixed.entrySet()) {
      AtomicFiles.replace(disk, file.getKey(), ByteBuffer.wrap(file.getValue()));
    }
  }

  /** The first append of a run starts the journal, so these records are only there at first. */
  private static void write(SimulatedWorld world, PartitionLog log, String value)
      throws IOException {
    for (int key = 0; key < KEYS; key++) {
      log.append(Compacted.batch("key" + key, value + key), CLIENT);
      flushed(log);
      world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(300));
    }
  }

  private static List<String> values(String... names) {
    List<String> values = new ArrayList<>();
    for (String name : names) {
      IntStream.range(0, KEYS).forEach(key -> values.add(name + key));
    }
    return values;
  }

  /** Puts batches of the same size at the positions of the old ones. */
  private static void overwriteAndCompact(SimulatedWorld world, PartitionLog log) throws Exception {
    write(world, log, "new");
    roll(log);
    assertThat(Compacted.compact(world, log)).isTrue();
    assertThat(valuesOf(log)).isEqualTo(values("new"));
  }

  /** Begins a new segment with a record that the comparisons leave out. */
  private static void roll(PartitionLog log) throws IOException {
    log.updateConfig(config("cleanup.policy", "compact", "segment.ms", "1"));
    log.append(
        Compacted.batch(Compacted.keyed(2_000 + 10 * log.view().logEndOffset(), FILLER, FILLER)),
        CLIENT);
    log.updateConfig(COMPACTED);
    flushed(log);
    log.writeRecoveryFiles();
    Samples.directory(log).services().checkpoint();
  }

  private static List<String> valuesOf(PartitionLog log) throws IOException {
    return Samples.valuesOf(log).stream().filter(value -> !value.equals(FILLER)).toList();
  }

  private Map<Path, byte[]> runningWithOldValues() throws IOException {
    return crashAfter((world, _, log) -> write(world, log, "old"));
  }

  /** Also checks that the replicas do not count as complete, and that a restart finds the same. */
  private void assertMixedAndReads(List<String> values) {
    live((world, logs, log) -> {
      assertThat(valuesOf(log)).isEqualTo(values);
      assertThat(logs.wasCleanlyClosed()).isFalse();
      assertThat(logs.deferredFsyncTopics()).isEmpty();
      logs.close();
    });
    assertNotMixedAndReads(values);
  }

  private void assertNotMixedAndReads(List<String> values) {
    live((_, logs, log) -> {
      assertThat(valuesOf(log)).isEqualTo(values);
      assertThat(logs.deferredFsyncTopics()).isPresent();
    });
  }

  @ParameterizedTest
  @EnumSource
  void aSecondPassAfterACleanStop(Release written) throws IOException {
    release = written;
    var first = runningWithOldValues();
    copy(first, stopAfter((world, _, log) -> overwriteAndCompact(world, log)));
    assertMixedAndReads(values("new"));
    assertThat(disk.list(DIRECTORY).toString()).containsPattern("write-ahead\\.\\S+-damaged");
  }

  /** The mark stays set while a directory keeps the files of a takeover. */
  @ParameterizedTest
  @EnumSource
  void aSecondPassAfterACleanStopWithoutAMark(Release written) throws IOException {
    hasMark = false;
    aSecondPassAfterACleanStop(written);
  }

  @ParameterizedTest
  @EnumSource(names = {"THIS", "EARLIER"})
  void aSecondPassWithAnotherJournal(Release written) throws IOException {
    release = written;
    var first = runningWithOldValues();
    var second =
        crashAfter((world, _, log) -> {
          overwriteAndCompact(world, log);
          write(world, log, "end");
        });
    copy(first, second);
    assertMixedAndReads(values("new", "end"));
  }

  /** The first pass has met a node that was just removing its journal. */
  @Test
  void aLeftoverMarkerDoesNotMakeALaterJournalSpent() throws IOException {
    var first = runningWithOldValues();
    first.put(DIRECTORY.resolve("journal.spent"), new byte[0]);
    copy(first, crashAfter((world, _, log) -> write(world, log, "end")));
    assertMixedAndReads(values("old", "end"));
    assertThat(disk.list(DIRECTORY).toString()).containsPattern("write-ahead\\.\\S+-damaged");
  }

  /** The first pass has also missed the stamp, which a node renames right after the removal. */
  @Test
  void aLeftoverMarkerAloneDoesNotMakeAJournalSpent() throws IOException {
    var second = runningWithOldValues();
    copy(Map.of(DIRECTORY.resolve("journal.spent"), new byte[0]), second);
    assertNotMixedAndReads(values("old"));
  }

  /** A journal that has grown and shrunk again may have deleted the file with the number 0. */
  @Test
  void aLeftoverMarkerDoesNotMakeAJournalWithoutItsFirstFileSpent() throws IOException {
    var second = runningWithOldValues();
    Path first =
        second.keySet().stream()
            .filter(file -> file.toString().matches(".*/journal\\.\\w+\\.0"))
            .findFirst()
            .orElseThrow();
    second.put(Path.of(first.toString().replaceAll("0$", "99")), second.remove(first));
    copy(Map.of(DIRECTORY.resolve("journal.spent"), new byte[0]), second);
    assertNotMixedAndReads(values("old"));
  }

  @Test
  void neitherOfTwoJournalsIsReplayedIfNothingTellsTheirOrder() throws IOException {
    release = Release.FIRST_WITH_JOURNAL;
    var first = runningWithOldValues();
    copy(first, crashAfter((world, _, log) -> overwriteAndCompact(world, log)));
    assertMixedAndReads(values("new"));
  }

  @ParameterizedTest
  @EnumSource
  void aSecondPassBeforeTheRestartedNodeHasAJournal(Release written) throws IOException {
    release = written;
    var first = runningWithOldValues();
    var _ = stopAfter((world, _, log) -> overwriteAndCompact(world, log));
    copy(first, crashAfter((_, _, _) -> {}));
    assertMixedAndReads(values("new"));
  }

  @Test
  void aSecondPassAfterACrashRecovery() throws IOException {
    var first = runningWithOldValues();
    var _ = crashAfter((world, _, log) -> overwriteAndCompact(world, log));
    copy(first, crashAfter((_, _, _) -> {}));
    assertMixedAndReads(values("new"));
  }

  @ParameterizedTest
  @EnumSource
  void aCleanBackupOverACrashedDirectory(Release written) throws IOException {
    release = written;
    var backup = stopAfter((world, _, log) -> write(world, log, "old"));
    var crashed =
        crashAfter((world, _, log) -> {
          log.truncateTo(2, 0);
          write(world, log, "new");
        });
    copy(crashed, backup);
    assertMixedAndReads(values("old"));
  }

  @ParameterizedTest
  @EnumSource
  void aCrashedDirectoryOverAClosedOneNeedsItsJournal(Release written) throws IOException {
    release = written;
    var closed = stopAfter((world, _, log) -> write(world, log, "old"));
    copy(closed, crashAfter((world, _, log) -> write(world, log, "new")));
    assertMixedAndReads(values("old", "new"));
  }

  /** The clean stop has ended this very journal, but the snapshot's segments lack its records. */
  @ParameterizedTest
  @EnumSource
  void aSnapshotOverTheClosedDirectoryNeedsItsJournal(Release written) throws IOException {
    release = written;
    var snapshot = runningWithOldValues();
    copy(stopAfter((_, _, _) -> {}), snapshot);
    assertMixedAndReads(values("old"));
  }

  /** The journal has grown since the snapshot, so its newest files stay beside the older ones. */
  @Test
  void aSnapshotOverALaterStateOfTheSameJournal() throws IOException {
    var _ = stopAfter((world, _, log) -> write(world, log, "one"));
    Map<Path, byte[]> snapshot = new TreeMap<>();
    var later =
        crashAfter((world, _, log) -> {
          write(world, log, "old");
          log.writeRecoveryFiles();
          snapshot.putAll(files());
          log.truncateTo(KEYS + 1, 0);
          write(world, log, "new");
          world.threads().sleep(TimeUnit.SECONDS.toNanos(61));
        });
    // Stands for the growth: the snapshot has no file with the later rounds.
    for (Path file : List.copyOf(later.keySet())) {
      if (file.toString().contains("journal.")) {
        later.put(file.resolveSibling(file.getFileName() + "0"), later.remove(file));
      }
    }
    copy(later, snapshot);
    assertMixedAndReads(values("one", "old"));
  }

  @Test
  void segmentsThatCompactionHasMergedAreSetAside() throws IOException {
    journal = JournalOptions.NONE;
    var first =
        stopAfter((world, _, log) -> {
          write(world, log, "old");
          roll(log);
          write(world, log, "mid");
        });
    copy(first, stopAfter((world, _, log) -> overwriteAndCompact(world, log)));
    assertMixedAndReads(values("new"));
    assertThat(disk.list(DIRECTORY).toString()).containsPattern("topic-0\\.\\S+-damaged");
  }

  @Test
  void segmentsThatATruncationHasRemovedAreSetAside() throws IOException {
    var first =
        crashAfter((world, _, log) -> {
          write(world, log, "old");
          roll(log);
          write(world, log, "cut");
          log.writeRecoveryFiles();
        });
    var second =
        stopAfter((world, _, log) -> {
          log.truncateTo(0, 0);
          write(world, log, "new");
          write(world, log, "end");
        });
    copy(first, second);
    assertMixedAndReads(values("new", "end"));
  }

  /** The leftover begins closer to the log start offset than the segment that has that offset. */
  @Test
  void aLeftoverSegmentDoesNotPassForTheFirst() throws IOException {
    var first =
        stopAfter((world, _, log) -> {
          write(world, log, "old");
          roll(log);
          write(world, log, "mid");
        });
    var second =
        stopAfter((world, _, log) -> {
          overwriteAndCompact(world, log);
          log.deleteRecordsBefore(KEYS + 1);
        });
    copy(first, second);
    assertMixedAndReads(values("new"));
  }

  /** The leftover also ends where the merged segment ends, so the later segments follow both. */
  @Test
  void aLeftoverSegmentDoesNotReplaceTheOneThatItWasMergedInto() throws IOException {
    var first =
        stopAfter((world, _, log) -> {
          write(world, log, "old");
          roll(log);
          write(world, log, "mid");
          write(world, log, "new");
          roll(log);
        });
    var second =
        stopAfter((world, _, log) -> {
          assertThat(Compacted.compact(world, log)).isTrue();
          log.deleteRecordsBefore(KEYS + 1);
        });
    copy(first, second);
    assertMixedAndReads(values("new"));
  }

  /** The source has truncated the leftover, and has later deleted the rest of it. */
  @Test
  void aLeftoverSegmentOfAnEarlierEpochDoesNotReplaceTheFirst() throws IOException {
    var first =
        stopAfter((world, _, log) -> {
          write(world, log, "old");
          write(world, log, "cut");
        });
    var second =
        stopAfter((_, _, log) -> {
          log.truncateFullyAndStartAt(2, 1);
          for (String value : values("new")) {
            log.append(Compacted.batch(value, value), new AppendContext(1, Origin.CLIENT));
          }
        });
    copy(first, second);
    assertMixedAndReads(values("new"));
  }

  @Test
  void aRecoveryThatIsInterruptedAnywhereEndsTheSame() throws IOException {
    var first =
        crashAfter((world, _, log) -> {
          write(world, log, "old");
          roll(log);
          write(world, log, "mid");
        });
    var second = stopAfter((world, _, log) -> overwriteAndCompact(world, log));
    RunEnd end = RunEnd.CRASHED;
    for (int at = 0; end == RunEnd.CRASHED; at++) {
      copy(first, second);
      disk.crashAtOperation(disk.operations() + at, CrashMode.RANDOM);
      end = live((_, _, _) -> {});
      disk.crashAtOperation(-1, CrashMode.KEEP_ALL);
      assertMixedAndReads(values("new"));
    }
  }

  @Test
  void aStopThatIsInterruptedAnywhereIsNoMix() {
    RunEnd end = RunEnd.CRASHED;
    for (int at = 0; end == RunEnd.CRASHED; at++) {
      disk = new SimulatedDisk(1L << 30);
      int operation = at;
      end =
          live((world, logs, log) -> {
            write(world, log, "old");
            disk.crashAtOperation(disk.operations() + operation, CrashMode.RANDOM);
            logs.close();
          });
      disk.crashAtOperation(-1, CrashMode.KEEP_ALL);
      assertNotMixedAndReads(values("old"));
    }
  }

  /** Earlier releases write the clean stop marker before they remove the journal. */
  @Test
  void anInterruptedStopOfAnEarlierReleaseKeepsAllRecords() throws IOException {
    release = Release.EARLIER;
    var running = runningWithOldValues();
    copy(running, Map.of(CLEAN_STOP, "{\"version\":0,\"brokerEpoch\":-1}".getBytes(UTF_8)));
    assertMixedAndReads(values("old"));
  }

  /** That release neither reads nor removes the checkpoint that this one has left. */
  @Test
  void theJournalOfAReleaseWithoutCheckpointsIsReplayedAfterADowngrade() throws IOException {
    var closed = stopAfter((world, _, log) -> write(world, log, "old"));
    closed.keySet().retainAll(List.of(CHECKPOINT));
    release = Release.FIRST_WITH_JOURNAL;
    copy(closed, crashAfter((world, _, log) -> write(world, log, "new")));
    assertNotMixedAndReads(values("old", "new"));
  }

  /** The checkpoint of a node that was killed before its journal had a file. */
  private static Map<Path, byte[]> checkpointWithoutFiles() {
    String fields = "7 0 " + 64 * BLOCK_BYTES + " 0";
    CRC32C crc = new CRC32C();
    crc.update(fields.getBytes(UTF_8));
    return Map.of(CHECKPOINT, ("0\n1\n" + fields + " " + crc.getValue() + "\n").getBytes(UTF_8));
  }

  @Test
  void theOnlyJournalIsReplayedAfterADowngradeFromOneWithoutFiles() throws IOException {
    release = Release.FIRST_WITH_JOURNAL;
    copy(checkpointWithoutFiles(), runningWithOldValues());
    assertMixedAndReads(values("old"));
  }

  /** The files look like those after the downgrade, but this journal is older than the segments. */
  @Test
  void aSecondPassWhileTheJournalHasNoFilesYet() throws IOException {
    var first = runningWithOldValues();
    var second = stopAfter((world, _, log) -> overwriteAndCompact(world, log));
    second.keySet().removeAll(List.of(CLEAN_STOP, MARK));
    second.putAll(checkpointWithoutFiles());
    copy(first, second);
    assertMixedAndReads(values("new"));
  }
}
