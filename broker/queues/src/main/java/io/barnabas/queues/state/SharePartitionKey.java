package io.barnabas.queues.state;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** A share partition: one topic partition as one share group consumes it. */
public record SharePartitionKey(String group, Uuid topicId, int partition)
    implements Comparable<SharePartitionKey> {

  /** The key in FindCoordinator. Its hash selects the partition of the state topic. */
  public String coordinatorKey() {
    return group + ":" + topicId + ":" + partition;
  }

  /** The inverse of {@link #coordinatorKey}, or empty if malformed. A group id may have colons. */
  public static Optional<SharePartitionKey> parse(String coordinatorKey) {
    int second = coordinatorKey.lastIndexOf(':');
    int first = coordinatorKey.lastIndexOf(':', second - 1);
    if (first <= 0) {
      return Optional.empty();
    }
    try {
      Uuid topicId = Uuid.fromString(coordinatorKey.substring(first + 1, second));
      int partition = Integer.parseInt(coordinatorKey.substring(second + 1));
      return Optional.of(
          new SharePartitionKey(coordinatorKey.substring(0, first), topicId, partition));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Normalizes a FindCoordinator key of a share partition, so that all spellings hash to the same
   * coordinator. Returns empty if the key is malformed.
   */
  public static Optional<String> canonical(String coordinatorKey) {
    return parse(coordinatorKey).map(SharePartitionKey::coordinatorKey);
  }

  @Override
  public int compareTo(SharePartitionKey other) {
    int order = group.compareTo(other.group);
    if (order == 0) {
      order = topicId.compareTo(other.topicId);
    }
    return order != 0 ? order : Integer.compare(partition, other.partition);
  }
}
