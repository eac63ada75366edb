package io.barnabas.console.jmx;

import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/** An MBean with its name. */
interface Bean {
  ObjectName objectName();

  /** Updates the rates and the recent quantiles. Called every {@link Meter#TICK_SECONDS}. */
  default void tick() {}

  /** Parses a name whose values are already valid or quoted. */
  static ObjectName named(String name) {
    try {
      return new ObjectName(name);
    } catch (MalformedObjectNameException e) {
      throw new IllegalArgumentException("Not the name of an MBean: " + name, e);
    }
  }
}
