package io.barnabas.clusters.simulation.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulatedBucket.Faults;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TieringBalancerTest {
  private static List<ManagedMove> moves(TieringCluster cluster) {
    ClusterImage image = cluster.nodes().newest();
    return image.balancer().running().entrySet().stream()
        .filter(each -> each.getKey().topicId().equals(image.topicIds().get(TieringCluster.TOPIC)))
        .map(Map.Entry::getValue)
        .toList();
  }

  @Test
  void aMoveCountsNoUploadedBytes() {
    TieringCluster.script(
        4,
        Map.of(
            "balancer.mode",
            "on",
            "balancer.check.interval.ms",
            "200",
            "balancer.heal.after.ms",
            "1000"),
        cluster -> {
          cluster.create(List.of(1, 2), Map.of("local.retention.bytes", "-1"));
          cluster.write(3);
          assertThat(cluster.awaitUploaded().localStartOffset()).isZero();
          // Makes the move last long enough to be seen.
          cluster.bucket().setFaults(new Faults(DelayRange.ofMicros(900_000, 900_001), 0, 0, 0));
          cluster.nodes().kill(2, CrashMode.KEEP_ALL);
          cluster.await("the lost replica is being replaced", () -> !moves(cluster).isEmpty());
          assertThat(moves(cluster)).extracting(ManagedMove::bytes).containsExactly(0L);
        });
  }
}
