package io.barnabas.tiering.backup;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.SegmentCoordinator;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.tiering.state.TieringNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Copies the states that this node coordinates to the bucket when they have changed. The first
 * coordinator of remote segments also copies the metadata, changed or not, as a sign of life. For
 * one thread.
 */
public final class BackupWriter {
  private record Written(Object state, long atNanos) {}

  private final TieringNode node;
  private final Backups backups;
  private final SegmentCoordinator segments;
  private final Map<String, Written> written = new HashMap<>();
  private long comparedNanos;

  /**
   * A value that this node is to copy.
   *
   * @param source the partition whose leader copies it
   */
  private record Value(TopicPartition source, Object state, Supplier<byte[]> bytes) {}

  public BackupWriter(TieringNode node, Backups backups, SegmentCoordinator segments) {
    this.node = node;
    this.backups = backups;
    this.segments = segments;
    comparedNanos = backups.clock().nanoTime();
  }

  /** Tries all values that are due, and then fails if one has. False if none was due. */
  public boolean writeDue() throws IOException {
    // Taken before the states, so that no state is written under a later epoch than its own.
    ClusterImage image = node.image();
    Optional<String> namespace = Namespaces.of(image);
    if (namespace.isEmpty() || SegmentSettings.restoreSource(image).isPresent()) {
      return false;
    }
    Map<String, Value> values = values(image);
    written.keySet().retainAll(values.keySet());
    if (!values.containsKey(Backups.METADATA)) {
      // Only the metadata is written in each interval. Its writer goes on reporting.
      backups.forgetFailedDeletions();
    }
    Optional<IOException> failure = Optional.empty();
    boolean hasWritten = false;
    for (Map.Entry<String, Value> entry : values.entrySet()) {
      Value value = entry.getValue();
      Optional<PartitionImage> led =
          image
              .topicByName(value.source().topic())
              .map(topic -> topic.partitions().get(value.source().partition()))
              .filter(state -> state.leader() == node.live().atStart().nodeId());
      if (led.isPresent() && isDue(entry.getKey(), value)) {
        try {
          backups.write(
              namespace.get(), entry.getKey(), led.get().leaderEpoch(), value.bytes().get());
          written.put(entry.getKey(), new Written(value.state(), backups.clock().nanoTime()));
          hasWritten = true;
        } catch (IOException e) {
          failure = Optional.of(e);
        }
      }
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
    forgetLost(namespace.get());
    return hasWritten;
  }

  /** A value that no longer changes would never be written again if the store lost it. */
  private void forgetLost(String namespace) throws IOException {
    long nowNanos = backups.clock().nanoTime();
    if (!written.isEmpty()
        && nowNanos - comparedNanos >= node.nanosOf(SegmentSettings.SWEEP_INTERVAL_MS)) {
      written.keySet().retainAll(backups.names(namespace));
      comparedNanos = nowNanos;
    }
  }

  /** The metadata is last, because it makes the cluster a source for restores. */
  private Map<String, Value> values(ClusterImage image) {
    Map<String, Value> values = new LinkedHashMap<>();
    node.offsets()
        .get()
        .forEach((number, offsets) ->
            values.put(
                Backups.OFFSETS + number,
                new Value(
                    new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, number),
                    offsets,
                    () -> OffsetsBackup.encode(offsets))));
    segments
        .runtime()
        .loadedStates()
        .forEach((number, logs) ->
            values.put(
                Backups.SEGMENTS + number,
                new Value(
                    new TopicPartition(RemoteSegmentsTopic.NAME, number),
                    logs,
                    () -> SegmentsBackup.encode(logs))));
    if (values.containsKey(Backups.SEGMENTS + 0)) {
      values.put(
          Backups.METADATA,
          new Value(
              new TopicPartition(RemoteSegmentsTopic.NAME, 0),
              new Object(),
              () -> MetadataBackup.encode(node, image)));
    }
    return values;
  }

  /** States are immutable, so an unchanged one is the same object. */
  @SuppressWarnings("ReferenceEquality")
  private boolean isDue(String name, Value value) {
    Written last = written.get(name);
    return last == null
        || (last.state() != value.state()
            && backups.clock().nanoTime() - last.atNanos()
                >= node.nanosOf(SegmentSettings.BACKUP_INTERVAL_MS));
  }
}
