package io.barnabas.takeover;

import static io.barnabas.takeover.StoppedKafka.data;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.segment.Segment;
import io.barnabas.takeover.directory.KafkaDirectory;
import io.barnabas.takeover.partition.BatchFile;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator is told about a replica whose log lacks offsets, and that the advice works. */
class GapsAndTailsTest {
  private final StoppedKafka kafka = new StoppedKafka();
  private final Path folder = data(1).resolve("t-0");
  private final Path recoveryPoints = data(1).resolve(KafkaDirectory.RECOVERY_POINTS);

  GapsAndTailsTest() throws IOException {}

  /** The topic is not compacted now, and this broker has never compacted it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGapIsNoObstacleAndDoesNotEndTheLog(boolean wasKilled) throws IOException {
    kafka.writeSegment(folder, 20, 25, 0);
    if (wasKilled) {
      kafka.disk.delete(data(1).resolve(KafkaDirectory.CLEAN_STOP));
    } else {
      setRecoveryPoint(25);
    }
    Outcome outcome = apply(false);
    assertThat(outcome.obstacles()).isEmpty();
    assertThat(outcome.notes()).anyMatch(note -> note.contains("keeps that gap"));
    assertThat(BatchFile.segmentsIn(kafka.disk, folder)).containsOnlyKeys(0L, 10L, 20L, 25L);
  }

  @Test
  void aLostSegmentIsAnObstacleUntilItsIndexIsDeleted() throws IOException {
    Path index = loseMiddleSegment();
    assertThat(apply(false).obstacles())
        .singleElement()
        .asString()
        .contains("is corrupt from offset 10 on", "--accept-missing", "lacks newer records")
        .endsWith("To keep this log as Kafka would, delete %s.".formatted(index));
    kafka.disk.delete(index);
    assertThat(apply(false).obstacles()).isEmpty();
    assertThat(BatchFile.segmentsIn(kafka.disk, folder)).containsOnlyKeys(0L, 10L, 20L, 25L);
  }

  /** The gap is not filled, so that the node finds the loss. */
  @Test
  void acceptingALostSegmentSaysWhatElseCanBeLost() throws IOException {
    loseMiddleSegment();
    Outcome outcome = apply(true);
    assertThat(outcome.obstacles()).isEmpty();
    assertThat(outcome.notes()).anyMatch(note -> note.contains("even if that lacks newer records"));
    assertThat(kafka.disk.size(folder.resolve(Segment.name(10, ".log")))).isZero();
  }

  @Test
  void aLostTailIsAnObstacleUntilTheRecoveryPointIsLowered() throws IOException {
    setRecoveryPoint(15);
    assertThat(apply(false).obstacles())
        .singleElement()
        .asString()
        .endsWith("set its offset in %s to 10.".formatted(recoveryPoints));
    setRecoveryPoint(10);
    assertThat(apply(false).obstacles()).isEmpty();
  }

  @Test
  void segmentsBehindATornWriteAreNotLeftOutSilently() throws IOException {
    kafka.writeSegment(folder, 10, 15, 0);
    kafka.disk.delete(data(1).resolve(KafkaDirectory.CLEAN_STOP));
    Path first = folder.resolve(Segment.name(0, ".log"));
    kafka.disk.corrupt(first, (int) kafka.disk.size(first) - 1, 0x10);
    Outcome outcome = apply(false);
    assertThat(outcome.obstacles()).isEmpty();
    assertThat(outcome.notes()).anyMatch(note -> note.contains("is unreadable at offset 9"));
  }

  /** Returns the index that is left of it. */
  private Path loseMiddleSegment() throws IOException {
    kafka.writeSegment(folder, 20, 25, 0);
    setRecoveryPoint(25);
    Path index = folder.resolve(Segment.name(10, ".index"));
    AtomicFiles.replace(kafka.disk, index, "");
    return index;
  }

  private void setRecoveryPoint(long offset) throws IOException {
    AtomicFiles.replace(kafka.disk, recoveryPoints, "0\n1\nt 0 %s\n".formatted(offset));
  }

  private Outcome apply(boolean acceptsMissing) {
    return kafka.apply(1, kafka.plan(1, 2, 3).plan().orElseThrow(), acceptsMissing);
  }
}
