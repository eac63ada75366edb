package io.barnabas.console.jmx;

/**
 * How fast a number grows. The last minutes count, and old growth counts less and less, as in
 * Kafka's rates. One thread ticks, others may read.
 */
final class MovingRate {
  private static final double SECONDS_PER_MINUTE = 60;

  /** The part of the newest growth in the rate. */
  private final double weight;

  private double last;
  private boolean hasTicked;
  private volatile double perSecond;

  MovingRate(int minutes, double value) {
    weight = 1 - Math.exp(-Meter.TICK_SECONDS / SECONDS_PER_MINUTE / minutes);
    last = value;
  }

  /** Takes the number as it is now. */
  void tick(double value) {
    double newest = (value - last) / Meter.TICK_SECONDS;
    perSecond = hasTicked ? perSecond + weight * (newest - perSecond) : newest;
    hasTicked = true;
    last = value;
  }

  double perSecond() {
    return perSecond;
  }
}
