package io.barnabas.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The epochs 0, 2 and 5 begin at the offsets 0, 10 and 20, and the log ends at 30. */
class EpochCacheTest {
  private static final Path FILE = Path.of("/", EpochCache.FILE);
  private static final long END = 30;

  private final EpochCache cache = new EpochCache();

  EpochCacheTest() {
    cache.assign(0, 0);
    cache.assign(2, 10);
    cache.assign(5, 20);
    var _ = cache.takeChangedCheckpointText();
    cache.onCheckpointWritten(true);
  }

  private static EpochCache load(String text) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(1 << 20);
    AtomicFiles.replace(disk, FILE, text);
    return EpochCache.load(disk, FILE).orElseThrow();
  }

  private static EpochCache loadEntries(String entries) throws IOException {
    String[] lines = entries.split(";");
    return load("0\n%s\n%s\n".formatted(lines.length, String.join("\n", lines)));
  }

  private Map<Long, Integer> saved() throws IOException {
    return load(Objects.requireNonNull(cache.takeChangedCheckpointText())).epochsByStartOffset();
  }

  /** For an epoch that the log lacks, the follower must learn the one before it (KIP-279). */
  @ParameterizedTest
  @CsvSource({"0, 0, 10", "1, 0, 10", "2, 2, 20", "4, 2, 20", "5, 5, 30", "6, -1, -1"})
  void anEpochEndsWhereTheNextOneBegins(int asked, int epoch, long endOffset) {
    assertThat(cache.endOffsetForEpoch(asked, END)).isEqualTo(new EpochEnd(epoch, endOffset));
  }

  @ParameterizedTest
  @CsvSource({"9, 0", "10, 2", "29, 5"})
  void anOffsetHasTheEpochThatBeganLast(long offset, int epoch) {
    assertThat(cache.epochOf(offset)).isEqualTo(epoch);
  }

  @Test
  void aTruncationAtTheStartOfAnEpochRemovesIt() throws IOException {
    cache.truncateFromEnd(21);
    assertThat(cache.takeChangedCheckpointText()).isNull();
    cache.truncateFromEnd(20);
    assertThat(saved()).isEqualTo(Map.of(0L, 0, 10L, 2));
  }

  @Test
  void theEpochAtAHigherLogStartBeginsThere() throws IOException {
    cache.truncateFromStart(0);
    assertThat(cache.isSaved()).isTrue();
    cache.truncateFromStart(15);
    assertThat(saved()).isEqualTo(Map.of(15L, 2, 20L, 5));
    assertThat(cache.endOffsetForEpoch(1, END)).isEqualTo(new EpochEnd(1, 15));
  }

  @Test
  void anEpochWithoutRecordsGivesWayToTheNextAndIsNotSaved() throws IOException {
    cache.begin(5, END);
    assertThat(cache.epochOf(20)).isEqualTo(5);
    cache.begin(6, END);
    cache.begin(7, END);
    assertThat(cache.endOffsetForEpoch(6, END)).isEqualTo(new EpochEnd(5, END));
    assertThat(cache.isSaved()).isTrue();
    cache.assign(7, END);
    assertThat(saved()).isEqualTo(Map.of(0L, 0, 10L, 2, 20L, 5, END, 7));
  }

  @Test
  void aChangeIsUnsavedUntilItsTextIsOnDisk() throws IOException {
    cache.clear();
    assertThat(saved()).isEmpty();
    assertThat(cache.isSaved()).isFalse();
    cache.onCheckpointWritten(false);
    assertThat(saved()).isEmpty();
    cache.onCheckpointWritten(true);
    assertThat(cache.isSaved()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"0 0, true", "0 0;1 1, true", "0 0;0 0, false", "0 0;0 0;1 1;1 1, false"})
  void kafkaWritesEachEntryOnce(String entries, boolean isKafkas) throws IOException {
    assertThat(loadEntries(entries).wasWrittenByKafka()).isEqualTo(isKafkas);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1 0;1 5", "1 5;2 5", "-1 0", "0 -1", "0 0;0 0;1 5;1 7"})
  void aFileWithAFlippedBitIsRefused(String entries) {
    assertThatThrownBy(() -> loadEntries(entries)).isInstanceOf(MalformedFileException.class);
  }
}
