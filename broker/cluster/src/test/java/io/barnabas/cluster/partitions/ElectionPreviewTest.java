package io.barnabas.cluster.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.reports.replicas.ElectionPreviewQuery;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.Test;

/** How many offsets each of two replicas would lose, and who may ask for that. */
class ElectionPreviewTest {
  private static List<Long> losses(ReplicaLog first, ReplicaLog second) {
    var partition = new PartitionImage(List.of(1, 2), List.of(1), PartitionImage.NO_LEADER, 9, 9);
    return new ElectionPreview(ClusterImage.empty("id"), partition, Map.of(1, first, 2, second))
        .replicas().stream().map(replica -> replica.lostOffsets().orElseThrow()).toList();
  }

  @Test
  void anEndThatOnlyACheckpointNamesCountsForAllReplicas() {
    var corrupt = new ReplicaLog(LogCondition.CORRUPT, new EpochEnd(5, 50), 0, 0, 60, 3);
    assertThat(losses(corrupt, ReplicaLog.intact(new EpochEnd(4, 8), 8))).containsExactly(13L, 52L);
  }

  @Test
  void aLongerLogOfAnOlderEpochDoesNotSeemToHaveAllRecords() {
    var newest = ReplicaLog.intact(new EpochEnd(5, 10), 10);
    assertThat(losses(newest, ReplicaLog.intact(new EpochEnd(4, 20), 6))).containsExactly(0L, 4L);
  }

  @Test
  void aPreviewNeedsDescribeOnEachTopicBeforeItTellsWhetherThatExists() {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    world.run(() ->
        DataNode.with(
            world,
            node -> {
              node.topic("open", 1, Map.of());
              node.topic("secret", 1, Map.of());
              var reports = new ElectionReports(1, node::image, node.replicas, Optional.empty());
              var call =
                  new FakeCall(
                      2,
                      "",
                      (operation, _, name) ->
                          operation == AclOperation.DESCRIBE && name.equals("open"));

              assertThat(reports.preview(query("open", 0), call).join().partitions())
                  .singleElement()
                  .matches(it -> !it.isWaiting());
              assertThatThrownBy(() -> reports.preview(query("open", 1), call).join())
                  .isInstanceOf(UnknownTopicOrPartitionException.class);
              for (String hidden : List.of("secret", "none")) {
                assertThatThrownBy(() -> reports.preview(query(hidden, 0), call).join())
                    .isInstanceOf(TopicAuthorizationException.class);
              }
            }));
  }

  private static ElectionPreviewQuery query(String topic, int partition) {
    return new ElectionPreviewQuery(List.of(new TopicPartition(topic, partition)));
  }
}
