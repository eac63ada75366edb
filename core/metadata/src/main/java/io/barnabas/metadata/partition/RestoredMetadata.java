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
 * Produces the first metadata records of a cluster that continues with metadata from a backup. The
 * ISRs in the backup say nothing about later records, so no replica leads before all replicas' logs
 * are compared for {@link ElectNewest}.
 */
public final class RestoredMetadata {
  private RestoredMetadata() {}

  /**
   * Returns the records that make each partition leaderless until all its replicas are compared.
   * Partitions with a single replica need no comparison, and are left alone.
   */
  public static List<MetadataRecord> records(ClusterImage image) {
    List<MetadataRecord> records = new ArrayList<>();
    for (TopicImage topic : image.topics().values()) {
      List<MetadataRecord.LeaderAndIsr> waiting = new ArrayList<>();
      topic
          .partitions()
          .forEach((number, state) -> {
            if (state.replicas().size() > 1) {
              waiting.add(changeToAwaitComparison(number, state));
            }
          });
      if (!waiting.isEmpty()) {
        records.add(
            new MetadataRecord.LeadersChanged(topic.id(), waiting, Causes.of(Cause.Type.RESTORE)));
      }
    }
    return records;
  }

  /**
   * Returns the change that makes a partition leaderless until the logs of all its replicas have
   * been compared.
   */
  public static MetadataRecord.LeaderAndIsr changeToAwaitComparison(
      int partition, PartitionImage state) {
    return new MetadataRecord.LeaderAndIsr(
        partition,
        PartitionImage.NO_LEADER,
        state.replicas(),
        List.of(),
        state.leaderEpoch(),
        state.partitionEpoch() + 1,
        new IsrTrust(IsrTrust.Comparison.ALL_REPLICAS, List.of(), state.trust().uncleanEpoch()));
  }

  /**
   * Returns whether a partition is waiting for the logs of all its replicas to be compared after a
   * restore.
   */
  public static boolean isAwaitingComparison(PartitionImage partition) {
    return partition.trust().comparison() == IsrTrust.Comparison.ALL_REPLICAS;
  }
}
