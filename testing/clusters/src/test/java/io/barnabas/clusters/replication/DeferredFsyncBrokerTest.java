package io.barnabas.clusters.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Three whole nodes. Shows whether the cluster relies on a crashed one, by that node's own notes.
 */
class DeferredFsyncBrokerTest {
  private static final int NODES = 3;

  @ParameterizedTest
  @CsvSource({"1, 1, true", "2, 1000000, false", "3, 9223372036854775807, false"})
  void aCrashedReplicaIsEligibleOnlyIfItFsyncedAll(
      long seed, String everyMessages, boolean relied) {
    Map<String, String> inFile = Map.of("log.flush.interval.messages", everyMessages);
    SimulatedCluster.run(
        seed,
        NODES,
        inFile,
        cluster -> {
          Uuid topic =
              cluster.createTopic(
                  Requests.topic("t", 1, NODES, Map.of("min.insync.replicas", "3")));
          int victim = cluster.other();
          long epoch = broker(cluster, victim).epoch();
          cluster.kill(victim);
          cluster.await("it is fenced", 1_000, () -> cluster.isFenced(victim));
          assertThat(state(cluster, topic).elr()).contains(victim);
          var _ = cluster.begin(victim);
          cluster.await("it is back", 5_000, () -> broker(cluster, victim).epoch() > epoch);
          assertThat(broker(cluster, victim).fenced()).isTrue();
          assertThat(state(cluster, topic).elr().contains(victim)).isEqualTo(relied);
        });
  }

  private static BrokerImage broker(SimulatedCluster cluster, int broker) {
    return cluster.image(cluster.controller()).broker(broker).orElseThrow();
  }

  private static PartitionImage state(SimulatedCluster cluster, Uuid topic) {
    return cluster.image(cluster.controller()).partition(topic, 0).orElseThrow();
  }
}
