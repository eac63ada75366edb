package io.barnabas.console.jmx;

import io.barnabas.console.metrics.BeanKind;
import io.barnabas.world.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import javax.management.ObjectName;

/**
 * An MBean with an event count and its mean and moving rates, like Kafka's meters. One thread calls
 * {@link #tick}, and others may read.
 */
final class Meter implements MeterMBean, Bean {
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

  /** Creates a meter whose rates exclude the events counted before now. */
  Meter(ObjectName objectName, BeanKind.Meter kind, Clock clock) {
    this(objectName, kind, clock, clock.nanoTime(), kind.count().getAsDouble());
  }

  /** A meter for a count that was still 0 one tick ago. Its rates include the first events. */
  static Meter ofNewCount(String name, String eventType, DoubleSupplier count, Clock clock) {
    var kind = new BeanKind.Meter(eventType, TimeUnit.SECONDS, count);
    long lastTickNanos = clock.nanoTime() - TimeUnit.SECONDS.toNanos(TICK_SECONDS);
    return new Meter(Bean.named(name), kind, clock, lastTickNanos, 0);
  }

  private Meter(
      ObjectName objectName, BeanKind.Meter kind, Clock clock, long beganNanos, double beganWith) {
    this.objectName = objectName;
    this.kind = kind;
    this.clock = clock;
    this.beganNanos = beganNanos;
    this.beganWith = beganWith;
    oneMinute = new MovingRate(1, beganWith);
    fiveMinutes = new MovingRate(5, beganWith);
    fifteenMinutes = new MovingRate(15, beganWith);
  }

  @Override
  public void tick() {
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
