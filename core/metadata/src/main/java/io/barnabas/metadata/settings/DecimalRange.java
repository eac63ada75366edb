package io.barnabas.metadata.settings;

import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/**
 * A range validator for settings of type DOUBLE that also refuses NaN. Kafka's own ranges accept
 * NaN, because it is neither below nor above their ends.
 */
public final class DecimalRange implements Validator {
  private final Range range;

  private DecimalRange(Range range) {
    this.range = range;
  }

  /** Returns a validator that accepts the numbers between two bounds, both inclusive. */
  public static DecimalRange between(Number min, Number max) {
    return new DecimalRange(Range.between(min, max));
  }

  /** Returns a validator that accepts any number greater than or equal to the bound. */
  public static DecimalRange atLeast(Number min) {
    return new DecimalRange(Range.atLeast(min));
  }

  @Override
  public void ensureValid(String name, Object value) {
    if (value instanceof Double number && number.isNaN()) {
      throw new ConfigException(name, value, "Value must be a number");
    }
    range.ensureValid(name, value);
  }

  @Override
  public String toString() {
    return range.toString();
  }
}
