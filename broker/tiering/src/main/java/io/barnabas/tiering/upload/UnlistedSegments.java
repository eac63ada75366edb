package io.barnabas.tiering.upload;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.tiering.format.CorruptObjectException;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.SegmentCoordinator;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.tiering.state.TieredLog;
import io.barnabas.tiering.state.TieredLogs;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.world.RareLog;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes orphaned uploads from segments whose entries {@code __remote_segments} has lost,
 * and reports the latter. Only the reports are thread-safe.
 */
public final class UnlistedSegments {
  private static final Logger LOG = LoggerFactory.getLogger(UnlistedSegments.class);

  /**
   * A loss of a partition's entries from the list of remote segments. The lost range includes
   * {@code lostOffset} and ends at {@code endOffset}.
   */
  private record Loss(String topic, long lostOffset, long endOffset, long foundNanos) {
    String reason(LogKey key) {
      return ("%s has lost entries, so records of %s-%s in the bucket cannot be read. To get them"
              + " back, run 'barnabas tiering relist'. To discard them,"
              + " delete the records up to and including offset %s")
          .formatted(RemoteSegmentsTopic.NAME, topic, key.partition(), endOffset);
    }
  }

  private final TieringNode node;
  private final SegmentCoordinator coordinator;
  private final SegmentObjects objects;
  private final RareLog warnings;
  private final Map<LogKey, Loss> found = new TreeMap<>();
  private volatile Map<LogKey, Loss> reported = Map.of();

  public UnlistedSegments(
      TieringNode node, SegmentCoordinator coordinator, SegmentObjects objects) {
    this.node = node;
    this.coordinator = coordinator;
    this.objects = objects;
    warnings = new RareLog(node.world().clock(), TimeUnit.MINUTES.toNanos(5), 4);
  }

  /**
   * Returns whether the sweep must keep an unlisted upload, because it may have records that are
   * neither deleted nor in a listed segment. That also holds for an ordinary orphan until its
   * repetition is committed.
   */
  boolean mustKeep(ClusterImage image, SegmentId id, LogKey key, TieredLogs logs) {
    boolean isOwn = Namespaces.of(image).equals(Optional.of(id.namespace()));
    boolean isCurrent = isOwn ? UploadIds.mayBelongTo(key, id) : key.generation() == 0;
    Optional<TopicImage> topic = image.topicById(id.topicId());
    if (topic.isEmpty()) {
      return key.isLiveIn(image)
          || (isOwn
              && !logs.newest(id.topicId(), id.partition()).head().isDeleted()
              && noteUnknown(id, "its topic"));
    }
    if (isOwn && UnknownUploads.isOfUnknownGeneration(image, id, topic.get())) {
      return noteUnknown(id, "that its topic was tiered");
    }
    return isCurrent && mustKeep(image, id, key, topic.get(), logs.get(key));
  }

  private boolean mustKeep(
      ClusterImage image, SegmentId id, LogKey key, TopicImage topic, TieredLog log) {
    TieredLog.Head head = log.head();
    RemoteSegment segment;
    try {
      segment = objects.manifest(id).segment();
    } catch (NoSuchFileException e) {
      // Where entries are lost, this may be more than a failed upload.
      return isLost(image, topic, new RemoteSegment(id, id.baseOffset(), -1, 0, 0, -1), log);
    } catch (CorruptObjectException e) {
      boolean isDeleted =
          id.baseOffset() < head.startOffset() && !head.mayHaveSkipped(id.baseOffset());
      if (!isDeleted) {
        noteUnreadable(key, e);
      }
      return !isDeleted;
    } catch (IOException e) {
      noteUnreadable(key, e);
      return true;
    }
    if (isLost(image, topic, segment, log)) {
      noteLoss(key, topic, segment, head);
      return true;
    }
    try {
      return segment.endOffset() > log.range().endOffset()
          || (UnknownUploads.hasOtherRecords(objects, segment, log)
              && noteUnknown(id, "its records"));
    } catch (IOException e) {
      noteUnreadable(key, e);
      return true;
    }
  }

