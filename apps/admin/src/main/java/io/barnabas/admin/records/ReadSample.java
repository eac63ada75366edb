package io.barnabas.admin.records;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.topics.Topics;
import io.barnabas.admin.units.Times;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The result of a few sample fetches from a partition, for estimating its size and the read rate.
 *
 * @param bytes the size of the fetched batches as they are stored
 * @param bytesPerSecond the rate of the fastest fetch, because the first ones also connect and load
 *     classes
 */
public record ReadSample(long offsets, long bytes, double bytesPerSecond) {
  public static final ReadSample NONE = new ReadSample(0, 0, 0);

  private static final int FETCHES = 4;

  /**
   * Samples a non-empty range of offsets with a few evenly spaced fetches. A short fetch has ended
   * before a large batch, so the next fetch begins at that batch.
   */
  public static ReadSample take(
      Admin admin, NodeClient client, TopicPartition id, long from, long to) {
    TopicFetcher fetcher =
        new TopicFetcher(
            admin, client, Topics.describe(admin, id.topic()), IsolationLevel.READ_UNCOMMITTED);
    ReadSample sum = NONE;
    long offset = from;
    for (int i = 1; i <= FETCHES && offset < to; i++) {
      long beganNanos = Times.nanos();
      if (!(fetcher.fetch(id, offset, PartitionScan.MAX_FETCH_BYTES)
          instanceof TopicFetcher.Batches fetched)) {
        break;
      }
      double seconds = Math.max(1, Times.nanos() - beganNanos) / 1e9;
      MemoryRecords records = MemoryRecords.readableRecords(fetched.bytes());
      long end = records.lastBatch().orElseThrow().nextOffset();
      long offsets = end - Math.min(offset, records.firstBatch().baseOffset());
      sum = sum.plus(new ReadSample(offsets, records.validBytes(), records.validBytes() / seconds));
      boolean isShort = records.validBytes() < PartitionScan.MAX_FETCH_BYTES / 2;
      offset = isShort ? end : Math.max(end, from + (to - from) / FETCHES * i);
    }
    return sum;
  }

  public ReadSample plus(ReadSample other) {
    return new ReadSample(
        offsets + other.offsets,
        bytes + other.bytes,
        Math.max(bytesPerSecond, other.bytesPerSecond));
  }

  /** Estimates the size in bytes of this many offsets from the sample's average. */
  public long estimateBytesOf(long count) {
    return Math.round((double) count * bytes / Math.max(1, offsets));
  }
}
