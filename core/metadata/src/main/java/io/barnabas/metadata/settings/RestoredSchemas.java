package io.barnabas.metadata.settings;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.reports.tiering.RestoreQuery;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * What the schema registry must know about a restore from the bucket. The source cluster may have
 * registered schemas after its last backup, and tiered records may carry their IDs, so those IDs
 * must not be reused.
 *
 * @param endOffset the end offset of the restored records in {@code _schemas}; 0 if there are none
 * @param skippedIds how many IDs the registry skips before its first change
 */
public record RestoredSchemas(long endOffset, int skippedIds) {
  /**
   * Reads the facts about restored schemas from the metadata; empty unless the cluster was restored
   * from a bucket.
   */
  public static Optional<RestoredSchemas> of(ClusterImage image) {
    Map<String, String> stored = image.configsOf(RemoteSegmentsTopic.RESOURCE);
    return Optional.ofNullable(stored.get(RemoteSegmentsTopic.SKIPPED_SCHEMA_IDS))
        .map(ids ->
            new RestoredSchemas(
                Long.parseLong(stored.getOrDefault(RemoteSegmentsTopic.SCHEMAS_END_OFFSET, "0")),
                Integer.parseInt(ids)));
  }

  /** Whether a restore is running, so that {@code _schemas} may still lack records. */
  public static boolean isUnderWay(ClusterImage image) {
    return image
        .configsOf(new ConfigResource(ConfigResource.Type.BROKER, ""))
        .containsKey(RestoreQuery.FROM);
  }

  /**
   * Returns the metadata records that store these values as hidden settings of the remote segments
   * topic.
   */
  public List<MetadataRecord> records() {
    return List.of(
        RemoteSegmentsTopic.store(RemoteSegmentsTopic.SCHEMAS_END_OFFSET, Long.toString(endOffset)),
        RemoteSegmentsTopic.store(
            RemoteSegmentsTopic.SKIPPED_SCHEMA_IDS, Integer.toString(skippedIds)));
  }
}
