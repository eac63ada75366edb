package io.barnabas.net.clients;

import io.barnabas.reports.clients.PartitionFetch;
import io.barnabas.reports.clients.TopicTraffic;
import io.barnabas.world.heap.HeapShare;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The topics that one client produces to, or those that it fetches from, with their traffic. When
 * the size limit is reached, topics unused for a minute are evicted for new ones. Not thread-safe.
 */
final class UsedTopics {
  private static final int TOPIC_BYTES = 220;
  private static final int PARTITION_BYTES = 2 * Long.BYTES + 1;
  private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final byte NEVER_FETCHED = 0;
  private static final byte BEFORE_END = 1;
  private static final byte AT_END = 2;

  private final long maxBytes;
  private Map<String, Topic> topics = new HashMap<>();
  private long bytes;
  private boolean isIncomplete;
  private long prunedNanos;

  /** One client's recent use of one topic. The arrays are indexed by partition. */
  private static final class Topic {
    private final RecentSums traffic;
    private long lastNanos;
    private byte[] states = new byte[0];
    private long[] offsets = new long[0];
    private long[] fetchedNanos = new long[0];

    Topic(long nowNanos) {
      traffic = new RecentSums(1, nowNanos);
    }

    List<PartitionFetch> partitions(ClockReading now) {
      List<PartitionFetch> all = new ArrayList<>();
      for (int i = 0; i < states.length; i++) {
        if (states[i] != NEVER_FETCHED) {
          all.add(
              new PartitionFetch(
                  i, offsets[i], now.wallMsOf(fetchedNanos[i]), states[i] == AT_END));
        }
      }
      return all;
    }
  }

  UsedTopics(long maxBytes, long nowNanos) {
    this.maxBytes = maxBytes;
    prunedNanos = nowNanos;
  }

  void recordProduce(String name, int batchBytes, long nowNanos) {
    var _ = recordTraffic(name, batchBytes, nowNanos);
  }

  void recordFetch(
      String name, int partition, long offset, int batchBytes, boolean isAtEnd, long nowNanos) {
    Topic topic = recordTraffic(name, batchBytes, nowNanos);
    if (topic != null
        && (partition < topic.states.length
            || tryGrowPartitionArrays(topic, partition, nowNanos))) {
      topic.states[partition] = isAtEnd ? AT_END : BEFORE_END;
      topic.offsets[partition] = offset;
      topic.fetchedNanos[partition] = nowNanos;
    }
  }

  private @Nullable Topic recordTraffic(String name, int batchBytes, long nowNanos) {
    Topic topic = topics.get(name);
    if (topic == null) {
      if (!tryReserveBytes(bytesOf(name, 0), nowNanos)) {
        return null;
      }
      topic = new Topic(nowNanos);
      topics.put(name, topic);
    }
    topic.lastNanos = nowNanos;
    topic.traffic.add(nowNanos, 0, batchBytes);
    return topic;
  }

  private boolean tryGrowPartitionArrays(Topic topic, int partition, long nowNanos) {
    int length = partition + 1 + partition / 8;
    if (!tryReserveBytes((long) PARTITION_BYTES * (length - topic.states.length), nowNanos)) {
      return false;
    }
    topic.states = Arrays.copyOf(topic.states, length);
    topic.offsets = Arrays.copyOf(topic.offsets, length);
    topic.fetchedNanos = Arrays.copyOf(topic.fetchedNanos, length);
    return true;
  }

  private boolean tryReserveBytes(long moreBytes, long nowNanos) {
    if (bytes + moreBytes > maxBytes && nowNanos - prunedNanos >= UNUSED_NANOS) {
      prunedNanos = nowNanos;
      topics.values().removeIf(topic -> nowNanos - topic.lastNanos >= UNUSED_NANOS);
      bytes = 0;
      topics.forEach((name, topic) -> bytes += bytesOf(name, topic.states.length));
    }
    isIncomplete |= bytes + moreBytes > maxBytes;
    if (bytes + moreBytes > maxBytes) {
      return false;
    }
    bytes += moreBytes;
    return true;
  }

  private static long bytesOf(String name, int partitions) {
    return TOPIC_BYTES + HeapShare.bytesOf(name) + (long) PARTITION_BYTES * partitions;
  }

  /** Returns the estimated heap bytes of the recorded topics. */
  long bytes() {
    return bytes;
  }

  /** Returns whether a topic or partition was ever left out because of the size limit. */
  boolean isIncomplete() {
    return isIncomplete;
  }

  void clear() {
    topics = new HashMap<>();
    bytes = 0;
  }

  /** Returns the client's traffic for each topic, sorted by topic name. */
  List<TopicTraffic> report(ClockReading now, boolean withPartitions) {
    List<TopicTraffic> all = new ArrayList<>();
    topics.forEach((name, topic) ->
        all.add(
            new TopicTraffic(
                name,
                topic.traffic.perSecond(now.nanos(), 0),
                now.wallMsOf(topic.lastNanos),
                withPartitions ? topic.partitions(now) : List.of())));
    all.sort(Comparator.comparing(TopicTraffic::topic));
    return all;
  }
}
