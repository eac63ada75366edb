package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.BACKUP_MS;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.PARTITION;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.reports.tiering.RestoreQuery;
import io.barnabas.reports.tiering.RestoreReport.Adoption;
import io.barnabas.reports.tiering.RestoreReport.Outcome;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.state.Namespaces;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore from a bucket that lacks something, or whose cluster has lived on. */
@Tag("soak")
class TieringIncompleteRestoreTest {
  /** Uploads three segments, waits for their backup, and returns the cluster's namespace. */
  private static String fill(TieringCluster cluster, Map<String, String> settings) {
    cluster.create(List.of(1), settings);
    cluster.write(3);
    cluster.awaitUploaded();
    cluster.sleep(2 * BACKUP_MS);
    assertThat(cluster.objects()).hasSize(9);
    return Namespaces.of(cluster.nodes().newest()).orElseThrow();
  }

  private static void stopBackups(TieringCluster cluster, String source) {
    cluster.bucket().refuse((_, key) -> key.startsWith(source + "/_meta/"));
  }

  private static TieringCluster replace(TieringCluster old) {
    old.destroy();
    old.bucket().refuse((_, _) -> false);
    return old.startOther(1, Map.of());
  }

  /** Each segment has three objects: its index, its batches and its manifest. */
  private static void remove(TieringCluster cluster, int from, int to) {
    cluster.objects().subList(from, to).forEach(cluster.bucket().objects()::remove);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "2, 3", "0, 3", "3, 6", "6, 7", "8, 9", "6, 9", "0, 9"})
  void missingObjectsAreReportedAndNothingIsAdoptedEvenAtTheSecondTry(int from, int to) {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old, Map.of());
          TieringCluster cluster = replace(old);
          remove(old, from, to);
          List<String> objects = old.objects();

          Outcome outcome = cluster.client().restore(source, true);

          assertThat(outcome.notes()).anyMatch(it -> it.startsWith(PARTITION + " is NOT restored"));
          assertThat(outcome.isIncomplete()).isTrue();
          assertThat(cluster.client().restore(source, true).refusal().orElseThrow())
              .contains("already been restored");
          cluster.client().deleteTopic();
          cluster.sleep(5 * BACKUP_MS);
          assertThat(cluster.objects()).isEqualTo(objects);
        });
  }

  @Test
  void aBrokenUploadThatIsNewerThanTheBackupIsReported() {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old, Map.of());
          stopBackups(old, source);
          old.write(1);
          old.awaitUploaded();
          TieringCluster cluster = replace(old);
          remove(old, 9, 10);

          assertThat(cluster.client().restore(source, true).notes())
              .anyMatch(it -> it.contains("is NOT restored from offset"));
        });
  }

  @Test
  void withoutItsCopiedListAPartitionThatStartsLateIsReported() {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old, Map.of());
          TieringCluster cluster = replace(old);
          remove(old, 0, 3);
          old.bucket().objects().keySet().removeIf(key -> key.contains("/_meta/segments-"));

          assertThat(cluster.client().restore(source, true).notes())
              .anyMatch(it -> it.contains("is NOT restored below offset"));
        });
  }

  @Test
  void aPartitionThatLacksBothItsListAndItsObjectsIsReported() {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old, Map.of());
          TieringCluster cluster = replace(old);
          remove(old, 0, 9);
          old.bucket().objects().keySet().removeIf(key -> key.contains("/_meta/segments-"));

          Outcome outcome = cluster.client().restore(source, true);

          assertThat(outcome.notes()).anyMatch(it -> it.startsWith(PARTITION + " is NOT restored"));
          assertThat(outcome.isIncomplete()).isTrue();
          assertThat(adoption(cluster)).isEqualTo(Adoption.NONE);
        });
  }

  @Test
  void aLostBackupOfOffsetsIsReported() {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old, Map.of());
          TieringRestoreTest.commit(old, "readers", 1);
          old.sleep(2 * BACKUP_MS);
          TieringCluster cluster = replace(old);
          old.bucket().objects().keySet().removeIf(key -> key.contains("/_meta/offsets-0/"));

          Outcome outcome = cluster.client().restore(source, true);

          assertThat(outcome.notes())
              .anyMatch(it -> it.startsWith("Offsets of some groups are NOT"));
          assertThat(outcome.isIncomplete()).isTrue();
          assertThat(adoption(cluster)).isEqualTo(Adoption.NONE);
        });
  }

  @Test
  void aPartitionThatIsNewerThanTheBackupOfItsListIsNamedButNotMissing() {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old, Map.of());
          old.bucket().refuse((_, key) -> key.contains("/_meta/segments-"));
          old.client().create("new", List.of(1), TieringCluster.TIERED);
          old.sleep(2 * BACKUP_MS);

          Outcome outcome = replace(old).client().restore(source, true);

          assertThat(outcome.notes()).singleElement().asString().startsWith("new-0 is empty");
          assertThat(outcome.isIncomplete()).isFalse();
        });
  }

  @ParameterizedTest
  @CsvSource({"retention.ms, 6000", "retention.bytes, 1000"})
  void whatRetentionHasDeletedSinceTheBackupIsNotMissing(String setting, String limit) {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old, Map.of(setting, limit));
          stopBackups(old, source);
          String oldest = old.objects().getFirst();
          old.await(
              "the oldest segment expires",
              () -> old.producer().write(PARTITION) && !old.objects().contains(oldest));

          assertThat(replace(old).client().restore(source, true).notes()).isEmpty();
        });
  }

  @Test
  void anExpiredSegmentWhoseDeletionWasInterruptedIsNotMissing() {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old, Map.of("retention.ms", "6000"));
          TieringCluster cluster = replace(old);
          remove(old, 2, 3);
          cluster.sleep(6_000);
          assertThat(cluster.client().restore(source, true).notes()).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSourceThatLivedOnIsAdoptedLaterAndKeepsWhatWasNotRestored(boolean adoptsAtFirst) {
    script(
        1,
        Map.of(),
        old -> {
          String source = fill(old, Map.of());
          List<String> restored = old.objects();
          TieringCluster cluster = old.startOther(1, Map.of());
          assertThat(cluster.client().restore(source, adoptsAtFirst).refusal()).isEmpty();
          old.write(2);
          old.awaitUploaded();
          old.sleep(2 * BACKUP_MS);
          old.destroy();
          List<String> later = old.objects().stream().filter(it -> !restored.contains(it)).toList();
          cluster.client().deleteTopic();
          cluster.sleep(5 * BACKUP_MS);
          assertThat(cluster.objects()).containsAll(restored);
          assertThat(adoption(cluster)).isEqualTo(adoptsAtFirst ? Adoption.VOID : Adoption.NONE);

          List<String> ancestry = ancestryKeys(cluster);

          assertThat(cluster.client().restore(source, true).refusal()).isEmpty();

          assertThat(ancestryKeys(cluster)).as("what earlier releases read").isEqualTo(ancestry);
          assertThat(adoption(cluster)).isEqualTo(Adoption.VALID);
          cluster.sleep(5 * BACKUP_MS);
          assertThat(cluster.objects()).isNotEmpty().isEqualTo(later);
        });
  }

  @Test
  void aLateAdoptionIsInheritedByTheNextRestore() {
    script(
        1,
        Map.of(),
        old -> {
          String first = fill(old, Map.of());
          TieringCluster second = replace(old);
          assertThat(second.client().restore(first, false).refusal()).isEmpty();
          assertThat(second.client().restore(first, true).isLateAdoption()).isTrue();
          second.sleep(2 * BACKUP_MS);
          String next = Namespaces.of(second.nodes().newest()).orElseThrow();
          second.destroy();
          TieringCluster third = new TieringCluster(old, 1, Map.of("log.dirs", "/empty"));
          third.runAll();

          assertThat(third.client().restore(next, true).notes()).isEmpty();

          String own = Namespaces.of(third.nodes().newest()).orElseThrow();
          assertThat(old.bucket().objects().keySet())
              .anyMatch(key -> key.startsWith(own + "/_meta/late-ancestry/"));
          third.client().deleteTopic();
          third.await("the first cluster's objects are deleted", () -> old.objects().isEmpty());
        });
  }

  private static List<String> ancestryKeys(TieringCluster cluster) {
    return cluster.bucket().objects().keySet().stream()
        .filter(key -> key.contains("/_meta/ancestry/"))
        .toList();
  }

  private static Adoption adoption(TieringCluster cluster) {
    return cluster.client().query(11, new RestoreQuery()).origin().orElseThrow().adoption();
  }

  @Test
  void onlyTheTransactionThatTheRestoreCutsIsAbortedAlsoInTheNextRestore() {
    script(
        1,
        Map.of(),
        old -> {
          old.create(List.of(1), Map.of());
          SimpleProducer producer = new SimpleProducer(old, "transactional", true);
          writeTransaction(old, producer);
          old.awaitUploaded();
          old.bucket().refuse((method, key) -> method.equals("put") && isAfterCut(producer, key));
          writeTransaction(old, producer);
          long cutStart = producer.acknowledged().get(3).offset();
          long cutEnd = producer.acknowledged().get(5).offset();
          old.awaitState("a part is uploaded", state -> state.tieredEndOffset() == cutEnd);
          old.sleep(2 * BACKUP_MS);
          String first = Namespaces.of(old.nodes().newest()).orElseThrow();

          TieringCluster second = replace(old);
          assertThat(second.client().restore(first, false).notes()).isEmpty();
          List<Long> offsets =
              producer.acknowledged().stream().limit(5).map(it -> it.offset()).toList();
          List<List<Long>> expected =
              List.of(List.of(), List.of(), List.of(), List.of(cutStart), List.of(cutStart));
          assertThat(offsets.stream().map(it -> abortedAt(second, it))).isEqualTo(expected);

          second.sleep(2 * BACKUP_MS);
          String next = Namespaces.of(second.nodes().newest()).orElseThrow();
          second.destroy();
          TieringCluster third = new TieringCluster(old, 1, Map.of("log.dirs", "/empty"));
          third.runAll();
          assertThat(third.client().restore(next, false).notes()).isEmpty();
          assertThat(offsets.stream().map(it -> abortedAt(third, it))).isEqualTo(expected);
        });
  }

  private static boolean isAfterCut(SimpleProducer producer, String key) {
    List<SimpleProducer.Write> writes = producer.acknowledged();
    return writes.size() == 6
        && SegmentId.parse(key).filter(id -> id.baseOffset() >= writes.get(5).offset()).isPresent();
  }

  /** Commits three batches, each in a segment of its own. */
  private static void writeTransaction(TieringCluster cluster, SimpleProducer producer) {
    for (int i = 0; i < 3; i++) {
      cluster.await("a batch is acknowledged", () -> producer.write(PARTITION));
      cluster.sleep(120);
    }
    assertThat(producer.endTransaction(true)).isTrue();
    cluster.sleep(120);
  }

  /** The first offsets of the transactions that a read_committed consumer is told to skip. */
  private static List<Long> abortedAt(TieringCluster cluster, long offset) {
    return cluster
        .awaitResult(
            "the batch is fetched",
            () ->
                cluster
                    .client()
                    .fetch(offset, IsolationLevel.READ_COMMITTED)
                    .filter(it -> FetchResponse.recordsSize(it) > 0))
        .abortedTransactions()
        .stream()
        .map(AbortedTransaction::firstOffset)
        .toList();
  }
}
