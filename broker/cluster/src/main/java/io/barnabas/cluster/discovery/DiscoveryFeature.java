package io.barnabas.cluster.discovery;

import io.barnabas.api.Feature;
import io.barnabas.api.Route;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tells clients the brokers, the leaders of partitions and their coordinators.
 *
 * @param shareKeys the canonical form of a share coordinator's key; empty if it is malformed
 */
public record DiscoveryFeature(
    NodeSettings settings,
    Supplier<ClusterImage> images,
    Replicas replicas,
    InternalClient client,
    Function<String, Optional<String>> shareKeys)
    implements Feature {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  static final Setting<Boolean> AUTO_CREATE_TOPICS =
      DECLARE
          .ofBoolean("auto.create.topics.enable", true)
          .doc("Create a missing topic when a client asks for it.");

  /** The settings that this feature declares, for the node's catalog of settings. */
  public static final Declarations SETTINGS = DECLARE.build();

  @Override
  public List<Route<?>> routes() {
    // A node that refuses clients because of a hung disk omits itself from its responses. Otherwise
    // its clients would keep asking it, and it is the last to be notified of new leaders.
    ListenerView.Source views =
        caller -> new ListenerView(images.get(), caller, replicas::refusesClientsForHungDisk);
    return List.of(
        Route.local(new MetadataHandler(views, settings, client.newTopicCreator())),
        Route.local(new DescribeTopicPartitionsHandler(views)),
        Route.local(new DescribeClusterHandler(views, settings.nodeId())),
        Route.local(
            new FindCoordinatorHandler(images, views, client.newTopicCreator(), shareKeys)));
  }
}
