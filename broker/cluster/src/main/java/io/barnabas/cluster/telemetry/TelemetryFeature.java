package io.barnabas.cluster.telemetry;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import io.barnabas.api.Feature;
import io.barnabas.api.Route;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.settings.Declarations;
import io.barnabas.settings.NodeSettings;
import io.barnabas.settings.Setting;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Asks clients for their metrics (KIP-714).
 *
 * @param receiver takes the metrics; if it is empty, the APIs are not served
 */
public record TelemetryFeature(
    World world,
    NodeSettings settings,
    Supplier<ClusterImage> images,
    Optional<ClientMetricsReceiver> receiver)
    implements Feature {
  private static final Declarations.Builder DECLARE = new Declarations.Builder();

  static final Setting<Integer> MAX_BYTES =
      DECLARE
          .ofInt("telemetry.max.bytes", 1 << 20, atLeast(1))
          .doc(
              LOW,
              "The most metrics that a client may push at once, both before and after"
                  + " decompression.");

  /** The settings that this feature declares, for the node's catalog of settings. */
  public static final Declarations SETTINGS = DECLARE.build();

  @Override
  public List<Route<?>> routes() {
    if (receiver.isEmpty()) {
      return List.of();
    }
    ClientTelemetry telemetry = new ClientTelemetry(world.clock(), images);
    return List.of(
        Route.local(new GetTelemetrySubscriptionsHandler(world.randomness(), settings, telemetry)),
        Route.local(
            new PushTelemetryHandler(
                world.clock(), settings.get(MAX_BYTES), telemetry, receiver.get())));
  }
}
