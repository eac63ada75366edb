package io.barnabas.control.membership;

import io.barnabas.control.Controller;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.BrokerHeartbeat.Response;
import io.barnabas.world.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Responds to broker heartbeats promptly, however slow the quorum is. The response may come from an
 * outdated image, which does no harm, because a broker takes its roles from its own image. Only a
 * refusal and the permission to shut down wait for the quorum. Thread-safe; never blocks.
 */
final class HeartbeatResponses {
  /**
   * How long a heartbeat waits for its metadata change to be committed. After that the response
   * reports the broker's current state, and the change continues.
   */
  private static final long COMMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Clock clock;
  private final Controller controller;

  /**
   * The brokers whose heartbeat has caused a metadata change that is not committed yet. Later
   * heartbeats would ask for the same change, so they submit no further command.
   */
  private final Set<Integer> changing = ConcurrentHashMap.newKeySet();

  HeartbeatResponses(Clock clock, Controller controller) {
    this.clock = clock;
    this.controller = controller;
  }

  CompletableFuture<Response> respondTo(BrokerHeartbeat heartbeat, ClusterImage image) {
    Optional<Response> present = heartbeat.provisionalResponse(image);
    if (present.isEmpty() || heartbeat.wantShutDown()) {
      return controller.submit(heartbeat);
    }
    if (heartbeat.decide(image, clock.wallTimeMillis()).records().isEmpty()
        || !changing.add(heartbeat.id())) {
      return CompletableFuture.completedFuture(present.get());
    }
    CompletableFuture<Response> response =
        controller.submit(heartbeat).whenComplete((_, _) -> changing.remove(heartbeat.id())).copy();
    Clock.Timer timer = clock.schedule(COMMIT_NANOS, () -> response.complete(present.get()));
    return response.whenComplete((_, _) -> timer.cancel());
  }
}
