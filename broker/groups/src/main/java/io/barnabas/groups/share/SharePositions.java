package io.barnabas.groups.share;

import io.barnabas.coordinator.share.SharePartitionKey;
import io.barnabas.coordinator.share.ShareStateStore;
import io.barnabas.coordinator.share.StateSummary;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.common.TopicIdPartition;

/** How far a share group has come in its partitions, according to the share coordinator. */
public record SharePositions(Map<TopicIdPartition, StateSummary> summaries) {
  /** Fails unless the share coordinator responds for all partitions. */
  public static CompletableFuture<SharePositions> read(
      ShareStateStore store, String group, List<TopicIdPartition> partitions) {
    Map<TopicIdPartition, CompletableFuture<StateSummary>> asked = new LinkedHashMap<>();
    for (TopicIdPartition id : partitions) {
      asked.computeIfAbsent(
          id, _ -> store.summary(new SharePartitionKey(group, id.topicId(), id.partition())));
    }
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            _ -> {
              Map<TopicIdPartition, StateSummary> summaries = new LinkedHashMap<>();
              asked.forEach((id, summary) -> summaries.put(id, summary.join()));
              return new SharePositions(summaries);
            });
  }

  StateSummary summary(TopicIdPartition id) {
    return summaries.getOrDefault(id, StateSummary.UNINITIALIZED);
  }

  /** The start offset plus the finished records after it. The lag counts from there. */
  OptionalLong position(TopicIdPartition id) {
    StateSummary summary = summary(id);
    return summary.startOffset() < 0 || summary.deliveryCompleteCount() < 0
        ? OptionalLong.empty()
        : OptionalLong.of(summary.startOffset() + summary.deliveryCompleteCount());
  }

  /** Passes on each position that is known. */
  public void forEach(ObjLongConsumer<TopicIdPartition> reader) {
    summaries.keySet().forEach(id -> position(id).ifPresent(offset -> reader.accept(id, offset)));
  }
}
