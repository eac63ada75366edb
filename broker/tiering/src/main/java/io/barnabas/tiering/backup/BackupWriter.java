package io.barnabas.tiering.backup;

import io.barnabas.log.PartitionLog;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.replica.Replica;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.SegmentCoordinator;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.tiering.state.StoreAccess;
import io.barnabas.tiering.state.TieringNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Copies the states that this node coordinates, and the schemas if it leads their topic, to the
 * bucket when they have changed. The first coordinator of remote segments also copies the metadata,
 * changed or not, as a sign of life. For one thread.
 */
public final class BackupWriter {
  private record Written(Object state, long atNanos) {}

  private final TieringNode node;
  private final Backups backups;
  private final SegmentCoordinator segments;
  private final StoreAccess access;
  private final Map<String, Written> written = new HashMap<>();
  private long comparedNanos;

  /**
   * A value that this node is to copy.
   *
   * @param source the partition whose leader copies it
   */
  private record Value(TopicPartition source, Object state, Encoder encoder) {}

  private interface Encoder {
    byte[] encode() throws IOException;
  }

  /** The state of a topic whose records are copied. */
  private record Replicated(int leaderEpoch, long endOffset) {}

  public BackupWriter(
      TieringNode node, Backups backups, SegmentCoordinator segments, StoreAccess access) {
    this.node = node;
    this.backups = backups;
    this.segments = segments;
    this.access = access;
    comparedNanos = backups.clock().nanoTime();
  }

  /** Tries all values that are due, and then fails if one has. False if none was due. */
  public boolean writeDue() throws IOException {
    if (!access.allowsDeletions()) {
      // A claim deletes all backups, so they are all due afterwards.
      written.clear();
      backups.forgetFailedDeletions();
      return false;
    }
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
              namespace.get(), entry.getKey(), led.get().leaderEpoch(), value.encoder().encode());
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
    SchemasBackup.topicIn(image).ifPresent(topic -> addSchemas(image, topic, values));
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

  private void addSchemas(ClusterImage image, TopicImage topic, Map<String, Value> values) {
    TopicIdPartition id = new TopicIdPartition(topic.id(), 0, topic.name());
    int epoch = image.partition(topic.id(), 0).orElseThrow().leaderEpoch();
    Optional<Replica> replica = node.replicas().get(id).filter(each -> each.leadsIn(epoch));
    if (replica.isEmpty()) {
      return;
    }
    PartitionLog log = replica.get().log();
    long endOffset = replica.get().highWatermark();
    // A new leader's high watermark may be below records that the previous backup has.
    if (endOffset >= log.endOffsetForEpoch(epoch - 1).endOffset()) {
      values.put(
          SchemasBackup.nameOf(topic),
          new Value(
              id.topicPartition(),
              new Replicated(epoch, endOffset),
              () -> SchemasBackup.encode(image, log, endOffset)));
    }
  }

  /** A coordinator's states are large and immutable, so an unchanged one is the same object. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(Object state, Object other) {
    return state instanceof Replicated ? state.equals(other) : state == other;
  }

  private boolean isDue(String name, Value value) {
    Written last = written.get(name);
    return last == null
        || (!isSame(last.state(), value.state())
            && backups.clock().nanoTime() - last.atNanos()
                >= node.nanosOf(SegmentSettings.BACKUP_INTERVAL_MS));
  }
}
