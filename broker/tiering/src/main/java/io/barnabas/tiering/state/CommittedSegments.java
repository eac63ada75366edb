package io.barnabas.tiering.state;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.read.SegmentLookup;
import io.barnabas.tiering.state.SegmentSearch.Goal;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;

/** Finds segments for readers by asking their coordinator. */
public record CommittedSegments(SegmentClient client, Supplier<ClusterImage> images)
    implements SegmentLookup {
  @Override
  public Optional<RemoteSegment> firstSegment(
      TopicIdPartition partition, long offset, long timestampMs) throws IOException {
    return find(partition, Goal.FIRST, offset, timestampMs);
  }

  @Override
  public Optional<RemoteSegment> segmentWithMaxTimestamp(TopicIdPartition partition, long offset)
      throws IOException {
    return find(partition, Goal.GREATEST_TIMESTAMP, offset, -1);
  }

  @Override
  public Optional<RemoteSegment> lastSegment(TopicIdPartition partition) throws IOException {
    return find(partition, Goal.LAST, 0, -1);
  }

  @Override
  public boolean isRestored(RemoteSegment segment) {
    return !Namespaces.of(images.get()).equals(Optional.of(segment.id().namespace()));
  }

  private Optional<RemoteSegment> find(
      TopicIdPartition partition, Goal goal, long offset, long timestampMs) throws IOException {
    LogKey key = LogKey.in(images.get(), partition.topicId(), partition.partition());
    SegmentSearch search = new SegmentSearch(key, goal, offset, timestampMs);
    return StoreFailures.await(client.send(key, SegmentRequests.Request.of(search))).segment();
  }
}
