package io.barnabas.admin.mirror;

import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.records.ReadSample;
import io.barnabas.admin.topics.LedPartitions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * The size and the duration of a copy. It is extrapolated from samples, because these need only
 * Read, and also cover the source's tiered records.
 *
 * @param records the offsets between the logs' starts and ends
 * @param bytes of one replica of each partition
 * @param bytesPerSecond what one connection from this machine has read, or the rate limit if that
 *     is lower; 0 without a sample
 */
public record CopyEstimate(
    long records, long bytes, long bytesPerSecond, OptionalLong estimatedMs) {
  private static final int SAMPLED_TOPICS = 25;

  private record Range(TopicPartition id, long from, long offsets) {}

  static CopyEstimate of(
      Admin source, NodeClient fetcher, List<TopicDescription> topics, long maxBytesPerSecond) {
    LedPartitions.Bounds bounds =
        LedPartitions.of(source, topics).bounds(IsolationLevel.READ_UNCOMMITTED);
    List<Range> ranges = new ArrayList<>();
    bounds
        .starts()
        .forEach((id, from) ->
            ranges.add(new Range(id, from, bounds.ends().getOrDefault(id, from) - from)));
    ranges.removeIf(range -> range.offsets() <= 0);
    ranges.sort(Comparator.comparingLong(Range::offsets).reversed());
    Map<String, ReadSample> samples = new HashMap<>();
    for (Range each : ranges) {
      if (samples.size() < SAMPLED_TOPICS && !samples.containsKey(each.id().topic())) {
        long to = each.from() + each.offsets();
        samples.put(
            each.id().topic(), ReadSample.take(source, fetcher, each.id(), each.from(), to));
      }
    }
    samples.values().removeIf(ReadSample.NONE::equals);
    ReadSample all = samples.values().stream().reduce(ReadSample.NONE, ReadSample::plus);
    long bytes =
        ranges.stream()
            .mapToLong(
                it -> samples.getOrDefault(it.id().topic(), all).estimateBytesOf(it.offsets()))
            .sum();
    long measured = Math.round(all.bytesPerSecond());
    long rate = maxBytesPerSecond > 0 ? Math.min(measured, maxBytesPerSecond) : measured;
    return new CopyEstimate(
        ranges.stream().mapToLong(Range::offsets).sum(),
        bytes,
        rate,
        rate == 0 ? OptionalLong.empty() : OptionalLong.of(Math.round(1e3 * bytes / rate)));
  }
}
