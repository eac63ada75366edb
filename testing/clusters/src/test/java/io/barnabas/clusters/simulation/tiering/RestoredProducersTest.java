package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.BACKUP_MS;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.tools.CommittedNames;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.world.simulated.SimulatedBucket;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The producers of a cluster that is restored from a bucket, and those of its source. */
class RestoredProducersTest {
  /** Returns the cluster's namespace. Its only producer has the id 0. */
  private static String fillAndDestroy(TieringCluster cluster) {
    cluster.create(List.of(1), Map.of());
    cluster.write(2);
    cluster.awaitUploaded();
    cluster.sleep(2 * BACKUP_MS);
    String namespace = Namespaces.of(cluster.nodes().newest()).orElseThrow();
    cluster.destroy();
    return namespace;
  }

  private static long newProducerId(TieringCluster cluster) {
    var response =
        cluster
            .client()
            .ask(
                new InitProducerIdRequestData().setTransactionalId(null),
                InitProducerIdResponseData.class)
            .orElseThrow();
    assertThat(response.errorCode()).isZero();
    return response.producerId();
  }

  @Test
  void aBrokerGivesOutNoIdThatItTookBeforeTheRestore() {
    script(
        1,
        Map.of(),
        old -> {
          long sourcesNext = newProducerId(old) + 1_000;
          String source = fillAndDestroy(old);
          TieringCluster cluster = old.startOther(1, Map.of());
          newProducerId(cluster);

          assertThat(cluster.client().restore(source, false).refusal()).isEmpty();

          assertThat(newProducerId(cluster)).isGreaterThan(sourcesNext);
        });
  }

  @Test
  void aProducerFromBeforeTheRestoreIsNotTakenForTheSourcesWithItsId() {
    script(
        1,
        Map.of(),
        old -> {
          String source = fillAndDestroy(old);
          TieringCluster cluster = old.startOther(1, Map.of());
          cluster.await("the producer has its id", cluster.producer()::initialize);
          assertThat(cluster.client().restore(source, false).refusal()).isEmpty();

          cluster.write(2);

          cluster.assertHas(old.producer().acknowledged());
          cluster.assertHasAllFrom(0);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionThatWasOpenAtTheRestoredEndHoldsNoConsumerBack(boolean leaderCrashes) {
    script(
        2,
        Map.of(),
        old -> {
          old.create(List.of(1, 2), Map.of());
          old.write(1);
          old.awaitUploaded();
          SimpleProducer open = new SimpleProducer(old, "open", true);
          old.await("a transaction is open", () -> open.write(TieringCluster.PARTITION));
          long end = old.logEnd();
          old.bucket()
              .refuse((_, key) ->
                  SegmentId.parse(key).filter(it -> it.baseOffset() >= end).isPresent());
          old.sleep(300);
          assertThat(open.endTransaction(true)).isTrue();
          old.awaitState("only its marker is left", state -> state.tieredEndOffset() == end);
          old.sleep(2 * BACKUP_MS);
          String source = Namespaces.of(old.nodes().newest()).orElseThrow();
          old.destroy();
          old.bucket().refuse(SimulatedBucket.Requests.NONE);
          TieringCluster cluster = old.startOther(2, Map.of());

          assertThat(cluster.client().restore(source, false).notes()).isEmpty();
          if (leaderCrashes) {
            int leader = cluster.leader(TieringCluster.TOPIC, 0).orElseThrow();
            cluster.nodes().crash(leader, CrashMode.LOSE_UNFLUSHED, 500);
          }
          cluster.write(1);

          assertThat(
                  CommittedNames.readAll(cluster, cluster.client().raw(), TieringCluster.PARTITION))
              .contains("producer1-0", "producer11-0")
              .noneMatch(name -> name.startsWith(open.name()));
          cluster.awaitUploaded();
        });
  }

  @Test
  void aSecondRestoreOfOneBackupGivesOutOtherIds() {
    script(
        1,
        Map.of(),
        old -> {
          String source = fillAndDestroy(old);
          TieringCluster first = old.startOther(1, Map.of());
          assertThat(first.client().restore(source, false).refusal()).isEmpty();
          long given = newProducerId(first);
          first.destroy();

          TieringCluster second = new TieringCluster(old, 1, Map.of("log.dirs", "/empty"));
          second.runAll();
          assertThat(second.client().restore(source, false).refusal()).isEmpty();

          assertThat(newProducerId(second)).isGreaterThan(given + 1_000);
        });
  }
}
