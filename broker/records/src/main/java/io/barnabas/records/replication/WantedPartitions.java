package io.barnabas.records.replication;

import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that this node fetches from one leader. They outlast connections and sessions. For
 * one fetch at a time.
 */
final class WantedPartitions {
  private record Key(Uuid topicId, int partition) {
    static Key of(TopicIdPartition id) {
      return new Key(id.topicId(), id.partition());
    }
  }

  private final Map<Key, FetchPosition> all = new LinkedHashMap<>();

  void applyUpdate(FetchSessionUpdate order) {
    order.removed().forEach(id -> all.remove(Key.of(id)));
    order.changed().forEach(wanted -> all.put(Key.of(wanted.id()), wanted));
  }

  Collection<FetchPosition> all() {
    return all.values();
  }

  /**
   * Returns the fetch position of a partition, or null if this node does not fetch it from this
   * leader.
   */
  @Nullable FetchPosition get(Uuid topicId, int partition) {
    return all.get(new Key(topicId, partition));
  }
}
