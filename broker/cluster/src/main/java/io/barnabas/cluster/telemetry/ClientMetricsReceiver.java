package io.barnabas.cluster.telemetry;

import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.apache.kafka.common.InvalidRecordException;

/**
 * Receives the metrics that clients push (KIP-714). Implementations must be thread-safe and must
 * not block.
 */
@FunctionalInterface
public interface ClientMetricsReceiver {
  /**
   * Replaces all stored metrics of a client with those of a new push.
   *
   * @param metrics a serialized OpenTelemetry MetricsData message; the buffer must not be retained
   * @param isWanted selects by name the metrics to keep
   * @param forNanos how long the metrics are kept unless the client pushes again
   * @throws InvalidRecordException if the message is malformed
   */
  void receive(PushingClient client, ByteBuffer metrics, Predicate<String> isWanted, long forNanos);
}
