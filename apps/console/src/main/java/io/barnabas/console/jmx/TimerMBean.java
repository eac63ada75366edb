package io.barnabas.console.jmx;

import java.util.concurrent.TimeUnit;

/** The attributes of Kafka's MBeans for durations with their rates. */
public interface TimerMBean extends HistogramMBean, MeterMBean {
  TimeUnit getLatencyUnit();
}
