package io.barnabas.server.audit;

import io.barnabas.api.Feature;
import io.barnabas.api.InternalTopic;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.Route;
import io.barnabas.api.audit.AuditTrail;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Writes the audit's records to a topic, if the settings name one. */
public record AuditFeature(
    World world,
    NodeSettings settings,
    Supplier<ClusterImage> images,
    InternalClient client,
    AuditTrail trail)
    implements Feature {
  @Override
  public List<Route<?>> routes() {
    return List.of();
  }

  /** One partition, so that the records are in order. */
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
        .auditTopic()
        .map(name -> new InternalTopic(name, 1, settings::replicasOfNewTopics, configs))
        .stream()
        .toList();
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    settings
        .auditTopic()
        .ifPresent(
            name ->
                lifecycle.add(
                    "The audit",
                    new AuditTopic(world, settings.nodeId(), images, client, trail, name)));
  }
}
