package io.barnabas.console.jmx;

import javax.management.ObjectName;

/**
 * The attributes of Kafka's MBeans for durations, in milliseconds. JMX reads only public
 * interfaces.
 */
public interface HistogramMBean {
  long getCount();

  double getMin();

  double getMax();

  double getMean();

  double getStdDev();

  double get50thPercentile();

  double get75thPercentile();

  double get95thPercentile();

  double get98thPercentile();

  double get99thPercentile();

  double get999thPercentile();

  ObjectName objectName();
}
