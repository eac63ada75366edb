package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.BACKUP_MS;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.script;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.tiering.state.Namespaces;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.junit.jupiter.api.Test;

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
