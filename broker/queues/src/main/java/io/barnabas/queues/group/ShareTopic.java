package io.barnabas.queues.group;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * A share group's partitions in one topic, by partition number. Immutable.
 *
 * @param firstPartitionCount the topic's partition count when the group began to use it; partitions
 *     added later are consumed from offset 0
 * @param initialized the partitions whose state exists, which may be assigned
 * @param pending the partitions with a change that the share coordinator has yet to apply; none of
 *     them counts as initialized
 */
record ShareTopic(
    Uuid id,
    String name,
    int firstPartitionCount,
    PSortedSet<Integer> initialized,
    PSortedMap<Integer, ShareTask.Change> pending) {
  static ShareTopic empty(Uuid id, String name, int partitionCount) {
    return new ShareTopic(id, name, partitionCount, TreePSet.empty(), TreePMap.empty());
  }

  /**
   * Returns whether a partition has an explicit new start offset that the share coordinator may not
   * have stored yet.
   */
  boolean hasPendingOffsets() {
    return pending.values().stream()
        .anyMatch(change -> change instanceof ShareTask.Initialize it && it.startOffset() >= 0);
  }

  int size() {
    return initialized.size() + pending.size();
  }

  boolean has(int number) {
    return initialized.contains(number) || pending.containsKey(number);
  }

  List<Integer> numbers() {
    return Stream.concat(initialized.stream(), pending.keySet().stream()).sorted().toList();
  }

  ShareTopic withFirstPartitionCount(int count) {
    return new ShareTopic(id, name, count, initialized, pending);
  }

  ShareTopic withPending(int number, ShareTask.Change change) {
    return new ShareTopic(
        id, name, firstPartitionCount, initialized.minus(number), pending.plus(number, change));
  }

  ShareTopic withInitialized(int number) {
    return new ShareTopic(
        id, name, firstPartitionCount, initialized.plus(number), pending.minus(number));
  }

  ShareTopic withoutPending(int number) {
    return new ShareTopic(id, name, firstPartitionCount, initialized, pending.minus(number));
  }

  ShareTopic withAllPendingDeletion(int stateEpoch) {
    ShareTopic topic = this;
    for (int number : numbers()) {
      topic = topic.withPending(number, new ShareTask.Delete(stateEpoch));
    }
    return topic;
  }
}