  private boolean isLost(
      ClusterImage image, TopicImage topic, RemoteSegment segment, TieredLog log) {
    long base = segment.baseOffset();
    return (log.head().mayHaveSkipped(base) || base > log.range().endOffset())
        && !isExpired(image, topic, segment, log);
  }

  private void noteLoss(LogKey key, TopicImage topic, RemoteSegment segment, TieredLog.Head head) {
    long foundNanos =
        Optional.ofNullable(reported.get(key))
            .map(Loss::foundNanos)
            .orElseGet(node.world().clock()::nanoTime);
    // The leader still has the records from the local start of its claim on.
    boolean isClaimed = head.leaderEpoch() >= 0 && head.mayHaveSkipped(0);
    long lostEnd = isClaimed ? head.firstOffset() : segment.endOffset();
    found.put(key, new Loss(topic.name(), segment.baseOffset(), lostEnd, foundNanos));
  }

  /**
   * Logs that the sweep keeps an upload that the cluster knows nothing about. Always returns true,
   * meaning that the upload is kept.
   */
  private boolean noteUnknown(SegmentId id, String unknown) {
    if (warnings.isDue(unknown)) {
      LOG.warn(
          "The sweep keeps {} and segments like it, because the cluster does not know {}, as after"
              + " a reset to a snapshot. Delete them if they are not needed",
          id.logKey(),
          unknown);
    }
    return true;
  }

  /**
   * Logs that an unlisted upload is kept because it cannot be read, and keeps reporting any loss
   * that was reported for its partition.
   */
  private void noteUnreadable(LogKey key, IOException failure) {
    Optional.ofNullable(reported.get(key)).ifPresent(loss -> found.putIfAbsent(key, loss));
    if (warnings.isDue("")) {
      LOG.warn("The sweep keeps a segment without an entry: {}", StoreFailures.reason(failure));
    }
  }

  /** Retention on disk also makes a log skip offsets, while uploads fail. */
  private boolean isExpired(
      ClusterImage image, TopicImage topic, RemoteSegment segment, TieredLog log) {
    Map<String, String> own =
        image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
    Map<String, String> defaults = node.live().topicDefaults(image);
    long newerBytes =
        log.range().startOffset() > segment.baseOffset() ? log.summary().sizeBytes() : 0;
    return image.mirrors().topic(topic.id()).isEmpty()
        && TotalRetention.of(own, defaults)
            .hasExpired(segment, newerBytes, node.world().clock().wallTimeMillis());
  }

  /**
   * Publishes the lost entries that the finished sweep has found. They are reported until the next
   * sweep ends.
   */
  public void sweepEnded() {
    found.forEach((key, loss) -> LOG.warn("{}", loss.reason(key)));
    reported = new TreeMap<>(found);
    found.clear();
  }

  /**
   * Returns a failure report for each partition with lost entries. It has no offsets and sizes,
   * which the leaders report.
   */
  public Stream<TieredPartition> reports() {
    return reported.entrySet().stream()
        .filter(each -> !isListedAgain(each.getKey(), each.getValue()))
        .map(each -> report(each.getKey(), each.getValue()));
  }

  /**
   * Returns whether a lost segment is in the list again, so that its report can end before the next
   * sweep.
   */
  private boolean isListedAgain(LogKey key, Loss loss) {
    return coordinator.runtime().loadedStates().values().stream()
        .map(logs -> logs.get(key))
        .anyMatch(log ->
            !log.head().mayHaveSkipped(loss.lostOffset())
                && log.range().startOffset() <= loss.lostOffset()
                && loss.lostOffset() < log.range().endOffset());
  }

  private TieredPartition report(LogKey key, Loss loss) {
    long ageMs = TimeUnit.NANOSECONDS.toMillis(node.world().clock().nanoTime() - loss.foundNanos());
    var failure = new TieredPartition.Failure(ageMs, loss.reason(key));
    return TieredPartition.failing(loss.topic(), key.partition(), failure);
  }
}
