package io.barnabas.metadata;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** The compacted topic that lists the segments in tiered storage. Without it they are lost. */
public final class RemoteSegmentsTopic {
  public static final String NAME = "__remote_segments";

  /** Stored with a topic's settings, where clients neither see nor change it. */
  public static final String GENERATION = "remote.storage.generation";

  /**
   * The topic's settings. They also hold facts about the cluster's use of the bucket, which clients
   * neither see nor change, from {@link ReleaseLevels#BUCKET_FACTS} on.
   */
  public static final ConfigResource RESOURCE = new ConfigResource(ConfigResource.Type.TOPIC, NAME);

  /** In the {@link #RESOURCE}: the tokens that the cluster has last written to the bucket. */
  public static final String OWNER_TOKENS = "remote.storage.owner.tokens";

  /** In the {@link #RESOURCE}: where the restored records of {@code _schemas} end. */
  public static final String SCHEMAS_END_OFFSET = "restored.schemas.end.offset";

  /** In the {@link #RESOURCE}: how many IDs the registry leaves out after a restore. */
  public static final String SKIPPED_SCHEMA_IDS = "restored.schemas.skipped.ids";

  private static final Set<String> HIDDEN =
      Set.of(GENERATION, OWNER_TOKENS, SCHEMAS_END_OFFSET, SKIPPED_SCHEMA_IDS);

  private RemoteSegmentsTopic() {}

  /** The metadata record that stores a fact in the {@link #RESOURCE}. */
  public static MetadataRecord store(String name, String value) {
    return new MetadataRecord.ConfigChanged(RESOURCE, name, Optional.of(value));
  }

  /**
   * How often tiering was turned off for a topic. Segments of earlier generations are obsolete.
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

  /** Stored settings without those that clients do not see, such as the {@link #GENERATION}. */
  public static Map<String, String> visible(Map<String, String> stored) {
    Map<String, String> visible = new TreeMap<>(stored);
    visible.keySet().removeAll(HIDDEN);
    return visible;
  }

  /** Whether a topic with these settings of its own keeps every committed entry. */
  public static boolean isFit(Map<String, String> own) {
    return own.getOrDefault("cleanup.policy", "").equals("compact")
        && own.getOrDefault("unclean.leader.election.enable", "").equals("false");
  }
}
