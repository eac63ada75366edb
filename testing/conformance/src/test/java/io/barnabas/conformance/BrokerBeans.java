package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.tools.attach.VirtualMachine;
import io.barnabas.harness.BrokerProcess;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** The MBeans of a broker's process. */
final class BrokerBeans implements Closeable {
  private final JMXConnector connector;
  private final MBeanServerConnection server;

  private BrokerBeans(JMXConnector connector) throws IOException {
    this.connector = connector;
    server = connector.getMBeanServerConnection();
  }

  /** Connects to a process of this machine and user. */
  @SuppressWarnings("BanJNDI") // The test started the process that it trusts.
  static BrokerBeans of(BrokerProcess broker) throws Exception {
    VirtualMachine machine = VirtualMachine.attach(Long.toString(broker.pid()));
    try {
      return new BrokerBeans(
          JMXConnectorFactory.connect(new JMXServiceURL(machine.startLocalManagementAgent())));
    } finally {
      machine.detach();
    }
  }

  /** What a metric has counted so far. */
  long count(String type, String name) throws Exception {
    return number(type, name, "Count");
  }

  /** The same for a topic; 0 if the metric has counted nothing there, as it has no bean then. */
  long countOfTopic(String type, String name, String topic) throws Exception {
    String ofTopic = name + ",topic=" + topic;
    return server.isRegistered(bean(type, ofTopic)) ? count(type, ofTopic) : 0;
  }

  /** The present value of a metric. */
  long value(String type, String name) throws Exception {
    return number(type, name, "Value");
  }

  /** Whether an MBean matches a name or a pattern, given without {@code kafka.} before it. */
  boolean has(String pattern) throws Exception {
    return !server.queryNames(new ObjectName("kafka." + pattern), null).isEmpty();
  }

  void await(String pattern) throws Exception {
    Await.until(pattern + " is registered", 60_000, () -> has(pattern));
  }

  /** An attribute of the MBean, once that is registered. */
  Object attribute(String name, String attribute) throws Exception {
    await(name);
    return server.getAttribute(new ObjectName("kafka." + name), attribute);
  }

  /**
   * What an MBean offers, in the order of the names: attributes with their types, the type of the
   * value, texts and units, operations.
   */
  String offer(String name) throws Exception {
    ObjectName bean = new ObjectName("kafka." + name);
    MBeanInfo info = server.getMBeanInfo(bean);
    List<String> all = new ArrayList<>();
    for (MBeanAttributeInfo each : info.getAttributes()) {
      Object value = server.getAttribute(bean, each.getName());
      String about =
          switch (value) {
            case String text -> "=" + text;
            case TimeUnit unit -> "=" + unit;
            default -> " of " + value.getClass().getSimpleName();
          };
      all.add(each.getName() + " " + each.getType().replaceFirst(".*\\.", "") + about);
    }
    for (MBeanOperationInfo each : info.getOperations()) {
      if (each.getName().equals("values")) {
        // Kafka's histograms return their samples here. Barnabas keeps buckets, and no samples.
        continue;
      }
      assertThat(server.invoke(bean, each.getName(), null, null)).isEqualTo(bean);
      all.add(each.getName() + "()");
    }
    return all.stream().sorted().collect(Collectors.joining(", "));
  }

  private long number(String type, String name, String attribute) throws Exception {
    return ((Number) server.getAttribute(bean(type, name), attribute)).longValue();
  }

  private static ObjectName bean(String type, String name) throws Exception {
    return new ObjectName("kafka.%s,name=%s".formatted(type, name));
  }

  @Override
  public void close() throws IOException {
    connector.close();
  }
}
