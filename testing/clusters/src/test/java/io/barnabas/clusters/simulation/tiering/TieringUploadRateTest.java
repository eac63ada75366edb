package io.barnabas.clusters.simulation.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The partitions of a node share its rate of uploads. */
@Tag("slow")
class TieringUploadRateTest {
  @Test
  void partitionsWithABacklogDoNotAllUploadAtOnce() {
    TieringCluster.script(
        1,
        Map.of("remote.log.manager.copy.max.bytes.per.second", "1"),
        cluster -> {
          cluster.client().create("many", 4, List.of(1), Map.of());
          for (int i = 0; i < 4; i++) {
            var partition = new TopicPartition("many", i);
            cluster.await("a write", () -> cluster.producer().write(partition));
          }
          cluster
              .client()
              .configure(
                  new ConfigResource(ConfigResource.Type.TOPIC, "many"), TieringCluster.TIERED);
          cluster.sleep(5_000);
          assertThat(cluster.objects()).filteredOn(key -> key.endsWith(".log")).hasSize(1);
        });
  }
}
