package io.barnabas.balancer.moves;

import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicIdPartition;

/**
 * One broker's progress in copying the replicas that the balancer's moves add to it.
 *
 * @param plannedBytes the total size of its running and queued copies
 * @param copiedBytes the bytes that its running copies have copied, at most the planned size
 * @param bytesPerSecond the mean rate of its running copies so far; 0 if that is not known yet
 */
public record CopyProgress(long plannedBytes, long copiedBytes, long bytesPerSecond) {
  /**
   * The age below which a copy's rate is not estimated, because its first fetch is not throttled.
   */
  private static final long MIN_AGE_MS = 1_000;

  /**
   * Computes a broker's progress from the moves in the metadata and the current sizes of its
   * replicas.
   *
   * @param sizes the size in bytes of the broker's replica of a partition; 0 if it has none
   */
  public static CopyProgress of(
      ClusterImage image, int broker, ToLongFunction<TopicIdPartition> sizes, long nowMs) {
    long planned = 0;
    for (ManagedMove move : image.balancer().queued().values()) {
      planned += bytesToCopyTo(move, broker);
    }
    long copied = 0;
    long rate = 0;
    long limit = 0;
    for (Map.Entry<PartitionId, ManagedMove> running : image.balancer().running().entrySet()) {
      ManagedMove move = running.getValue();
      long share = bytesToCopyTo(move, broker);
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
    return ageMs < MIN_AGE_MS ? 0 : (long) (copiedBytes * 1e3 / ageMs);
  }

  private static long bytesToCopyTo(ManagedMove move, int broker) {
    return move.to().contains(broker) && !move.from().contains(broker)
        ? move.bytes() / move.added().size()
        : 0;
  }

  public long remainingBytes() {
    return plannedBytes - copiedBytes;
  }
}
