package io.barnabas.tiering.upload;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.tiering.s3.TieringDeclarations;
import io.barnabas.tiering.state.LogKey;
import io.barnabas.tiering.state.SegmentCommand;
import io.barnabas.tiering.state.SegmentCoordinator;
import io.barnabas.tiering.state.StoreFailures;
import io.barnabas.tiering.state.TieredLogs;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import org.apache.kafka.common.Uuid;

/**
 * Marks the segment lists of topics whose deletion this node has observed. The sweep needs that
 * mark, because outdated metadata also lacks topics. Every node tracks deletions, because any may
 * become the coordinator. Thread-safe.
 */
public final class DeletedTopics {
  private static final int TOPIC_BYTES = 100;

  private final SegmentCoordinator coordinator;
  private final Runnable wake;
  private final long maxTopics = TieringDeclarations.REMOTE_READS.bytes() / 10 / TOPIC_BYTES;
  private final Monitor lock;

  // Guarded by lock.
  private final SequencedSet<Uuid> seen = new LinkedHashSet<>();
  private Optional<ClusterImage> last = Optional.empty();

  /**
   * Creates a tracker that has not seen a metadata image yet.
   *
   * @param wake requests a call of {@link #markDeletedLogs}
   */
  public DeletedTopics(World world, SegmentCoordinator coordinator, Runnable wake) {
    this.coordinator = coordinator;
    this.wake = wake;
    lock = world.threads().newMonitor();
  }

  public void accept(ClusterImage image) {
    if (lock.locked(() -> noteDeletions(image))) {
      wake.run();
    }
  }

  private boolean noteDeletions(ClusterImage image) {
    ClusterImage before = last.orElse(image);
    last = Optional.of(image);
    boolean hasNew =
        seen.addAll(
            image.topics().deletedSince(before.topics()).stream().map(TopicImage::id).toList());
    while (seen.size() > maxTopics) {
      seen.removeFirst();
    }
    return hasNew;
  }

  /**
   * Marks the lists of deleted topics that this node coordinates and that lack the mark, and waits
   * until that is replicated.
   */
  public void markDeletedLogs() throws IOException {
    for (TieredLogs logs : coordinator.runtime().loadedStates().values()) {
      for (LogKey key : logs.byKey().keySet()) {
        if (!logs.get(key).head().isDeleted() && lock.locked(() -> seen.contains(key.topicId()))) {
          var _ = StoreFailures.await(coordinator.submit(new SegmentCommand.MarkDeleted(key)));
        }
      }
    }
  }
}
