package io.barnabas.console.jmx;

import javax.management.ObjectName;

/** The attributes of Kafka's MBeans for present values. JMX reads only public interfaces. */
public interface GaugeMBean {
  Object getValue();

  ObjectName objectName();
}
