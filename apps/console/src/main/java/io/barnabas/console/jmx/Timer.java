package io.barnabas.console.jmx;

import io.barnabas.world.Clock;
import io.barnabas.world.Durations;
import java.util.concurrent.TimeUnit;

/**
 * An MBean with statistics of durations and the rate at which they occur. One thread calls {@link
 * #tick}, and others may read.
 */
final class Timer extends Histogram implements TimerMBean {
  private final Meter meter;

  Timer(String name, Durations durations, Clock clock) {
    super(name, durations);
    meter = Meter.ofNewCount(name, "calls", durations::count, clock);
  }

  @Override
  public void tick() {
    super.tick();
    meter.tick();
  }

  @Override
  public TimeUnit getLatencyUnit() {
    return TimeUnit.MILLISECONDS;
  }

  @Override
  public String getEventType() {
    return meter.getEventType();
  }

  @Override
  public TimeUnit getRateUnit() {
    return meter.getRateUnit();
  }

  @Override
  public double getMeanRate() {
    return meter.getMeanRate();
  }

  @Override
  public double getOneMinuteRate() {
    return meter.getOneMinuteRate();
  }

  @Override
  public double getFiveMinuteRate() {
    return meter.getFiveMinuteRate();
  }

  @Override
  public double getFifteenMinuteRate() {
    return meter.getFifteenMinuteRate();
  }
}
