package io.barnabas.console.metrics;

import io.barnabas.replica.TrafficCounters;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * A metric with one value for the whole node.
 *
 * @param meaning one sentence for people
 * @param value the present value; never waits
 * @param byTopic the number that Kafka also reports by topic, if it does
 */
public record NodeMetric(
    KafkaName name,
    BeanKind kind,
    String meaning,
    DoubleSupplier value,
    Optional<TrafficCounters.Kind> byTopic) {
  NodeMetric(KafkaName name, BeanKind kind, String meaning, DoubleSupplier value) {
    this(name, kind, meaning, value, Optional.empty());
  }

  /** A metric that only grows. */
  static NodeMetric counter(
      KafkaName name, String eventType, String meaning, DoubleSupplier value) {
    return new NodeMetric(
        name, new BeanKind.Meter(eventType, TimeUnit.SECONDS, value), meaning, value);
  }

  /**
   * Returns this metric's Prometheus names: the usual jmx_exporter name, and that of
   * jmx-monitoring-stacks if it differs.
   */
  List<String> namesInPrometheus() {
    // A rate needs the suffix, because the plain name would stand for the meter's count.
    boolean isRate = kind instanceof BeanKind.Meter && !name.isCounter();
    String second = name.monitoringStacksName() + (isRate ? "_oneminuterate" : "");
    String first = name.prometheusName();
    return first.equals(second) ? List.of(first) : List.of(first, second);
  }

  /** The same metric, which Kafka also reports by topic. */
  NodeMetric byTopic(TrafficCounters.Kind number) {
    return new NodeMetric(name, kind, meaning, value, Optional.of(number));
  }
}
