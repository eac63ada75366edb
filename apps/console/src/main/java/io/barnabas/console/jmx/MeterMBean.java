package io.barnabas.console.jmx;

import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;

/** The attributes of Kafka's MBeans for counts. JMX reads only public interfaces. */
public interface MeterMBean {
  /** The count since the node's start. */
  long getCount();

  String getEventType();

  TimeUnit getRateUnit();

  /** The rate since the node was ready. */
  double getMeanRate();

  double getOneMinuteRate();

  double getFiveMinuteRate();

  double getFifteenMinuteRate();

  ObjectName objectName();
}
