package io.barnabas.balancer.moves;

import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicIdPartition;

/**
 * How far one broker is with the copies that the balancer's moves give it.
 *
 * @param plannedBytes of its running and queued copies
 * @param copiedBytes of its running copies; no more than was planned
 * @param bytesPerSecond the mean rate of its running copies so far; 0 if that is not known yet
 */
public record CopyProgress(long plannedBytes, long copiedBytes, long bytesPerSecond) {
  /** A copy's first fetch is not throttled, so a younger copy says little about the rate. */
  private static final long LEAST_AGE_MS = 1_000;

  /**
   * Measures a broker.
   *
   * @param sizes the bytes of its replica of a partition; 0 if it has none
   */
  public static CopyProgress of(
      ClusterImage image, int broker, ToLongFunction<TopicIdPartition> sizes, long nowMs) {
    long planned = 0;
    for (ManagedMove move : image.balancer().queued().values()) {
      planned += share(move, broker);
    }
    long copied = 0;
    long rate = 0;
    long limit = 0;
    for (Map.Entry<PartitionId, ManagedMove> running : image.balancer().running().entrySet()) {
      ManagedMove move = running.getValue();
      long share = share(move, broker);
      if (share > 0) {
        PartitionId id = running.getKey();
        String topic = image.topicById(id.topicId()).orElseThrow().name();
        long size = sizes.applyAsLong(new TopicIdPartition(id.topicId(), id.partition(), topic));
        long throttle = move.pace().bytesPerSecond();
        planned += share;
        copied += Math.min(size, share);
        rate += rate(size, nowMs - move.startedMs());
        limit = Math.max(limit, throttle == 0 ? Long.MAX_VALUE : throttle);
      }
    }
    return new CopyProgress(planned, copied, Math.min(rate, limit));
  }

  /** The bytes per second of a copy; 0 while it is too young to tell. */
  public static long rate(long copiedBytes, long ageMs) {
    return ageMs < LEAST_AGE_MS ? 0 : (long) (copiedBytes * 1e3 / ageMs);
  }

  private static long share(ManagedMove move, int broker) {
    return move.to().contains(broker) && !move.from().contains(broker)
        ? move.bytes() / move.added().size()
        : 0;
  }

  public long leftBytes() {
    return plannedBytes - copiedBytes;
  }
}
