package io.barnabas.queues.group;

import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.ShareStateStore;
import io.barnabas.queues.state.StateSummary;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/** A share group's progress in its partitions, as summarized by the share coordinator. */
record SharePositions(Map<TopicIdPartition, StateSummary> summaries) {
  /**
   * Reads the state summaries of a share group's partitions from the share coordinators. The future
   * fails if any read fails.
   */
  static CompletableFuture<SharePositions> read(
      ShareStateStore store, String group, List<TopicIdPartition> partitions) {
    Map<TopicIdPartition, CompletableFuture<StateSummary>> asked = new LinkedHashMap<>();
    for (TopicIdPartition id : partitions) {
      asked.computeIfAbsent(
          id, _ -> store.summary(new SharePartitionKey(group, id.topicId(), id.partition())));
    }
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> {
          Map<TopicIdPartition, StateSummary> summaries = new LinkedHashMap<>();
          asked.forEach((id, summary) -> summaries.put(id, summary.join()));
          return new SharePositions(summaries);
        });
  }

  StateSummary summary(TopicIdPartition id) {
    return summaries.getOrDefault(id, StateSummary.UNINITIALIZED);
  }

  OptionalLong position(TopicIdPartition id) {
    return summary(id).position();
  }

  Map<TopicIdPartition, Long> knownPositions() {
    Map<TopicIdPartition, Long> known = new LinkedHashMap<>();
    summaries.keySet().forEach(id -> position(id).ifPresent(offset -> known.put(id, offset)));
    return known;
  }
}
