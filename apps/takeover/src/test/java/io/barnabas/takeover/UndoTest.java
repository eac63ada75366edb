package io.barnabas.takeover;

import static io.barnabas.takeover.StoppedKafka.RECORDS;
import static io.barnabas.takeover.StoppedKafka.data;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.control.identity.TakeoverStage;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import io.barnabas.takeover.KeptFiles.NewRecords;
import io.barnabas.takeover.plan.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The records that an undo lists, on a node that has run since the takeover. */
class UndoTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final Path FOLDER = data(1).resolve("t-0");

  private final StoppedKafka kafka = new StoppedKafka();
  private final Plan plan = kafka.plan(1, 2, 3).plan().orElseThrow();
  private final int newEpoch =
      plan.image().partition(StoppedKafka.TOPIC_ID, 0).orElseThrow().leaderEpoch();

  UndoTest() throws IOException {}

  @BeforeEach
  void takeOver() throws IOException {
    assertThat(kafka.apply(1, plan, false).obstacles()).isEmpty();
    kafka.disk.rename(data(1).resolve(TakeoverStage.INITIAL_METADATA), data(1).resolve("raft"));
  }

  @Test
  void recordsThatAFollowerHasCopiedFromKafkasLogAreNotNew() throws IOException {
    kafka.writeSegment(FOLDER, RECORDS, 15, 0);
    assertThat(listed()).isEmpty();
    kafka.writeSegment(FOLDER, 15, 20, newEpoch);
    noteEpochs("0 0", newEpoch + " 15");
    assertThat(listed()).containsExactly(new NewRecords(PARTITION, 15, 19));
  }

  @Test
  void recordsAreListedIfAllHaveLeftTheDisk() throws IOException {
    keepOnly(60, 60);
    assertThat(listed()).containsExactly(new NewRecords(PARTITION, RECORDS, 59));
  }

  @Test
  void recordsAreListedFromKafkasEndIfSomeHaveLeftTheDisk() throws IOException {
    keepOnly(40, 60);
    assertThat(listed()).containsExactly(new NewRecords(PARTITION, RECORDS, 59));
  }

  @Test
  void nothingIsListedIfOnlyKafkasRecordsHaveLeftTheDisk() throws IOException {
    keepOnly(RECORDS, RECORDS);
    assertThat(listed()).isEmpty();
  }

  /** After a finish its files are like those of a node that was added later. */
  @Test
  void aNodeWithoutKafkasFilesListsAllItsRecordsAndChangesNothing() throws IOException {
    var _ = kafka.on(1, file -> new KeptFiles(kafka.disk, file).finish(true));

    KeptFiles.Undo undo = kafka.on(1, file -> new KeptFiles(kafka.disk, file).undo(true));

    assertThat(undo.isDone()).isFalse();
    assertThat(undo.loss().records()).containsExactly(new NewRecords(PARTITION, 0, RECORDS - 1));
    assertThat(TakeoverStage.of(kafka.disk, data(1))).isEqualTo(TakeoverStage.OWN);
  }

  /** Leaves one segment of new records, as local retention does in a tiered topic. */
  private void keepOnly(int fromOffset, int endOffset) throws IOException {
    kafka.disk.delete(FOLDER.resolve(Segment.name(0, ".log")));
    kafka.disk.delete(FOLDER.resolve(Segment.name(RECORDS, ".log")));
    kafka.writeSegment(FOLDER, fromOffset, endOffset, newEpoch);
    noteEpochs(newEpoch + " " + fromOffset);
  }

  private void noteEpochs(String... entries) throws IOException {
    AtomicFiles.replace(
        kafka.disk,
        FOLDER.resolve(EpochCache.FILE),
        "0\n%s\n%s\n".formatted(entries.length, String.join("\n", entries)));
  }

  private List<NewRecords> listed() {
    KeptFiles.Undo undo = kafka.undo(1);
    assertThat(undo.isDone()).isFalse();
    return undo.loss().records();
  }
}
