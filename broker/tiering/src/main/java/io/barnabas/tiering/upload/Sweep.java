package io.barnabas.tiering.upload;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.SegmentCommand;
import io.barnabas.tiering.state.SegmentCoordinator;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.tiering.state.StoreAccess;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.tiering.state.TieredLog;
import io.barnabas.tiering.state.TieredLogs;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Deletes the objects in the bucket that belong to no committed segment, for the partitions that
 * this node coordinates. It lists them, fences their partition, and deletes those that are still
 * not committed. Their uploads began before the fence, so they never will be. Clocks are used only
 * to spare recent uploads.
 */
public record Sweep(
    TieringNode node,
    SegmentCoordinator coordinator,
    ObjectStore store,
    StoreAccess access,
    CountedObjects objects,
    UnlistedSegments unlisted) {

  /**
   * Returns whether this node should sweep. It should not if it coordinates nothing, may not delete
   * objects, or a restore is running.
   */
  public boolean hasWork() {
    return access.allowsDeletions()
        && !coordinator.runtime().loadedStates().isEmpty()
        && SegmentSettings.restoreSource(image()).isEmpty();
  }

  /**
   * Deletes the orphaned objects in a namespace that the predicate covers, and passes each page of
   * the listing to the census of missing objects.
   */
  public void run(String namespace, Predicate<SegmentId> covered, MissingObjects.Census census)
      throws IOException {
    String prefix = namespace + "/";
    for (List<String> page = store.list(prefix, "");
        !page.isEmpty();
        page = store.list(prefix, page.getLast())) {
      census.countKeys(page);
      for (Map.Entry<LogKey, Set<SegmentId>> entry : uncommittedUploads(page, covered).entrySet()) {
        TieredLog fenced =
            StoreFailures.await(coordinator.submit(new SegmentCommand.Fence(entry.getKey())));
        for (SegmentId id : entry.getValue()) {
          if (fenced.segment(id).isEmpty() && access.allowsDeletions()) {
            objects.delete(id, 0);
          }
        }
      }
    }
  }

  private Map<LogKey, Set<SegmentId>> uncommittedUploads(
      List<String> page, Predicate<SegmentId> covered) {
    Map<Integer, TieredLogs> states = coordinator.runtime().loadedStates();
    Map<LogKey, Set<SegmentId>> found = new TreeMap<>();
    ClusterImage image = image();
    List<SegmentId> ids =
        page.stream()
            .flatMap(name -> SegmentId.parse(name).stream())
            .distinct()
            .filter(covered)
            .toList();
    for (SegmentId id : ids) {
      LogKey key = LogKey.in(image, id.topicId(), id.partition());
      TieredLogs logs =
          states.get(coordinator.runtime().partitionOf(key.coordinatorKey()).orElse(-1));
      if (logs == null || logs.get(key).segment(id).isPresent() || isRecent(id)) {
        continue;
      }
      if (!unlisted.mustKeep(image, id, key, logs) && !mayBeRunning(id, key, logs.get(key), ids)) {
        found.computeIfAbsent(key, _ -> new LinkedHashSet<>()).add(id);
      }
    }
    return found;
  }

  /**
   * Returns whether an uncommitted upload may still be running, because it is the current leader's
   * last attempt at the next segment. On a slow link an upload outlasts any number of sweeps, and a
   * fence would void each attempt. A failed one is deleted once it has been repeated, its records
   * are deleted, or the leader changes.
   */
  private boolean mayBeRunning(SegmentId id, LogKey key, TieredLog log, List<SegmentId> listed) {
    return key.isLiveIn(image())
        && UploadIds.mayBelongTo(key, id)
        && id.leaderEpoch() == log.head().leaderEpoch()
        && id.baseOffset() >= log.range().endOffset()
        && listed.stream()
            .noneMatch(other ->
                other.topicId().equals(id.topicId())
                    && other.partition() == id.partition()
                    && other.leaderEpoch() == id.leaderEpoch()
                    && other.uploadId() > id.uploadId());
  }

  private boolean isRecent(SegmentId id) {
    long ageMs = node.world().clock().wallTimeMillis() - UploadIds.timeMs(id.uploadId());
    return Math.abs(ageMs) < node.settings().get(SegmentSettings.SWEEP_INTERVAL_MS);
  }

  /** Removes the entries of expired segments, earlier generations and deleted topics. */
  public void purgeRecords(String namespace) throws IOException {
    for (TieredLogs logs : coordinator.runtime().loadedStates().values()) {
      for (LogKey key : logs.byKey().keySet()) {
        TieredLog log = logs.get(key);
        while (log.needsPurge(key.isLiveIn(image())) && !isStillNeeded(namespace, key, log)) {
          log = StoreFailures.await(coordinator.submit(new SegmentCommand.Purge(key)));
        }
      }
    }
  }

  /**
   * Returns whether the entries of a partition that is no longer tiered must stay because it still
   * has objects. Its head record must then exist to get or show the mark of a deletion. The entries
   * of a topic that is only missing from the metadata stay too, because it may come back.
   */
  private boolean isStillNeeded(String namespace, LogKey key, TieredLog log) throws IOException {
    ClusterImage image = image();
    boolean isMissing = image.topicById(key.topicId()).isEmpty() && !log.head().isDeleted();
    return RemoteSegmentsTopic.generation(image, key.topicId()).isEmpty()
        && (isMissing || log.stored().isEmpty())
        && !store.list(SegmentId.prefix(namespace, key.topicId(), key.partition()), "").isEmpty();
  }

  private ClusterImage image() {
    return coordinator.runtime().image();
  }
}
