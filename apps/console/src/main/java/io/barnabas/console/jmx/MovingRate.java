package io.barnabas.console.jmx;

/**
 * An exponentially weighted moving average of a counter's growth per second, as in Kafka's
 * one-minute rates. One thread calls {@link #tick}, and others may read.
 */
final class MovingRate {
  private static final double SECONDS_PER_MINUTE = 60;

  /** The weight of the newest interval in the moving average, between 0 and 1. */
  private final double weight;

  private double last;
  private boolean hasTicked;
  private volatile double perSecond;

  MovingRate(int minutes, double value) {
    weight = 1 - Math.exp(-Meter.TICK_SECONDS / SECONDS_PER_MINUTE / minutes);
    last = value;
  }

  /**
   * Updates the moving average with the counter's current value. It is called once per tick
   * interval.
   */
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
