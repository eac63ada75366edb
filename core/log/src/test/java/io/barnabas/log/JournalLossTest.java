package io.barnabas.log;

import static io.barnabas.log.Samples.DIRECTORY;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.expected;
import static io.barnabas.log.Samples.fill;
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
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A start notices that the journal has lost its end or its files, so other replicas are asked. */
class JournalLossTest {
  private static final int BLOCK_BYTES = 4096;
  private static final int BIT_OF_AN_ENTRY = 70 * Byte.SIZE;
  private static final Path CHECKPOINT = DIRECTORY.resolve("write-ahead-checkpoint");

  private SimulatedDisk disk = new SimulatedDisk(64L << 20);

  private interface Life {
    void run(SimulatedWorld world, LogDirectory logs) throws IOException;
  }

  private RunEnd live(Life life) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    LogDirectoryOptions options =
        LogDirectoryOptions.defaults()
            .withJournal(new JournalOptions(16 * BLOCK_BYTES, 2, BLOCK_BYTES, 0));
    return world.run(() -> life.run(world, LogDirectory.open(world, DIRECTORY, options)));
  }

  /** Five records are only in the journal when the power fails, so many seconds after the last. */
  private List<JournalRounds.Round> crashAfter(int seconds) throws IOException {
    live((world, logs) -> {
      PartitionLog log = logs.openOrCreate(ID, config());
      fill(log, 1);
      world.threads().sleep(TimeUnit.SECONDS.toNanos(1));
      for (int count = 2; count <= 6; count++) {
        fill(log, count);
      }
      world.threads().sleep(TimeUnit.SECONDS.toNanos(seconds));
      assertThat(log.durableEnd()).isOne();
      world.crash(CrashMode.LOSE_UNFLUSHED);
    });
    return JournalRounds.in(disk, DIRECTORY).reversed();
  }

  private boolean mayLackRecords() {
    AtomicBoolean mayLack = new AtomicBoolean();
    live((_, logs) -> mayLack.set(logs.deferredFsyncTopics().isEmpty()));
    return mayLack.get();
  }

  private List<Path> files() throws IOException {
    return disk.list(DIRECTORY).stream()
        .filter(name -> name.toString().startsWith("journal."))
        .map(DIRECTORY::resolve)
        .toList();
  }

  private void write(Path path, byte[] bytes, int position) throws IOException {
    try (DiskFile file = disk.openForAppend(path)) {
      file.overwrite(ByteBuffer.wrap(bytes), position);
    }
  }

  @Test
  void allItsFiles() throws IOException {
    var _ = crashAfter(0);
    for (Path file : files()) {
      disk.delete(file);
    }
    assertThat(mayLackRecords()).isTrue();
  }

  @Test
  void theFileWithItsNewestRounds() throws IOException {
    disk.delete(crashAfter(0).getFirst().file());
    assertThat(mayLackRecords()).isTrue();
  }

  @Test
  void theEndOfThatFile() throws IOException {
    JournalRounds.Round newest = crashAfter(0).getFirst();
    try (DiskFile file = disk.openForAppend(newest.file())) {
      file.truncate(newest.position());
    }
    assertThat(mayLackRecords()).isTrue();
  }

  /** Only the last write can be torn. */
  @Test
  void itsTwoNewestRounds() throws IOException {
    for (JournalRounds.Round round : crashAfter(0).subList(0, 2)) {
      round.flip(disk, BIT_OF_AN_ENTRY);
    }
    assertThat(mayLackRecords()).isTrue();
  }

  @Test
  void itsNewestRoundOnceThatIsFiveSecondsOld() throws IOException {
    JournalRounds.Round newest = crashAfter(5).getFirst();
    write(newest.file(), new byte[BLOCK_BYTES], newest.position());
    assertThat(mayLackRecords()).isTrue();
  }

  @Test
  void aStartThatIsCutShortAnywhereRaisesNoFalseAlarm() throws IOException {
    RunEnd end = RunEnd.CRASHED;
    for (int at = 0; end == RunEnd.CRASHED; at++) {
      disk = new SimulatedDisk(64L << 20);
      var _ = crashAfter(5);
      disk.crashAtOperation(disk.operations() + at, CrashMode.RANDOM);
      end = live((_, _) -> {});
      disk.crashAtOperation(-1, CrashMode.KEEP_ALL);
      live((_, logs) -> {
        assertThat(logs.deferredFsyncTopics()).isPresent();
        assertThat(valuesOf(logs.openOrCreate(ID, config()))).isEqualTo(expected(0, 6));
      });
    }
  }

  /** An older release replays and removes the journal, and does not know the checkpoint. */
  @Test
  void aCheckpointFromBeforeACleanStopRaisesNoFalseAlarm() throws IOException {
    var _ = crashAfter(5);
    byte[] stale = disk.content(CHECKPOINT);
    live((_, logs) -> logs.close());
    write(CHECKPOINT, stale, 0);
    assertThat(mayLackRecords()).isFalse();
  }

  @Test
  void aCorruptCheckpointRaisesNoFalseAlarm() throws IOException {
    var _ = crashAfter(5);
    String text = new String(disk.content(CHECKPOINT), StandardCharsets.US_ASCII);
    // The newest round, 5, becomes 7.
    disk.corrupt(CHECKPOINT, text.indexOf(" 5 ") + 1, 2);
    assertThat(mayLackRecords()).isFalse();
  }
}
