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
 * What the schema registry must know of a restore from the bucket. The source may have registered
 * schemas after its last backup, and tiered records may have their IDs.
 *
 * @param endOffset of the restored records in {@code _schemas}; 0 if there are none
 * @param skippedIds how many IDs the registry leaves out before its first change
 */
public record RestoredSchemas(long endOffset, int skippedIds) {
  /** Empty unless the cluster was restored from a bucket. */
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

  /** The metadata records that store this. */
  public List<MetadataRecord> records() {
    return List.of(
        RemoteSegmentsTopic.store(RemoteSegmentsTopic.SCHEMAS_END_OFFSET, Long.toString(endOffset)),
        RemoteSegmentsTopic.store(
            RemoteSegmentsTopic.SKIPPED_SCHEMA_IDS, Integer.toString(skippedIds)));
  }
}
