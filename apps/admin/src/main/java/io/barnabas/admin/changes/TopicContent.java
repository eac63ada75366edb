package io.barnabas.admin.changes;

import io.barnabas.admin.changes.Effect.Part;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.config.TopicSettingView;
import io.barnabas.admin.topics.LedPartitions;
import io.barnabas.admin.topics.PartitionChoice;
import io.barnabas.admin.units.Amounts;
import io.barnabas.metadata.settings.TieredTopicSettings;
import io.barnabas.reports.tiering.TieringQuery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * The log start and end offsets of a topic's partitions, used to estimate what a change would
 * delete. Partitions whose leader does not respond have no offsets.
 */
record TopicContent(
    String topic,
    Set<TopicPartition> partitions,
    Map<TopicPartition, Long> starts,
    Map<TopicPartition, Long> ends) {
  static TopicContent read(Admin admin, TopicDescription topic) {
    Set<TopicPartition> all = new PartitionChoice(topic.name(), List.of()).of(topic);
    LedPartitions.Bounds bounds =
        LedPartitions.of(admin, List.of(topic)).bounds(IsolationLevel.READ_UNCOMMITTED);
    bounds.starts().keySet().retainAll(bounds.ends().keySet());
    return new TopicContent(topic.name(), all, bounds.starts(), bounds.ends());
  }

  /**
   * Returns the number of partitions whose offsets could not be read, and which the counts
   * therefore leave out.
   */
  int unknownPartitions() {
    return partitions.size() - starts.size();
  }

  /** Returns the consequence that some partitions are not counted, if there are any. */
  static Optional<Part> uncounted(int partitions) {
    String sentence =
        "The counts leave out %s without a leader."
            .formatted(Amounts.count(partitions, "partition"));
    return Optional.of(Part.atMost("uncounted", sentence, partitions)).filter(_ -> partitions > 0);
  }

  /** Returns the part of an effect which says that it concerns the topic with this ID. */
  static Part identity(Uuid id) {
    return Part.of(id.toString(), "It is a new topic, or was deleted and created again.");
  }

  /**
   * Returns the number of offsets in the topic. It is an upper bound on the records, because of
   * compaction and transaction markers.
   */
  long offsetCount() {
    return offsetsBefore(Map.of());
  }

  /**
   * Returns the number of offsets, over all partitions, before the first record with a timestamp of
   * {@code timeMs} or later.
   */
  long offsetsOlderThan(Admin admin, long timeMs) {
    return offsetsBefore(
        LedPartitions.find(admin, starts.keySet()).offsets(OffsetSpec.forTimestamp(timeMs)));
  }

  /** Returns the number of offsets whose records are only in the object store. */
  long offsetsOffDisk(Admin admin) {
    return offsetsBefore(
        LedPartitions.find(admin, starts.keySet()).offsets(OffsetSpec.earliestLocal()));
  }

  /**
   * Sums the number of offsets between each partition's log start offset and its limit. A missing
   * or negative limit means the partition's end offset.
   */
  private long offsetsBefore(Map<TopicPartition, Long> limits) {
    long offsets = 0;
    for (Map.Entry<TopicPartition, Long> start : starts.entrySet()) {
      long limit = limits.getOrDefault(start.getKey(), -1L);
      long end = limit < 0 ? ends.getOrDefault(start.getKey(), 0L) : limit;
      offsets += Math.max(0, end - start.getValue());
    }
    return offsets;
  }

  /**
   * The size of each partition, in its largest replica and the object store. Empty without Describe
   * on the cluster, or if the size in the store is not known.
   */
  Optional<Map<TopicPartition, Long>> bytes(Admin admin, Reports reports) {
    Optional<Map<TopicPartition, Long>> onDisk = bytesOnDisk(admin);
    if (onDisk.isEmpty() || !mayBeTiered(admin)) {
      return onDisk;
    }
    Map<TopicPartition, Long> bytes = new HashMap<>();
    reports.askAll(new TieringQuery(Optional.of(topic))).byNode().values().stream()
        .flatMap(report -> report.partitions().stream())
        .filter(it -> it.tieredEndOffset() >= 0)
        .forEach(it ->
            bytes.merge(
                new TopicPartition(topic, it.partition()),
                it.remoteBytes() + it.copyBytes(),
                Math::max));
    return Optional.of(bytes).filter(it -> it.keySet().containsAll(partitions));
  }

  private boolean mayBeTiered(Admin admin) {
    return isOn(admin, TieredTopicSettings.ENABLE).orElseGet(() -> offsetsOffDisk(admin) > 0);
  }

  /** Reads a boolean setting of the topic. The result is empty without DescribeConfigs. */
  Optional<Boolean> isOn(Admin admin, String setting) {
    try {
      return Optional.of(
          TopicSettingView.list(admin, topic).stream()
              .anyMatch(it -> it.setting().equals(setting) && Boolean.parseBoolean(it.value())));
    } catch (TopicAuthorizationException e) {
      return Optional.empty();
    }
  }

  private Optional<Map<TopicPartition, Long>> bytesOnDisk(Admin admin) {
    Map<TopicPartition, Long> bytes = new HashMap<>();
    try {
      Brokers.logDirs(admin).values().stream()
          .flatMap(directories -> directories.values().stream())
          .flatMap(directory -> directory.replicaInfos().entrySet().stream())
          .filter(replica -> partitions.contains(replica.getKey()))
          .forEach(replica -> bytes.merge(replica.getKey(), replica.getValue().size(), Math::max));
    } catch (ClusterAuthorizationException e) {
      return Optional.empty();
    }
    return Optional.of(bytes);
  }
}
