package io.barnabas.console.jmx;

import io.barnabas.console.metrics.BeanKind;
import java.util.function.DoubleSupplier;
import javax.management.ObjectName;

/** The MBean of a present value. */
record Gauge(ObjectName objectName, BeanKind.Gauge type, DoubleSupplier value)
    implements GaugeMBean, Bean {
  Gauge(String name, BeanKind.Gauge type, DoubleSupplier value) {
    this(Bean.named(name), type, value);
  }

  @Override
  public Object getValue() {
    return type.of(value.getAsDouble());
  }
}
