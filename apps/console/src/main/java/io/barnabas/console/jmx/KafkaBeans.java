package io.barnabas.console.jmx;

import io.barnabas.console.metrics.BeanKind;
import io.barnabas.console.metrics.EarlyMetrics;
import io.barnabas.console.metrics.NodeMetric;
import io.barnabas.console.metrics.NodeMetrics;
import io.barnabas.server.NodeWatch;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers Kafka's MBeans if the JVM was started with an agent that can read them. Other nodes
 * save the memory and the time that the JVM's management takes.
 */
public final class KafkaBeans implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaBeans.class);

  /** The options of the JVM that begin with one of these start such an agent. */
  private static final List<String> AGENTS =
      List.of("-Dcom.sun.management.jmxremote", "-javaagent:");

  private final List<Meter> meters = new ArrayList<>();
  private final World world;
  private final Signal signal;

  private KafkaBeans(World world) {
    this.world = world;
    signal = new Signal(world);
  }

  /** Registers the MBeans of a node that serves, if there is an agent. */
  public static void registerIfRead(World world, NodeWatch watch) {
    boolean isRead =
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(option -> AGENTS.stream().anyMatch(option::startsWith));
    if (isRead) {
      var _ = register(world, watch);
    }
  }

  static KafkaBeans register(World world, NodeWatch watch) {
    List<NodeMetric> metrics = new ArrayList<>(EarlyMetrics.of(world, watch));
    watch.parts().ifPresent(parts -> metrics.addAll(NodeMetrics.of(parts, world.counters())));
    KafkaBeans beans = new KafkaBeans(world);
    metrics.forEach(beans::register);
    world.threads().startVirtual("barnabas-mbeans", beans::measure);
    return beans;
  }

  private void register(NodeMetric metric) {
    try {
      ObjectName name = new ObjectName(metric.name().ofBean());
      ManagementFactory.getPlatformMBeanServer().registerMBean(bean(name, metric), name);
    } catch (JMException e) {
      LOG.warn("The MBean {} cannot be registered", metric.name().ofBean(), e);
    }
  }

  private Object bean(ObjectName name, NodeMetric metric) {
    return switch (metric.kind()) {
      case BeanKind.Gauge type -> new Gauge(name, type, metric.value());
      case BeanKind.Meter kind -> {
        Meter meter = new Meter(name, kind, world.clock());
        meters.add(meter);
        yield meter;
      }
    };
  }

  private void measure() {
    while (signal.goesOnAfter(TimeUnit.SECONDS.toNanos(Meter.TICK_SECONDS))) {
      meters.forEach(Meter::tick);
    }
  }

  @Override
  public void close() {
    signal.close();
  }
}
