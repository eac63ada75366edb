package io.barnabas.cluster.topics;

import io.barnabas.api.Feature;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.Route;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.plugins.Policies;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.Setting;
import io.barnabas.world.Randomness;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Creates, extends and deletes topics. */
public record TopicsFeature(
    Randomness randomness,
    LiveSettings settings,
    Supplier<ClusterImage> images,
    MetadataWriter writer,
    Quotas quotas,
    Optional<Policies> policies)
    implements Feature {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  static final Setting<Boolean> DELETE_TOPICS =
      DECLARE
          .ofBoolean("delete.topic.enable", true)
          .doc(
              "Whether topics can be deleted. The active controller decides, so give all"
                  + " controllers the same value.");

  /** The settings that this feature declares, for the node's catalog of settings. */
  public static final Declarations SETTINGS = DECLARE.build();

  /** Creates the feature of a node without policy plug-ins. */
  public TopicsFeature(
      Randomness randomness,
      LiveSettings settings,
      Supplier<ClusterImage> images,
      MetadataWriter writer,
      Quotas quotas) {
    this(randomness, settings, images, writer, quotas, Optional.empty());
  }

  @Override
  public List<Route<?>> routes() {
    Auditor auditor = new TopicChanges();
    return List.of(
        Route.forwarded(
                new CreateTopicsHandler(images, writer, settings, quotas, randomness, policies))
            .audited(auditor),
        Route.forwarded(new CreatePartitionsHandler(writer, quotas)).audited(auditor),
        Route.forwarded(new DeleteTopicsHandler(images, writer, settings.atStart(), quotas))
            .audited(auditor));
  }
}
