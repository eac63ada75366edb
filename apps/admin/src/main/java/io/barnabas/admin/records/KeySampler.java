package io.barnabas.admin.records;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.topics.LedPartitions;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Reads a few records of a topic, and counts how many each partitioner would have put where they
 * are. It reads both ends of a partition, because the oldest records show that partitions were
 * added, and the newest that the producers have changed. Not thread-safe.
 */
final class KeySampler {
  /** The largest response, and the largest decompressed block, that a sample reads. */
  static final int MAX_BYTES = 4 << 20;

  private static final int MAX_PARTITIONS = 8;
  private static final int RECORDS_AT_EACH_END = 50;
  private static final int FETCH_BYTES = 64 << 10;
  private static final long LIMIT_MS = 10_000;

  /**
   * The result of sampling a topic.
   *
   * @param keys the number of sampled records that have a key
   * @param fits how many of them are in the partition that each partitioner chooses
   * @param isComplete whether the sample has every record of the topic
   * @param obstacle a clause that says why some records could not be read
   */
  record Sample(
      int keys, Map<Partitioner, Integer> fits, boolean isComplete, Optional<String> obstacle) {}

  private final int partitions;
  private final RangeReader.Context context;
  private final Map<Partitioner, Integer> fits = new EnumMap<>(Partitioner.class);
  private int keys;
  private int recordsLeft;
  private boolean isComplete = true;
  private Optional<String> obstacle = Optional.empty();

  private KeySampler(Admin admin, NodeClient client, TopicDescription topic) {
    partitions = topic.partitions().size();
    context =
        new RangeReader.Context(
            new TopicFetcher(admin, client, topic, IsolationLevel.READ_UNCOMMITTED),
            RecordFilter.ALL,
            RecordDecoder.NONE,
            new ScanBudget(Long.MAX_VALUE, LIMIT_MS),
            MAX_BYTES);
  }

  /**
   * Samples a topic.
   *
   * @param topic a description with the authorized operations, so that no denied fetch is audited
   */
  static Sample take(Admin admin, NodeClient client, TopicDescription topic) {
    KeySampler sampler = new KeySampler(admin, client, topic);
    LedPartitions led = LedPartitions.of(admin, List.of(topic));
    LedPartitions.Bounds bounds = led.bounds(IsolationLevel.READ_UNCOMMITTED);
    List<TopicPartition> filled =
        bounds.ends().keySet().stream()
            .filter(id -> bounds.starts().getOrDefault(id, 0L) < bounds.ends().getOrDefault(id, 0L))
            .toList();
    if (bounds.ends().size() < sampler.partitions) {
      sampler.skip("a partition has no leader");
    }
    if (!filled.isEmpty() && !topic.authorizedOperations().contains(AclOperation.READ)) {
      sampler.skip("you may not read the topic");
    } else {
      List<TopicPartition> chosen = filled.stream().limit(MAX_PARTITIONS).toList();
      sampler.isComplete &= chosen.size() == filled.size();
      // Older records would have to be downloaded from the object store.
      Map<TopicPartition, Long> localStarts =
          led.only(chosen::contains).offsets(OffsetSpec.earliestLocal());
      for (TopicPartition id : chosen) {
        long start = bounds.starts().getOrDefault(id, 0L);
        long from = Math.max(start, localStarts.getOrDefault(id, start));
        sampler.isComplete &= from == start;
        sampler.readBothEnds(id, from, bounds.ends().getOrDefault(id, from));
      }
    }
    return new Sample(sampler.keys, sampler.fits, sampler.isComplete, sampler.obstacle);
  }

  private void readBothEnds(TopicPartition id, long start, long end) {
    long next = read(id, start, end);
    long tail = Math.max(next, end - RECORDS_AT_EACH_END);
    long reached = read(id, tail, end);
    isComplete &= tail == next && reached == end;
  }

  /** Counts the first records of a range with one fetch, and returns the next unread offset. */
  private long read(TopicPartition id, long from, long to) {
    RangeReader reader = new RangeReader(context, id, from, to);
    if (context.budget().isSpent()) {
      skip("reading it takes too long");
    } else if (!reader.isDone()) {
      recordsLeft = RECORDS_AT_EACH_END;
      reader.read(FETCH_BYTES, this::count).ifPresent(this::skip);
      if (reader.scanned().tooLarge() > 0) {
        skip("its batches are too large");
      }
    }
    return reader.next();
  }

  private boolean count(RangeReader.Match match) {
    ConsumerRecord<byte[], byte[]> record = match.record().kept();
    byte[] key = record.key();
    // librdkafka spreads empty keys at random.
    if (key != null && key.length > 0) {
      keys++;
      for (Partitioner each : Partitioner.values()) {
        if (each.partitionOf(key, partitions) == record.partition()) {
          fits.merge(each, 1, Integer::sum);
        }
      }
    }
    recordsLeft--;
    return recordsLeft > 0;
  }

  private void skip(String reason) {
    isComplete = false;
    obstacle = Optional.of(reason);
  }
}
