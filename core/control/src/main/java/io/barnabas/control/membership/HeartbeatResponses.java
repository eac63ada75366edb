package io.barnabas.control.membership;

import io.barnabas.control.Controller;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.BrokerHeartbeat.Heard;
import io.barnabas.world.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Responds to heartbeats, however slow the quorum is. The response may come from an outdated image,
 * which does no harm: a broker takes its roles from its own image. Only a refusal and the
 * permission to stop wait for the quorum. Thread-safe; never waits.
 */
final class HeartbeatResponses {
  /** After this time a broker is told its present state, while its change is still under way. */
  private static final long COMMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final Clock clock;
  private final Controller controller;

  /** The brokers that have a change under way. Each heartbeat repeats it, so one is enough. */
  private final Set<Integer> changing = ConcurrentHashMap.newKeySet();

  HeartbeatResponses(Clock clock, Controller controller) {
    this.clock = clock;
    this.controller = controller;
  }

  CompletableFuture<Heard> to(BrokerHeartbeat heartbeat, ClusterImage image) {
    Optional<Heard> present = heartbeat.undecided(image);
    if (present.isEmpty() || heartbeat.wantShutDown()) {
      return controller.submit(heartbeat);
    }
    if (heartbeat.decide(image, clock.wallTimeMillis()).records().isEmpty()
        || !changing.add(heartbeat.id())) {
      return CompletableFuture.completedFuture(present.get());
    }
    CompletableFuture<Heard> response =
        controller.submit(heartbeat).whenComplete((_, _) -> changing.remove(heartbeat.id())).copy();
    Clock.Timer timer = clock.schedule(COMMIT_NANOS, () -> response.complete(present.get()));
    return response.whenComplete((_, _) -> timer.cancel());
  }
}
