package io.barnabas.console.metrics;

import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/** The kind of a metric's MBean in Apache Kafka. It decides the attributes and their types. */
public sealed interface BeanKind {
  /** An MBean with the attribute Value, which always has the same type. */
  enum Gauge implements BeanKind {
    BYTE,
    INTEGER,
    LONG,
    DOUBLE;

    public Number of(double value) {
      return switch (this) {
        case BYTE -> (byte) value;
        case INTEGER -> (int) value;
        case LONG -> (long) value;
        case DOUBLE -> value;
      };
    }
  }

  /**
   * An MBean with a count and its rates.
   *
   * @param eventType the attribute EventType: the kind of event
   * @param rateUnit the attribute RateUnit: the time that the rates are for
   * @param count the present count, which only grows; never waits
   */
  record Meter(String eventType, TimeUnit rateUnit, DoubleSupplier count) implements BeanKind {}
}
