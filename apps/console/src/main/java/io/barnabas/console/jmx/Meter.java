package io.barnabas.console.jmx;

import io.barnabas.console.metrics.BeanKind;
import io.barnabas.world.Clock;
import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;

/** The MBean of a count and its rates. One thread ticks, others may read. */
final class Meter implements MeterMBean {
  /** The time between two calls of {@link #tick}. */
  static final int TICK_SECONDS = 5;

  private static final double SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ObjectName objectName;
  private final BeanKind.Meter kind;
  private final Clock clock;
  private final long beganNanos;
  private final double beganWith;
  private final MovingRate oneMinute;
  private final MovingRate fiveMinutes;
  private final MovingRate fifteenMinutes;

  Meter(ObjectName objectName, BeanKind.Meter kind, Clock clock) {
    this.objectName = objectName;
    this.kind = kind;
    this.clock = clock;
    beganNanos = clock.nanoTime();
    beganWith = kind.count().getAsDouble();
    oneMinute = new MovingRate(1, beganWith);
    fiveMinutes = new MovingRate(5, beganWith);
    fifteenMinutes = new MovingRate(15, beganWith);
  }

  /** Must be called every {@link #TICK_SECONDS}. */
  void tick() {
    double count = kind.count().getAsDouble();
    oneMinute.tick(count);
    fiveMinutes.tick(count);
    fifteenMinutes.tick(count);
  }

  private double inRateUnit(double perSecond) {
    return perSecond * kind.rateUnit().toNanos(1) / SECOND_NANOS;
  }

  @Override
  public long getCount() {
    return (long) kind.count().getAsDouble();
  }

  @Override
  public String getEventType() {
    return kind.eventType();
  }

  @Override
  public TimeUnit getRateUnit() {
    return kind.rateUnit();
  }

  @Override
  public double getMeanRate() {
    double seconds = (clock.nanoTime() - beganNanos) / SECOND_NANOS;
    return seconds > 0 ? inRateUnit((kind.count().getAsDouble() - beganWith) / seconds) : 0;
  }

  @Override
  public double getOneMinuteRate() {
    return inRateUnit(oneMinute.perSecond());
  }

  @Override
  public double getFiveMinuteRate() {
    return inRateUnit(fiveMinutes.perSecond());
  }

  @Override
  public double getFifteenMinuteRate() {
    return inRateUnit(fifteenMinutes.perSecond());
  }

  @Override
  public ObjectName objectName() {
    return objectName;
  }
}
