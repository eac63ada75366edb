package io.barnabas.admin.groups;

import io.barnabas.admin.client.NodeClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Counts the transaction markers at the end of partitions. They take offsets, although no consumer
 * gets them.
 */
final class TrailingMarkers {
  /** The newest Fetch version that identifies topics by name rather than by ID. */
  private static final short FETCH_VERSION = 12;

  /**
   * The fetch size for each partition, enough for one transaction marker. A leader sends at most
   * one larger batch in each response.
   */
  private static final int MARKER_BYTES = 128;

  /**
   * The maximum number of markers counted per partition, which bounds the requests to a leader.
   * Earlier markers count as records.
   */
  private static final int MAX_MARKERS = 100;

  private static final int LIMIT_MS = 3_000;

  private TrailingMarkers() {}

  /**
   * The offsets of a partition that are searched for markers, from {@code from} to the exclusive
   * {@code end}, and its leader.
   */
  record Range(Node leader, long from, long end) {}

  /**
   * Returns the number of consecutive transaction markers at the end of each range. Partitions
   * without any, or whose leader does not respond, are left out.
   */
  static Map<TopicPartition, Long> count(NodeClient client, Map<TopicPartition, Range> ranges) {
    Map<TopicPartition, Long> counts = new HashMap<>();
    for (Node leader : ranges.values().stream().map(Range::leader).collect(Collectors.toSet())) {
      Map<TopicPartition, Range> open = new HashMap<>(ranges);
      open.values().removeIf(range -> !range.leader().equals(leader));
      for (int markers = 0; markers < MAX_MARKERS && !open.isEmpty(); markers++) {
        open.keySet().retainAll(endingInMarker(client, leader, open));
        open.replaceAll((_, range) -> new Range(leader, range.from(), range.end() - 1));
        open.keySet().forEach(id -> counts.merge(id, 1L, Long::sum));
        open.values().removeIf(range -> range.end() <= range.from());
      }
    }
    return counts;
  }

  private static Set<TopicPartition> endingInMarker(
      NodeClient client, Node leader, Map<TopicPartition, Range> ranges) {
    Map<TopicPartition, FetchRequest.PartitionData> last = new LinkedHashMap<>();
    ranges.forEach((id, range) ->
        last.put(
            id,
            new FetchRequest.PartitionData(
                Uuid.ZERO_UUID, range.end() - 1, -1, MARKER_BYTES, Optional.empty())));
    try {
      FetchResponse response =
          (FetchResponse)
              client.ask(
                  leader, FetchRequest.Builder.forConsumer(FETCH_VERSION, 0, 0, last), LIMIT_MS);
      Map<TopicPartition, PartitionData> fetched = response.responseData(Map.of(), FETCH_VERSION);
      return ranges.entrySet().stream()
          .filter(each -> isMarker(fetched.get(each.getKey()), each.getValue().end() - 1))
          .map(Map.Entry::getKey)
          .collect(Collectors.toSet());
    } catch (IOException e) {
      // The lag of these partitions stays the difference of their offsets.
      return Set.of();
    }
  }

  private static boolean isMarker(@Nullable PartitionData partition, long offset) {
    if (partition == null) {
      return false;
    }
    Iterator<? extends RecordBatch> batches =
        FetchResponse.recordsOrFail(partition).batches().iterator();
    if (!batches.hasNext()) {
      return false;
    }
    RecordBatch batch = batches.next();
    return batch.isControlBatch() && batch.baseOffset() == offset;
  }
}
