package io.barnabas.console.metrics;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/** Finds the high watermarks from which the lags of groups and queues are computed. */
final class HighWatermarks {
  private HighWatermarks() {}

  /**
   * Reads the readable replicas on this node, and waits for the leaders of the other partitions. A
   * partition whose leader does not respond is left out.
   */
  static Map<TopicIdPartition, Long> of(
      Collection<TopicIdPartition> partitions, Replicas replicas, ClusterImage image) {
    Map<TopicIdPartition, Long> ends = new HashMap<>();
    Map<Integer, List<TopicIdPartition>> byLeader = new HashMap<>();
    for (TopicIdPartition id : partitions) {
      Optional<Replica> here = replicas.get(id).filter(Replica::isReadable);
      if (here.isPresent()) {
        ends.put(id, here.get().highWatermark());
      } else {
        image
            .partition(id.topicId(), id.partition())
            .map(PartitionImage::leader)
            .filter(leader -> leader != PartitionImage.NO_LEADER)
            .ifPresent(leader -> byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(id));
      }
    }
    List<CompletableFuture<Map<TopicIdPartition, Long>>> responses = new ArrayList<>();
    byLeader.forEach((leader, ids) ->
        responses.add(replicas.highWatermarks(leader, ids).exceptionally(_ -> Map.of())));
    responses.forEach(response -> ends.putAll(response.join()));
    return ends;
  }
}
