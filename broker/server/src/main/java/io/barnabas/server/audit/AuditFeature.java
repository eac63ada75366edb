package io.barnabas.server.audit;

import static io.barnabas.settings.Declarations.like;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;

import io.barnabas.api.Feature;
import io.barnabas.api.InternalTopic;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.NewTopicSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.world.World;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;

/** Writes the audit's records to a topic, if the settings name one. */
public record AuditFeature(
    World world,
    NodeSettings settings,
    Supplier<ClusterImage> images,
    InternalClient client,
    AuditTrail trail)
    implements Feature {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  private static final Setting<String> TOPIC =
      DECLARE
          .ofString("barnabas.audit.topic", "", like("a topic", AuditFeature::checkTopic))
          .doc(
              LOW,
              "The topic that gets a record of each change that clients make to the cluster, and of"
                  + " each refused request. The same at all nodes. Empty means that only the log"
                  + " output has them.");

  /** The audit's settings, which the node's catalog lists. */
  public static final Declarations SETTINGS = DECLARE.build();

  private static void checkTopic(String name, String topic) {
    if (!topic.isEmpty()) {
      try {
        Topic.validate(topic);
      } catch (InvalidTopicException e) {
        throw new ConfigException(name, topic, e.getMessage());
      }
      if (TopicImage.isInternal(topic)) {
        throw new ConfigException(name, topic, "Kafka keeps its own records there");
      }
    }
  }

  /**
   * Creates the queue for audit records. It must exist from the node's first connection on, long
   * before this feature is built.
   */
  public static AuditTrail newTrail(World world, NodeSettings settings) {
    return new AuditTrail(world, settings.nodeId(), settings.values().text(TOPIC).isPresent());
  }

  /**
   * Declares the audit topic, if one is configured. It has one partition, so that its records are
   * in order.
   */
  @Override
  public List<InternalTopic> topics() {
    Map<String, String> configs =
        Map.of(
            "cleanup.policy",
            "delete",
            "retention.ms",
            Long.toString(TimeUnit.DAYS.toMillis(365)),
            "retention.bytes",
            Long.toString(10L << 30));
    return settings
        .values()
        .text(TOPIC)
        .map(name ->
            new InternalTopic(
                name,
                1,
                image ->
                    NewTopicSettings.replicas(settings, NewTopicSettings.REPLICATION_FACTOR, image),
                configs))
        .stream()
        .toList();
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    settings
        .values()
        .text(TOPIC)
        .ifPresent(name ->
            lifecycle.add(
                "The audit",
                new AuditTopic(world, settings.nodeId(), images, client, trail, name)));
  }
}
