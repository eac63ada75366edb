package io.barnabas.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.segment.TransactionIndex.Checksum;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The entries at the exact bounds of reads and truncations, in the file and in memory. */
class TransactionIndexBoundsTest {
  private static final Path FOLDER = Path.of("/");
  private static final Path FILE = FOLDER.resolve(Segment.name(0, TransactionIndex.SUFFIX));
  private static final int ENTRY_BYTES = TransactionIndexReader.ENTRY_BYTES;

  private final SimulatedDisk disk = new SimulatedDisk(1L << 20);
  private final TransactionIndex index = empty();

  private TransactionIndex empty() {
    return new TransactionIndex(disk, FOLDER, 0, TransactionIndex.SUFFIX);
  }

  /** Adds transactions with the offsets 1 to 5, and 6 to 10. */
  private void addTwo(boolean isSaved) throws IOException {
    index.add(new AbortedTransaction(7, 1, 5, 6));
    index.add(new AbortedTransaction(7, 6, 10, 11));
    if (isSaved) {
      index.save();
    }
  }

  private static List<Long> markers(TransactionIndex index, long fromOffset) throws IOException {
    List<Long> found = new ArrayList<>();
    index.read(fromOffset, Long.MAX_VALUE, entry -> found.add(entry.lastOffset()));
    return found;
  }

  private void beforeAPowerLoss(SimulatedWorld.Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);
    assertThat(world.run(body)).isEqualTo(RunEnd.FINISHED);
    world.crash(CrashMode.LOSE_UNFLUSHED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadIncludesTheMarkerAtItsFirstOffsetAndEndsWithItsReader(boolean isSaved)
      throws IOException {
    addTwo(isSaved);
    assertThat(markers(index, 10)).containsExactly(10L);
    assertThat(markers(index, 11)).isEmpty();
    assertThat(index.read(0, Long.MAX_VALUE, _ -> false)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTruncationAtAMarkerRemovesItsEntryAndKeepsTheEarlierOnes(boolean isSaved)
      throws IOException {
    addTwo(isSaved);
    TransactionIndex kept = index.truncatedTo(10);
    assertThat(markers(kept, 0)).containsExactly(5L);
    assertThat(kept.isUnsaved()).isTrue();
    kept.save();
    assertThat(disk.content(FILE)).hasSize(ENTRY_BYTES);
  }

  @Test
  void aReaderOfTheIndexBeforeATruncationMustReadAgain() throws IOException {
    addTwo(true);
    var _ = index.truncatedTo(10);
    assertThatThrownBy(() -> markers(index, 0)).isInstanceOf(MalformedFileException.class);
  }

  @Test
  void savedEntriesSurviveAPowerLossAlsoIfTheFirstFsyncHasFailed() throws IOException {
    List<Checksum> saved = new ArrayList<>();
    beforeAPowerLoss(() -> {
      addTwo(false);
      disk.failNext(DiskOperation.FSYNC_DIRECTORY);
      assertThatThrownBy(index::save).isInstanceOf(IOException.class);
      saved.add(index.save());
      assertThat(index.isUnsaved()).isFalse();
    });
    TransactionIndex loaded = empty();
    loaded.load(saved.getFirst(), 11, 11);
    assertThat(markers(loaded, 0)).containsExactly(5L, 10L);
  }

  @Test
  void theFileOfAnEmptiedIndexStaysRemovedAfterAPowerLoss() {
    beforeAPowerLoss(() -> {
      addTwo(true);
      assertThat(index.truncatedTo(5).save()).isEqualTo(Checksum.NONE);
    });
    assertThat(disk.exists(FILE)).isFalse();
  }

  @Test
  void anEntryAtTheCheckpointsOffsetNeedsNoRebuild() throws IOException {
    index.add(new AbortedTransaction(7, 1, 5, 6));
    Checksum checkpointed = index.save();
    addTwo(true);
    TransactionIndex loaded = empty();
    loaded.load(checkpointed, 10, 10);
    assertThat(loaded.isLost()).isFalse();
  }

  @Test
  void onlyAFewEntriesStayInMemory() throws IOException {
    for (int marker = 1; marker <= 40; marker++) {
      index.add(new AbortedTransaction(7, marker - 1, marker, marker + 1));
    }
    assertThat(disk.content(FILE)).hasSize(32 * ENTRY_BYTES);
    TransactionIndex kept = index.truncatedTo(33);
    assertThat(kept.isUnsaved()).as("the written entries are not fsynced yet").isTrue();
    kept.add(new AbortedTransaction(7, 33, 34, 35));
    kept.prepareSave();
    assertThat(disk.content(FILE)).hasSize(33 * ENTRY_BYTES);
  }

  @Test
  void aReplacementDoesNotWriteToTheFileThatIsStillRead() throws IOException {
    TransactionIndex first = index.newReplacement();
    first.add(new AbortedTransaction(7, 1, 5, 6));
    first.prepareSave();
    TransactionIndex second = first.newReplacement();
    second.add(new AbortedTransaction(7, 1, 9, 10));
    second.prepareSave();
    assertThat(markers(first, 0)).containsExactly(5L);
  }
}
