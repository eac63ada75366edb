package io.barnabas.queues.group;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * A share group's partitions of one topic, by number. Immutable.
 *
 * @param firstPartitionCount when the group began to use the topic. Later partitions are read from
 *     offset 0
 * @param initialized the partitions that may be assigned
 * @param pending the partitions that wait for the share coordinator. None of them is initialized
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

  /** Whether a start offset is decided that the share coordinator may not know yet. */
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

  ShareTopic deleting(int stateEpoch) {
    ShareTopic topic = this;
    for (int number : numbers()) {
      topic = topic.withPending(number, new ShareTask.Delete(stateEpoch));
    }
    return topic;
  }
}
