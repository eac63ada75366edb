package io.barnabas.cluster.telemetry;

import io.barnabas.api.Feature;
import io.barnabas.api.Route;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.settings.NodeSettings;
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
                world.clock(), settings.telemetryMaxBytes(), telemetry, receiver.get())));
  }
}
