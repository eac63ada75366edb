package io.barnabas.cluster.telemetry;

import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.apache.kafka.common.InvalidRecordException;

/** Takes the metrics that clients push. Thread-safe; must not wait. */
@FunctionalInterface
public interface ClientMetricsReceiver {
  /**
   * Replaces all metrics of a client.
   *
   * @param metrics a message MetricsData of OpenTelemetry; not to be kept
   * @param isWanted by the name of a metric; the others are dropped
   * @param forNanos the time after which the client is gone, unless it pushes again
   * @throws InvalidRecordException if the message is malformed
   */
  void receive(PushingClient client, ByteBuffer metrics, Predicate<String> isWanted, long forNanos);
}
