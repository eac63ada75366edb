package io.barnabas.replica.throttle;

import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.world.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The throttles of the balancer's running moves. They are derived from the metadata image alone, so
 * no setting is changed and none can be left behind. The copies that one broker sends or receives
 * share the rate. Thread-safe, as long as only one thread calls {@code update}.
 */
public final class MoveThrottles {
  private record Key(PartitionId partition, int follower) {}

  private record Copy(int leader, long bytesPerSecond) {}

  private final Clock clock;
  private volatile Map<Key, MoveThrottle> throttles = Map.of();

  MoveThrottles(Clock clock) {
    this.clock = clock;
  }

  void update(ClusterImage image) {
    Map<Key, Copy> copies = copies(image);
    Map<Integer, Integer> sent = new HashMap<>();
    Map<Integer, Integer> received = new HashMap<>();
    copies.forEach((key, copy) -> {
      sent.merge(copy.leader(), 1, Integer::sum);
      received.merge(key.follower(), 1, Integer::sum);
    });
    Map<Key, MoveThrottle> next = new HashMap<>();
    copies.forEach((key, copy) -> {
      int shares =
          Math.max(sent.getOrDefault(copy.leader(), 1), received.getOrDefault(key.follower(), 1));
      MoveThrottle known = throttles.get(key);
      MoveThrottle throttle = known == null ? new MoveThrottle(clock) : known;
      throttle.setRate(Math.max(1, copy.bytesPerSecond() / shares));
      next.put(key, throttle);
    });
    throttles = next;
  }

  private static Map<Key, Copy> copies(ClusterImage image) {
    Map<Key, Copy> copies = new HashMap<>();
    for (var running : image.balancer().running().entrySet()) {
      PartitionId id = running.getKey();
      long rate = running.getValue().pace().bytesPerSecond();
      PartitionImage partition = image.partition(id.topicId(), id.partition()).orElseThrow();
      for (int follower : partition.addingReplicas()) {
        if (rate > 0 && !partition.isr().contains(follower)) {
          copies.put(new Key(id, follower), new Copy(partition.leader(), rate));
        }
      }
    }
    return copies;
  }

  /**
   * Returns the throttle for a follower that a balancer's move is adding to the partition, or empty
   * for any other follower.
   */
  public Optional<MoveThrottle> of(TopicIdPartition id, int follower) {
    Map<Key, MoveThrottle> now = throttles;
    return now.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(
            now.get(new Key(new PartitionId(id.topicId(), id.partition()), follower)));
  }
}
