package io.barnabas.schemas.topic;

import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.control.Controller;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.settings.TopicSettings;
import io.barnabas.net.Admission;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.World;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/** The parts of a node that the registry works with. */
public record RegistryNode(
    World world,
    LiveSettings live,
    Controller controller,
    Replicas replicas,
    InternalClient client,
    Admission admission,
    AuditLog audit) {

  public ClusterImage image() {
    return controller.image();
  }

  long nanoTime() {
    return world.clock().nanoTime();
  }

  Map<String, String> ownTopicSettings() {
    return image().configsOf(new ConfigResource(ConfigResource.Type.TOPIC, SchemasTopic.NAME));
  }

  /** A setting of {@code _schemas} as it is in effect. */
  String topicSetting(String name) {
    Map<String, String> inherited =
        TopicSettings.inheritedBy(SchemasTopic.NAME, live.topicDefaults(image()));
    return TopicSettings.valueOf(name, ownTopicSettings(), inherited).trim();
  }
}
