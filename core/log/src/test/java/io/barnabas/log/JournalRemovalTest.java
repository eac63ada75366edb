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
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A crash interrupts the removal of a journal. The next startup must replay all of its files or
 * none, because one file can have truncated records, and another the markers that invalidate them.
 */
class JournalRemovalTest {
  private static final TopicIdPartition OTHER = new TopicIdPartition(new Uuid(1, 2), 1, "topic");
  private static final int ROUND_BYTES = 4096;
  private static final int ROUNDS_IN_A_FILE = 7;
  private static final JournalOptions THREE_FILES =
      new JournalOptions((ROUNDS_IN_A_FILE + 1) * ROUND_BYTES, 3, ROUND_BYTES, 0);
  private static final int BIT_OF_AN_ENTRY = 70 * Byte.SIZE;
  private static final int JOURNAL_ID_AT = 16;

  /** Too long for a round, so it is fsynced in its segment, and no replay writes it again. */
  private static final String REPLACEMENT = "r".repeat(ROUND_BYTES);

  private SimulatedDisk disk = new SimulatedDisk(1L << 30);

  private interface Life {
    void run(SimulatedWorld world, LogDirectory logs) throws IOException;
  }

  private RunEnd live(Life life) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    LogDirectoryOptions options = LogDirectoryOptions.defaults().withJournal(THREE_FILES);
    return world.run(() -> life.run(world, LogDirectory.open(world, DIRECTORY, options)));
  }

  private static void append(PartitionLog log, String value) throws IOException {
    log.append(batch(value), CLIENT);
    flushed(log);
  }

  /**
   * Journals a record at the end of one file, and its truncation at the start of the next. Then the
   * record is replaced, and the power fails. Returns the journal's rounds, the newest first: two
   * with invalidation markers, the one with the truncated record, and those of the other log.
   *
   * @param earlierFiles how many files another log fills first
   */
  private List<JournalRounds.Round> truncateAcrossTwoFiles(int earlierFiles) throws IOException {
    disk = new SimulatedDisk(1L << 30);
    live((world, logs) -> {
      PartitionLog log = logs.openOrCreate(ID, config());
      PartitionLog other = logs.openOrCreate(OTHER, config());
      fill(log, 1);
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      for (int i = 1; i < (earlierFiles + 1) * ROUNDS_IN_A_FILE; i++) {
        append(other, "other-" + i);
      }
      append(log, "truncated");
      log.truncateTo(1, 0);
      append(log, REPLACEMENT);
      world.crash(CrashMode.LOSE_UNFLUSHED);
    });
    List<JournalRounds.Round> rounds = JournalRounds.in(disk, DIRECTORY).reversed();
    assertThat(rounds.get(1).file())
        .isEqualTo(rounds.get(0).file())
        .isNotEqualTo(rounds.get(2).file());
    return rounds;
  }

  private List<String> valuesAfterStart(TopicIdPartition id) {
    List<String> values = new ArrayList<>();
    live((_, logs) -> values.addAll(valuesOf(logs.openOrCreate(id, config()))));
    return values;
  }

  private List<Path> pathsIn(Path folder) throws IOException {
    return disk.list(folder).stream().map(folder::resolve).toList();
  }

  private List<Path> pathsSetAside() throws IOException {
    List<Path> paths = new ArrayList<>();
    for (Path folder : pathsIn(DIRECTORY)) {
      if (folder.toString().endsWith("-damaged")) {
        paths.addAll(pathsIn(folder));
      }
    }
    return paths;
  }

  private List<String> filesSetAside() throws IOException {
    return pathsSetAside().stream().map(path -> path.getFileName().toString()).toList();
  }

  /** Ignores names, because a crash during a move can leave one file under two names. */
  private Set<ByteBuffer> journalContents(List<Path> paths) throws IOException {
    Set<ByteBuffer> contents = new HashSet<>();
    for (Path path : paths) {
      if (path.getFileName().toString().startsWith("journal.") && disk.size(path) > 0) {
        contents.add(ByteBuffer.wrap(disk.content(path)));
      }
    }
    return contents;
  }

  /** The state of the journal before the startup that a crash interrupts. */
  enum Damage {
    NONE,
    CORRUPT_ENTRY,
    /**
     * No file begins with an intact round, and the checkpoint does not count the newest file yet.
     * The file that serves as the marker then looks like a leftover.
     */
    CORRUPT_FIRST_ROUNDS
  }

  /** A corrupt journal is set aside with all its files, and any other is deleted. */
  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void aCrashAtAnyDiskOperationKeepsTheReplacement(CrashMode mode) throws IOException {
    for (Damage damage : Damage.values()) {
      // The journal uses its files in turn, so one truncation is in a file with a lower number.
      for (int earlierFiles = 0; earlierFiles < 3; earlierFiles++) {
        crashAtEachDiskOperation(mode, damage, earlierFiles);
      }
    }
  }

  private void crashAtEachDiskOperation(CrashMode mode, Damage damage, int earlierFiles)
      throws IOException {
    RunEnd end = RunEnd.CRASHED;
    for (int at = 0; end == RunEnd.CRASHED; at++) {
      String when =
          "%s after %s files, with a crash at operation %s".formatted(damage, earlierFiles, at);
      apply(damage, truncateAcrossTwoFiles(earlierFiles));
      Set<ByteBuffer> journal = journalContents(pathsIn(DIRECTORY));
      assertThat(journal).hasSize(3);
      disk.crashAtOperation(disk.operations() + at, mode);
      end = live((_, _) -> {});
      disk.crashAtOperation(-1, mode);
      if (end == RunEnd.CRASHED && (mode == CrashMode.RANDOM || mode == CrashMode.SCATTERED)) {
        // In these modes, the simulated disk can lose the file that is moving between two folders.
        journal = journalContents(pathsIn(DIRECTORY));
        journal.addAll(journalContents(pathsSetAside()));
        assertThat(journal).as(when).hasSizeBetween(damage == Damage.NONE ? 0 : 2, 3);
      }
      assertThat(valuesAfterStart(ID)).as(when).containsExactly("value-0", REPLACEMENT);
      if (damage == Damage.NONE) {
        assertThat(filesSetAside()).as(when).isEmpty();
      } else {
        assertThat(journalContents(pathsSetAside())).as(when).isEqualTo(journal);
      }
    }
  }

  private void apply(Damage damage, List<JournalRounds.Round> newestFirst) throws IOException {
    switch (damage) {
      case NONE -> {}
      case CORRUPT_ENTRY -> newestFirst.get(3).flip(disk, BIT_OF_AN_ENTRY);
      case CORRUPT_FIRST_ROUNDS -> {
        corruptFirstRounds(newestFirst);
        String written = newestFirst.getFirst().file().toString();
        disk.openForAppend(Path.of(written.replaceAll("[0-9]$", "3"))).close();
        disk.fsyncDirectory(DIRECTORY);
      }
    }
  }

  private void corruptFirstRounds(List<JournalRounds.Round> rounds) throws IOException {
    for (JournalRounds.Round round : rounds) {
      if (round.position() == 0) {
        round.flip(disk, 0);
      }
    }
  }

  /** Release 0.4 made an empty marker, and then moved the files of a corrupt journal one by one. */
  @Test
  void aRemovalThatAnEarlierReleaseBeganIsCompleted() throws IOException {
    Path fileWithTruncation = truncateAcrossTwoFiles(0).getFirst().file();
    disk.openForAppend(DIRECTORY.resolve("journal.spent")).close();
    disk.delete(fileWithTruncation);
    assertThat(valuesAfterStart(ID)).containsExactly("value-0", REPLACEMENT);
  }

  /** A copy has left the marker of another journal, and the current one has lost an unused file. */
  @Test
  void aMarkerWithARoundOfAnotherJournalIsIgnored() throws IOException {
    Path written = truncateAcrossTwoFiles(0).getFirst().file();
    Path marker = DIRECTORY.resolve("journal.spent");
    disk.rename(Path.of(written.toString().replaceAll("1$", "2")), marker);
    try (DiskFile file = disk.openForAppend(marker)) {
      file.overwrite(ByteBuffer.wrap(disk.content(written)), 0);
    }
    disk.corrupt(marker, JOURNAL_ID_AT, 1);
    assertThat(valuesAfterStart(OTHER)).hasSize(ROUNDS_IN_A_FILE - 1);
    assertThat(filesSetAside())
        .contains(written.getFileName().toString())
        .doesNotContain("journal.spent");
  }

  /** What a data directory lacks besides having a leftover marker. */
  enum Loss {
    UNUSED_FILES,
    ALL_FILES,
    CHECKPOINT
  }

  /** These states look like an interrupted removal, so the journal is not replayed. */
  @ParameterizedTest
  @EnumSource
  void aLeftoverMarkerDoesNotHideThatRecordsMayBeMissing(Loss loss) throws IOException {
    live((world, logs) -> {
      fill(logs.openOrCreate(ID, config()), 1);
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      append(logs.openOrCreate(ID, config()), "journalled");
      // The journal's checkpoint names the round within this time.
      world.threads().sleep(TimeUnit.SECONDS.toNanos(10));
      world.crash(CrashMode.LOSE_UNFLUSHED);
    });
    Path written = JournalRounds.in(disk, DIRECTORY).getLast().file();
    for (Path name : disk.list(DIRECTORY)) {
      boolean isLost =
          switch (loss) {
            case UNUSED_FILES -> name.toString().startsWith("journal.") && !written.endsWith(name);
            case ALL_FILES -> name.toString().startsWith("journal.");
            case CHECKPOINT -> name.toString().equals("write-ahead-checkpoint");
          };
      if (isLost) {
        disk.delete(DIRECTORY.resolve(name));
      }
    }
    disk.openForAppend(DIRECTORY.resolve("journal.spent")).close();

    // An empty result means that any topic may lack records.
    live((_, logs) -> assertThat(logs.deferredFsyncTopics()).isEmpty());
    assertThat(filesSetAside().contains(written.getFileName().toString()))
        .isEqualTo(loss != Loss.ALL_FILES);
  }

  /** A copy has left a marker, and no file of the current journal begins with an intact round. */
  @Test
  void aLeftoverMarkerDoesNotHideCorruption() throws IOException {
    corruptFirstRounds(truncateAcrossTwoFiles(0));
    disk.openForAppend(DIRECTORY.resolve("journal.spent")).close();
    assertThat(valuesAfterStart(ID)).containsExactly("value-0", REPLACEMENT);
    assertThat(disk.list(DIRECTORY).toString()).contains("-damaged");
  }
}
