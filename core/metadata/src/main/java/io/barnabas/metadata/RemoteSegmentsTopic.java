package io.barnabas.metadata;

import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** The compacted topic that lists the segments in tiered storage. Without it they are lost. */
public final class RemoteSegmentsTopic {
  public static final String NAME = "__remote_segments";

  /** Stored with a topic's settings, where clients neither see nor change it. */
  public static final String GENERATION = "remote.storage.generation";

  private RemoteSegmentsTopic() {}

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

  /** Stored settings without the {@link #GENERATION}. */
  public static Map<String, String> visible(Map<String, String> stored) {
    Map<String, String> visible = new TreeMap<>(stored);
    visible.remove(GENERATION);
    return visible;
  }

  /** Whether a topic with these settings of its own keeps every committed entry. */
  public static boolean isFit(Map<String, String> own) {
    return own.getOrDefault("cleanup.policy", "").equals("compact")
        && own.getOrDefault("unclean.leader.election.enable", "").equals("false");
  }
}
