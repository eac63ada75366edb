package io.barnabas.tiering.upload;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.tiering.format.CorruptObjectException;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.Outcomes;
import io.barnabas.tiering.state.TieredLog;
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
 * Tells orphans from segments whose entries {@code __remote_segments} has lost, and reports the
 * latter. Only the reports are thread-safe.
 */
public final class UnlistedSegments {
  private static final Logger LOG = LoggerFactory.getLogger(UnlistedSegments.class);

  /** The lost entries of a partition end at this offset. */
  private record Loss(String topic, long endOffset, long foundNanos) {
    String reason(LogKey key) {
      return ("%s has lost entries, so records of %s-%s in the bucket cannot be read. To get them"
              + " back, stop this cluster and run restore --from-bucket on a new one. To give"
              + " them up, delete the records up to and including offset %s")
          .formatted(RemoteSegmentsTopic.NAME, topic, key.partition(), endOffset);
    }
  }

  private final TieringNode node;
  private final SegmentObjects objects;
  private final RareLog warnings;
  private final Map<LogKey, Loss> found = new TreeMap<>();
  private volatile Map<LogKey, Loss> reported = Map.of();

  public UnlistedSegments(TieringNode node, SegmentObjects objects) {
    this.node = node;
    this.objects = objects;
    warnings = new RareLog(node.world().clock(), TimeUnit.MINUTES.toNanos(5), 1);
  }

  /**
   * Whether an upload without an entry may have records that are neither deleted nor in a listed
   * segment. An ordinary orphan has them until its repetition is committed.
   */
  boolean mustKeep(ClusterImage image, SegmentId id, LogKey key, TieredLog log) {
    boolean isOwn = Namespaces.of(image).equals(Optional.of(id.namespace()));
    boolean isCurrent = isOwn ? UploadIds.mayBelongTo(key, id) : key.generation() == 0;
    Optional<TopicImage> topic = image.topicById(id.topicId());
    if (topic.isEmpty() || !isCurrent) {
      return topic.isEmpty() && key.isLiveIn(image);
    }
    TieredLog.Head head = log.head();
    RemoteSegment segment;
    try {
      segment = objects.manifest(id).segment();
    } catch (NoSuchFileException e) {
      return false;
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
    long endOffset = log.range().endOffset();
    boolean isLost =
        (head.mayHaveSkipped(id.baseOffset()) || id.baseOffset() > endOffset)
            && !isExpired(image, topic.get(), segment, log);
    if (isLost) {
      long foundNanos =
          Optional.ofNullable(reported.get(key))
              .map(Loss::foundNanos)
              .orElseGet(node.world().clock()::nanoTime);
      // The leader still has the records from the local start of its claim on.
      boolean isClaimed = head.leaderEpoch() >= 0 && head.mayHaveSkipped(0);
      long lostEnd = isClaimed ? head.firstOffset() : segment.endOffset();
      found.put(key, new Loss(topic.get().name(), lostEnd, foundNanos));
    }
    return isLost || segment.endOffset() > endOffset;
  }

  /** A loss that was reported stays so. */
  private void noteUnreadable(LogKey key, IOException failure) {
    Optional.ofNullable(reported.get(key)).ifPresent(loss -> found.putIfAbsent(key, loss));
    if (warnings.isDue("")) {
      LOG.warn("The sweep keeps a segment without an entry: {}", Outcomes.reason(failure));
    }
  }

  /** Retention on disk also makes a log skip offsets, while uploads fail. */
  private boolean isExpired(
      ClusterImage image, TopicImage topic, RemoteSegment segment, TieredLog log) {
    Map<String, String> own =
        image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
    Map<String, String> defaults = node.live().topicDefaults(image);
    long ms = Long.parseLong(TopicSettings.valueOf("retention.ms", own, defaults));
    long bytes = Long.parseLong(TopicSettings.valueOf("retention.bytes", own, defaults));
    long newerBytes =
        log.range().startOffset() > segment.baseOffset() ? log.summary().sizeBytes() : 0;
    return TopicSettings.valueOf("cleanup.policy", own, defaults).contains("delete")
        && image.mirrors().topic(topic.id()).isEmpty()
        && ((ms >= 0 && node.world().clock().wallTimeMillis() - TieringPolicy.timeMs(segment) > ms)
            || (bytes >= 0 && newerBytes >= bytes));
  }

  /** Reports what a whole sweep has found, until the next one ends. */
  public void sweepEnded() {
    found.forEach((key, loss) -> LOG.warn("{}", loss.reason(key)));
    reported = new TreeMap<>(found);
    found.clear();
  }

  /** Failures without offsets and sizes, which the leaders report. */
  public Stream<TieredPartition> reports() {
    return reported.entrySet().stream().map(each -> report(each.getKey(), each.getValue()));
  }

  private TieredPartition report(LogKey key, Loss loss) {
    long ageMs = TimeUnit.NANOSECONDS.toMillis(node.world().clock().nanoTime() - loss.foundNanos());
    var failure = new TieredPartition.Failure(ageMs, loss.reason(key));
    return new TieredPartition(
        loss.topic(), key.partition(), -1, -1, -1, 0, 0, 0, 0, 0, Optional.of(failure));
  }
}
