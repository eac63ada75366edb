package io.barnabas.console.jmx;

import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;

/** The attributes of Kafka's MBeans for counts. JMX reads only public interfaces. */
public interface MeterMBean {
  /** The count since the node's start. */
  long getCount();

  /** The kind of event that is counted. */
  String getEventType();

  /** The time that the rates are for. */
  TimeUnit getRateUnit();

  /** The rate since the node was ready. */
  double getMeanRate();

  /** The rate of the last minute. */
  double getOneMinuteRate();

  /** The rate of the last five minutes. */
  double getFiveMinuteRate();

  /** The rate of the last fifteen minutes. */
  double getFifteenMinuteRate();

  /** The name of this MBean. */
  ObjectName objectName();
}
