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
 * Writes backups to the bucket when their content has changed: the group offsets and segment lists
 * that this node coordinates, and the schemas if it leads their topic. The leader of the first
 * partition of {@code __remote_segments} also writes the metadata in every interval, which shows
 * that the cluster is running. Not thread-safe.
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
   * A piece of state that this node may have to back up.
   *
   * @param source the partition whose leader backs it up
   */
  private record Value(TopicPartition source, Object state, Encoder encoder) {}

  private interface Encoder {
    byte[] encode() throws IOException;
  }

  /**
   * Identifies the contents of a topic whose records are backed up, so that a change can be
   * detected.
   */
  private record Replicated(int leaderEpoch, long endOffset) {}

  public BackupWriter(
      TieringNode node, Backups backups, SegmentCoordinator segments, StoreAccess access) {
    this.node = node;
    this.backups = backups;
    this.segments = segments;
    this.access = access;
    comparedNanos = backups.clock().nanoTime();
  }

  /**
   * Attempts all backups that are due, and afterwards throws if any failed. Returns false if none
   * was due.
   */
  public boolean writeDue() throws IOException {
    if (!access.allowsDeletions()) {
      // Claiming the bucket's folder deletes all backups, so all are due afterwards.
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
    Map<String, Value> values = valuesToBackUp(image);
    written.keySet().retainAll(values.keySet());
    if (!values.containsKey(Backups.METADATA)) {
      // Only the metadata is written in every interval, so only its writer keeps reporting failed
      // deletions.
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
    markLostBackupsUnwritten(namespace.get());
    return hasWritten;
  }

  /**
   * Once per sweep interval, marks backups that have vanished from the bucket as unwritten. A value
   * that no longer changes would otherwise never be written again.
   */
  private void markLostBackupsUnwritten(String namespace) throws IOException {
    long nowNanos = backups.clock().nanoTime();
    if (!written.isEmpty()
        && nowNanos - comparedNanos >= node.nanosOf(SegmentSettings.SWEEP_INTERVAL_MS)) {
      written.keySet().retainAll(backups.names(namespace));
      comparedNanos = nowNanos;
    }
  }

  /**
   * Returns the values to back up, by name. The metadata comes last, because its backup makes the
   * cluster available as a source for restores.
   */
  private Map<String, Value> valuesToBackUp(ClusterImage image) {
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

  /**
   * Returns whether a backed-up state is unchanged. A coordinator's states are large and immutable,
   * so they are compared by identity.
   */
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
