package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.recovery.IsrTrust;
import java.util.ArrayList;
import java.util.List;

/**
 * The first metadata records of a cluster that goes on with metadata from a backup. The in-sync
 * replicas in the backup say nothing about later records. So no replica leads before {@link
 * ElectNewest} has compared them all.
 */
public final class RestoredMetadata {
  private RestoredMetadata() {}

  /**
   * The metadata records by which partitions wait for the comparison. A single replica needs none.
   */
  public static List<MetadataRecord> records(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      List<MetadataRecord.LeaderAndIsr> waiting = new ArrayList<>();
      topic
          .partitions()
          .forEach((number, state) -> {
            if (state.replicas().size() > 1) {
              waiting.add(waiting(number, state));
            }
          });
      if (!waiting.isEmpty()) {
        records.add(
            new MetadataRecord.LeadersChanged(topic.id(), waiting, Causes.of(Cause.Type.RESTORE)));
      }
    }
    return records;
  }

  /** The partition without a leader until its replicas were compared. */
  public static MetadataRecord.LeaderAndIsr waiting(int partition, PartitionImage state) {
    return new MetadataRecord.LeaderAndIsr(
        partition,
        PartitionImage.NO_LEADER,
        state.replicas(),
        List.of(),
        state.leaderEpoch(),
        state.partitionEpoch() + 1,
        new IsrTrust(IsrTrust.Comparison.ALL_REPLICAS, List.of(), state.trust().uncleanEpoch()));
  }

  /** Whether a partition waits for that comparison. */
  public static boolean isWaiting(PartitionImage partition) {
    return partition.trust().comparison() == IsrTrust.Comparison.ALL_REPLICAS;
  }
}
