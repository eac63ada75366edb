package io.barnabas.metadata.settings;

import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/**
 * The range of a setting of the type DOUBLE. The library's ranges let NaN through, which is neither
 * below nor above their ends.
 */
public final class DecimalRange implements Validator {
  private final Range range;

  private DecimalRange(Range range) {
    this.range = range;
  }

  /** Both ends included. */
  public static DecimalRange between(Number least, Number most) {
    return new DecimalRange(Range.between(least, most));
  }

  /** Any number from that on. */
  public static DecimalRange atLeast(Number least) {
    return new DecimalRange(Range.atLeast(least));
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
