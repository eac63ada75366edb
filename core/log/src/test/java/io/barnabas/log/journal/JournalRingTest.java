package io.barnabas.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.settings.JournalOptions;
import io.barnabas.world.WriteThroughFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** When the files of a journal are used again. */
class JournalRingTest {
  private static final int BLOCK = WriteThroughFile.BLOCK_BYTES;

  /** Each file has space for one round, and for one without entries. */
  private final JournalOptions options = new JournalOptions(2 * BLOCK, 3, BLOCK, 0);

  private final JournalRing ring = new JournalRing(options);
  private final JournalledLog log = new JournalledLog(new Uuid(1, 2), "topic-0");
  private long rounds;

  private static RingFile file() {
    return new RingFile(
        Path.of("journal"),
        new WriteThroughFile() {
          @Override
          public void write(ByteBuffer source, long position) {}

          @Override
          public void close() {}
        },
        2 * BLOCK);
  }

  private boolean write() {
    JournalRound round = new JournalRound(BLOCK);
    round.clear(rounds);
    log.onEntryAdded(round, new JournalledLog.End(rounds, 0, 0));
    Optional<JournalRing.Place> place = ring.allocate(BLOCK, rounds + 1);
    place.ifPresent(_ -> ring.onRoundWritten(round, ++rounds));
    return place.isPresent();
  }

  @Test
  void aFileIsFreeOnceItsLogsAreFsyncedAndALaterRoundSaysSo() {
    ring.add(file());
    ring.add(file());
    assertThat(write()).isTrue();
    assertThat(write()).isTrue();
    assertThat(write()).isFalse();
    assertThat(ring.allocateForEmptyRound()).isEmpty();
    log.markFsynced(1);
    assertThat(write()).isFalse();
    assertThat(ring.allocateForEmptyRound()).isPresent();
    ring.onRoundWritten(new JournalRound(BLOCK), ++rounds);
    assertThat(write()).isTrue();
  }

  @Test
  void itGrowsBeforeItHasManyLogsFsynced() {
    assertThat(wantsMoreWithAFreeFile(1)).isFalse();
    assertThat(wantsMoreWithAFreeFile(40)).isTrue();
  }

  private static boolean wantsMoreWithAFreeFile(int logs) {
    JournalRing three = new JournalRing(new JournalOptions(2 * BLOCK, 8, BLOCK, 0));
    for (int i = 0; i < 3; i++) {
      three.add(file());
    }
    for (int sequence = 1; sequence <= 2; sequence++) {
      JournalRound round = new JournalRound(BLOCK);
      for (int i = 0; i < logs; i++) {
        new JournalledLog(new Uuid(1, 2), "topic-" + i)
            .onEntryAdded(round, new JournalledLog.End(1, 0, 0));
      }
      assertThat(three.allocate(BLOCK, sequence)).isPresent();
      three.onRoundWritten(round, sequence);
    }
    return three.needsAnotherFile();
  }

  @Test
  void itDoesNotGrowToHoldMoreThanAMillionEntries() {
    JournalRing large = new JournalRing(JournalOptions.ofBytes(JournalOptions.DEFAULT_BYTES));
    assertThat(large.limitToFilesInUse(32)).isEqualTo(32);
    assertThat(large.limitToFilesInUse(1_000)).isEqualTo(60);
    RingFile file = file();
    large.add(file);
    assertThat(large.allocate(BLOCK, 1)).isPresent();
    file.countEntries(100_000);
    assertThat(large.limitToFilesInUse(32)).isEqualTo(10);
  }

  /** A replay would still read it, so a log whose files change must not rely on its being free. */
  @Test
  void theOldestRoundIsThatOfTheDisk() {
    ring.add(file());
    ring.add(file());
    ring.add(file());
    assertThat(write()).isTrue();
    assertThat(write()).isTrue();
    log.markFsynced(2);
    assertThat(ring.requestOverdueFsyncs()).isEmpty();
    assertThat(ring.oldestReplayedRound()).isEqualTo(1);
    assertThat(log.isInJournalSince(ring.oldestReplayedRound())).isTrue();
    assertThat(write()).isTrue();
    assertThat(ring.oldestReplayedRound())
        .as("while damage to one round would bring it back")
        .isEqualTo(1);
    ring.onRoundWritten(new JournalRound(BLOCK), ++rounds);
    assertThat(ring.oldestReplayedRound()).isEqualTo(2);
  }
}
