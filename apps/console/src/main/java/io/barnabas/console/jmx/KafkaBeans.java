package io.barnabas.console.jmx;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.console.metrics.BeanKind;
import io.barnabas.console.metrics.EarlyMetrics;
import io.barnabas.console.metrics.NodeMetric;
import io.barnabas.console.metrics.NodeMetrics;
import io.barnabas.server.NodeParts;
import io.barnabas.server.NodeWatch;
import io.barnabas.world.Clock;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.management.MBeanServer;

/**
 * Registers Kafka's MBeans if the JVM was started with an agent that can read them. Other nodes
 * save the memory and the time that the JVM's management takes. The MBeans read the node's own
 * counters, so no request updates them. A thread follows the topics, partitions and APIs in use.
 */
public final class KafkaBeans {
  /**
   * The prefixes of the JVM options that start a JMX agent or a Java agent, which could read
   * MBeans.
   */
  private static final List<String> AGENTS =
      List.of("-Dcom.sun.management.jmxremote", "-javaagent:");

  private KafkaBeans() {}

  /**
   * Registers the MBeans of a node that serves, if there is an agent. They last as long as the
   * process.
   */
  public static void registerIfAgentPresent(World world, int nodeId, NodeWatch watch) {
    boolean isRead =
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(option -> AGENTS.stream().anyMatch(option::startsWith));
    if (isRead) {
      watch.parts().ifPresent(parts -> register(world, nodeId, watch, parts));
    }
  }

  private static void register(World world, int nodeId, NodeWatch watch, NodeParts parts) {
    List<NodeMetric> metrics = new ArrayList<>(EarlyMetrics.of(world, watch));
    metrics.addAll(NodeMetrics.of(parts, world.counters()));
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    BeanRegistry totals = new BeanRegistry(server, Optional.empty());
    totals.update(
        metrics.stream()
            .map(it -> new BeanSet(it.name(), () -> List.of(bean(it, world.clock()))))
            .toList());
    Runnable follow =
        () -> {
          NodeBeans node = new NodeBeans(world, nodeId, parts);
          TopicBeans topics = new TopicBeans(parts, metrics, world.clock());
          BeanRegistry ofNode = new BeanRegistry(server, Optional.empty());
          BeanRegistry ofTopics =
              new BeanRegistry(server, Optional.of(world.heap().of(SharedDeclarations.MBEANS)));
          Signal pause = new Signal(world);
          long tickNanos = world.clock().nanoTime();
          while (true) {
            ofNode.update(node.current());
            ofTopics.update(topics.current());
            ofNode.tick();
            ofTopics.tick();
            // The rates assume evenly spaced ticks, however long the update has taken.
            tickNanos += TimeUnit.SECONDS.toNanos(Meter.TICK_SECONDS);
            pause.pause(Math.max(0, tickNanos - world.clock().nanoTime()));
            totals.tick();
          }
        };
    // Registering many MBeans takes long, and must not occupy a carrier of virtual threads.
    world.threads().startPlatform("barnabas-mbeans", follow);
  }

  private static Bean bean(NodeMetric metric, Clock clock) {
    String name = metric.name().mbeanName();
    return switch (metric.kind()) {
      case BeanKind.Gauge type -> new Gauge(name, type, metric.value());
      case BeanKind.Meter kind -> new Meter(Bean.named(name), kind, clock);
    };
  }
}
