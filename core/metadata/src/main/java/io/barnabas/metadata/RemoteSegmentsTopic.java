package io.barnabas.metadata;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Describes {@code __remote_segments}, the compacted internal topic that lists the segments in
 * tiered storage. Without this topic those segments are lost.
 */
public final class RemoteSegmentsTopic {
  public static final String NAME = "__remote_segments";

  /**
   * The name of the hidden topic setting that counts how often tiering was turned off for the
   * topic. Clients can neither see nor change it.
   */
  public static final String GENERATION = "remote.storage.generation";

  /**
   * The config resource of {@code __remote_segments}. From feature level {@link
   * ReleaseLevels#BUCKET_FACTS} on, its settings also hold facts about the cluster's use of the
   * bucket, which clients can neither see nor change.
   */
  public static final ConfigResource RESOURCE = new ConfigResource(ConfigResource.Type.TOPIC, NAME);

  /**
   * The name of the hidden setting that holds the ownership tokens that the cluster has last
   * written to the bucket.
   */
  public static final String OWNER_TOKENS = "remote.storage.owner.tokens";

  /**
   * The name of the hidden setting that holds the offset at which the restored records of {@code
   * _schemas} end.
   */
  public static final String SCHEMAS_END_OFFSET = "restored.schemas.end.offset";

  /**
   * The name of the hidden setting that holds how many schema IDs the registry skips after a
   * restore.
   */
  public static final String SKIPPED_SCHEMA_IDS = "restored.schemas.skipped.ids";

  private static final Set<String> HIDDEN =
      Set.of(GENERATION, OWNER_TOKENS, SCHEMAS_END_OFFSET, SKIPPED_SCHEMA_IDS);

  private RemoteSegmentsTopic() {}

  /**
   * Returns the metadata record that stores a value as a setting of the {@code __remote_segments}
   * topic.
   */
  public static MetadataRecord store(String name, String value) {
    return new MetadataRecord.ConfigChanged(RESOURCE, name, Optional.of(value));
  }

  /**
   * Returns a topic's tiering generation: how often tiering was turned off for it. Remote segments
   * of earlier generations are obsolete.
   *
   * @return empty if the topic is not tiered now
   */
  public static OptionalInt generation(ClusterImage image, Uuid topicId) {
    Map<String, String> own =
        image
            .topicById(topicId)
            .map(topic ->
                image.configsOf(new ConfigResource(ConfigResource.Type.TOPIC, topic.name())))
            .orElse(Map.of());
    return Boolean.parseBoolean(own.get("remote.storage.enable"))
        ? OptionalInt.of(Integer.parseInt(own.getOrDefault(GENERATION, "0")))
        : OptionalInt.empty();
  }

  /**
   * Returns a copy of a topic's stored settings without those that are hidden from clients, such as
   * the {@link #GENERATION}.
   */
  public static Map<String, String> withoutHiddenSettings(Map<String, String> stored) {
    Map<String, String> visible = new TreeMap<>(stored);
    visible.keySet().removeAll(HIDDEN);
    return visible;
  }

  /**
   * Returns whether these topic-level settings are safe for {@code __remote_segments}: compaction
   * only and no unclean elections, so that every committed entry is kept.
   */
  public static boolean hasSafeSettings(Map<String, String> own) {
    return own.getOrDefault("cleanup.policy", "").equals("compact")
        && own.getOrDefault("unclean.leader.election.enable", "").equals("false");
  }
}
