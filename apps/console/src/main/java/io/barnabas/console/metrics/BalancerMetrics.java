package io.barnabas.console.metrics;

import io.barnabas.balancer.moves.CopyProgress;
import io.barnabas.metadata.BalancerImage;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.server.NodeParts;
import java.io.IOException;
import java.util.Optional;

/**
 * The metrics of the balancer. The active controller reports its state, and each broker the copies
 * that it receives.
 */
final class BalancerMetrics {
  private static final String PREFIX = "barnabas_balancer_";

  private BalancerMetrics() {}

  static void write(NodeParts parts, int nodeId, long nowMs, MetricText text) throws IOException {
    ClusterImage image = parts.controller().image();
    CopyProgress copies = CopyProgress.of(image, nodeId, parts.replicas()::sizeBytes, nowMs);
    double left = (double) copies.remainingBytes();
    gauge(text, "left_bytes", "Bytes that running and queued moves still copy to this node.", left);
    gauge(
        text,
        "left_seconds",
        "Time that these copies take at the present rate; NaN if none is running.",
        left == 0 ? 0 : copies.bytesPerSecond() == 0 ? Double.NaN : left / copies.bytesPerSecond());
    if (parts.controller().isActive()) {
      writeBalancerState(image.balancer(), text);
    }
  }

  private static void writeBalancerState(BalancerImage balancer, MetricText text)
      throws IOException {
    gauge(text, "running_moves", "Moves that have begun.", balancer.running().size());
    gauge(text, "queued_moves", "Moves that wait for their turn.", balancer.queued().size());
    gauge(text, "paused", "1 while the balancer is paused.", balancer.isPaused() ? 1 : 0);
    gauge(
        text,
        "maintenance_brokers",
        "Brokers in maintenance.",
        balancer.nodesMarked(BalancerImage.Mark.Kind.MAINTENANCE).size());
    Optional<Cause> stall = balancer.stall();
    text.begin(PREFIX + "stalled", MetricType.GAUGE, "1 while the balancer holds work back.");
    text.sample(
        Labels.of("cause", stall.map(it -> it.type().name()).orElse("NONE")),
        stall.isPresent() ? 1 : 0);
  }

  private static void gauge(MetricText text, String name, String meaning, double value)
      throws IOException {
    text.writeSingleSample(PREFIX + name, MetricType.GAUGE, meaning, value);
  }
}
