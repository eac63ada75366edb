package io.barnabas.replica;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.Counters;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/**
 * Counts the records, bytes and requests that this node serves, for each topic and in total. It
 * also counts the bytes that are sent to followers. Thread-safe.
 */
public final class TrafficCounters {
  public enum Kind {
    /** The number of records that clients have appended. */
    RECORDS_IN,
    /** The bytes of the batches that clients have appended. */
    BYTES_IN,
    /** The bytes of batches that were refused as too large or corrupt. */
    BYTES_REJECTED,
    /** The bytes of batches that were sent to consumers. */
    BYTES_OUT,
    /** The number of writes, where a Produce request counts once for each of its partitions. */
    WRITES,
    /**
     * The number of reads for consumers and followers, where a request counts once for each
     * partition.
     */
    READS,
    /**
     * The number of writes that were refused for another reason than a wrong leader or an unknown
     * topic.
     */
    FAILED_WRITES,
    /** The number of reads that failed because of a disk error or corrupt data. */
    FAILED_READS;

    /** Returns the index of this kind in the arrays that hold a topic's counts. */
    @SuppressWarnings("EnumOrdinal") // The arrays are never stored or sent.
    public int index() {
      return ordinal();
    }

    private String counterName() {
      return "topic-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The name of the counter of the bytes that this node has fetched from leaders. */
  public static final String REPLICATION_IN = "replication-bytes-in";

  /** The name of the counter of the bytes that this node has received from leaders in streams. */
  public static final String STREAMED_IN = "replication-streamed-bytes-in";

  /**
   * The name of the counter of the partitions that have returned from a stream to Fetch on this
   * follower, without a new leader epoch.
   */
  public static final String STREAM_FALLBACKS = "replication-stream-fallbacks";

  /** The name of the counter of the bytes that this node has sent to followers. */
  public static final String REPLICATION_OUT = "replication-bytes-out";

  private static final int KINDS = Kind.values().length;

  // Each array has one counter for each kind, at the kind's index.
  private final LongAdder[] all = new LongAdder[KINDS];
  private final Map<String, LongAdder[]> byTopic = new ConcurrentHashMap<>();
  private final LongAdder toFollowers;

  /** Registers the totals of all topics with the node's named counters. */
  public TrafficCounters(Counters counters) {
    toFollowers = counters.count(REPLICATION_OUT);
    for (Kind kind : Kind.values()) {
      all[kind.index()] = counters.count(kind.counterName());
    }
  }

  private static LongAdder[] zeros() {
    LongAdder[] zeros = new LongAdder[KINDS];
    for (int i = 0; i < KINDS; i++) {
      zeros[i] = new LongAdder();
    }
    return zeros;
  }

  /** Adds an amount to a topic's counter and to the total of all topics. */
  public void add(String topic, Kind kind, long amount) {
    byTopic.computeIfAbsent(topic, _ -> zeros())[kind.index()].add(amount);
    all[kind.index()].add(amount);
  }

  public void addBytesSentToFollower(int bytes) {
    toFollowers.add(bytes);
  }

  /**
   * Returns the total of all topics since the node was started, including topics that were deleted.
   */
  public long total(Kind kind) {
    return all[kind.index()].sum();
  }

  /** The number for one topic; 0 if it has had no traffic here. */
  public long ofTopic(String topic, Kind kind) {
    LongAdder[] counters = byTopic.get(topic);
    return counters == null ? 0 : counters[kind.index()].sum();
  }

  /**
   * Passes the counts of each topic that has had traffic on this node to the reader. Some of those
   * topics may have been deleted since.
   *
   * @param reader gets the topic's name and a new array of its counts, indexed by {@link
   *     Kind#index}
   */
  public void forEachTopic(BiConsumer<String, long[]> reader) {
    for (Map.Entry<String, LongAdder[]> each : byTopic.entrySet()) {
      reader.accept(each.getKey(), sums(each.getValue()));
    }
  }

  private static long[] sums(LongAdder[] counters) {
    long[] sums = new long[KINDS];
    for (int i = 0; i < KINDS; i++) {
      sums[i] = counters[i].sum();
    }
    return sums;
  }

  /**
   * Removes the counters of deleted topics. It does so only when more topics have counters than the
   * image has topics, which keeps the usual call cheap.
   */
  public void removeDeletedTopics(ClusterImage image) {
    if (byTopic.size() > image.topicIds().size()) {
      byTopic.keySet().retainAll(image.topicIds().keySet());
    }
  }
}
