package io.barnabas.admin.queues;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.Outcomes;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * What the share coordinators have stored of a share group.
 *
 * @param partitions those whose share coordinator has responded
 * @param starts the start offsets that are chosen
 * @param lags the unfinished offsets, where they are known
 */
public record ShareOffsets(
    Set<TopicPartition> partitions,
    Map<TopicPartition, Long> starts,
    Map<TopicPartition, Long> lags) {
  public static final ShareOffsets NONE = new ShareOffsets(Set.of(), Map.of(), Map.of());

  /**
   * Starts to read the stored offsets of all partitions of these share groups, without waiting. A
   * missing group has no offsets.
   */
  public static Outcomes<ShareOffsets> readAsync(Admin admin, Collection<String> groups) {
    return readAsync(admin, groups, new ListShareGroupOffsetsSpec());
  }

  private static Outcomes<ShareOffsets> readAsync(
      Admin admin, Collection<String> groups, ListShareGroupOffsetsSpec spec) {
    Map<String, ListShareGroupOffsetsSpec> specs = new HashMap<>();
    groups.forEach(group -> specs.put(group, spec));
    ListShareGroupOffsetsResult responses = admin.listShareGroupOffsets(specs);
    return group -> {
      try {
        return of(Blocking.await(responses.partitionsToOffsetInfo(group)));
      } catch (GroupIdNotFoundException e) {
        return NONE;
      }
    };
  }

  public static ShareOffsets read(Admin admin, String group) {
    return readAsync(admin, List.of(group)).await(group);
  }

  static ShareOffsets read(Admin admin, String group, Set<TopicPartition> wanted) {
    return readAsync(admin, List.of(group), new ListShareGroupOffsetsSpec().topicPartitions(wanted))
        .await(group);
  }

  private static ShareOffsets of(Map<TopicPartition, SharePartitionOffsetInfo> response) {
    Map<TopicPartition, Long> starts = new HashMap<>();
    Map<TopicPartition, Long> lags = new HashMap<>();
    response.forEach((id, info) -> {
      if (info != null) {
        starts.put(id, info.startOffset());
        info.lag().ifPresent(lag -> lags.put(id, lag));
      }
    });
    return new ShareOffsets(response.keySet(), starts, lags);
  }

  /**
   * The unfinished records of a partition.
   *
   * @param fromStart the records that the log still has from the start offset on
   */
  public long unfinished(TopicPartition id, long fromStart) {
    return Math.min(fromStart, lags.getOrDefault(id, fromStart));
  }
}
