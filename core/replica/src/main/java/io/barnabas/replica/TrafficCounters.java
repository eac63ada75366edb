package io.barnabas.replica;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.Counters;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;

/**
 * Counts what clients write to and read from the partitions on this node, by topic and for all
 * topics together. Also counts the bytes that followers get. Thread-safe.
 */
public final class TrafficCounters {
  public enum Kind {
    /** The records of clients that were appended. */
    RECORDS_IN,
    /** The bytes of their batches. */
    BYTES_IN,
    /** The bytes of batches that were refused as too large or corrupt. */
    BYTES_REJECTED,
    /** The bytes of batches that were sent to consumers. */
    BYTES_OUT,
    /** The partitions in requests to write. */
    WRITES,
    /** The partitions that were read for consumers and followers. */
    READS,
    /** The writes that were refused although the client had the right node and topic. */
    FAILED_WRITES,
    /** The reads that failed because of the disk or corrupt data. */
    FAILED_READS;

    /** The place of this kind in an array of a topic's numbers. */
    @SuppressWarnings("EnumOrdinal") // No such array is stored or sent.
    public int index() {
      return ordinal();
    }

    private String counter() {
      return "topic-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The counter of the bytes that this node has fetched from leaders. */
  public static final String REPLICATION_IN = "replication-bytes-in";

  /** The counter of the bytes that this node has sent to followers. */
  public static final String REPLICATION_OUT = "replication-bytes-out";

  private static final int KINDS = Kind.values().length;

  // The arrays have the order of the kinds.
  private final LongAdder[] all = new LongAdder[KINDS];
  private final Map<String, LongAdder[]> byTopic = new ConcurrentHashMap<>();
  private final LongAdder toFollowers;

  /** The counters for all topics are among those of the world. */
  public TrafficCounters(Counters counters) {
    toFollowers = counters.count(REPLICATION_OUT);
    for (Kind kind : Kind.values()) {
      all[kind.index()] = counters.count(kind.counter());
    }
  }

  private static LongAdder[] zeros() {
    LongAdder[] zeros = new LongAdder[KINDS];
    for (int i = 0; i < KINDS; i++) {
      zeros[i] = new LongAdder();
    }
    return zeros;
  }

  /** Adds to the number of a topic, and to that of all topics. */
  public void add(String topic, Kind kind, long amount) {
    byTopic.computeIfAbsent(topic, _ -> zeros())[kind.index()].add(amount);
    all[kind.index()].add(amount);
  }

  public void sentToFollower(int bytes) {
    toFollowers.add(bytes);
  }

  /** The number for all topics since the node's start, including deleted topics. */
  public long total(Kind kind) {
    return all[kind.index()].sum();
  }

  /** The number for one topic; 0 if it has had no traffic here. */
  public long ofTopic(String topic, Kind kind) {
    LongAdder[] counters = byTopic.get(topic);
    return counters == null ? 0 : counters[kind.index()].sum();
  }

  /**
   * Reads the topics that have had traffic here. Some may be deleted.
   *
   * @param reader gets a topic and a new array of its numbers, by {@link Kind#index}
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

  /** Forgets deleted topics, once there are more counters than topics. */
  public void accept(ClusterImage image) {
    if (byTopic.size() > image.topicIds().size()) {
      byTopic.keySet().retainAll(image.topicIds().keySet());
    }
  }
}
