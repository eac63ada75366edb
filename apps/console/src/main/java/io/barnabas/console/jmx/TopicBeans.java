package io.barnabas.console.jmx;

import static io.barnabas.console.metrics.BeanKind.Gauge.INTEGER;
import static io.barnabas.console.metrics.BeanKind.Gauge.LONG;

import io.barnabas.console.metrics.BeanKind;
import io.barnabas.console.metrics.NodeMetric;
import io.barnabas.replica.Replica;
import io.barnabas.replica.TrafficCounters;
import io.barnabas.replica.manager.ReplicationHealth;
import io.barnabas.server.NodeParts;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** The MBeans of the topics with traffic on this node, and of its replicas. */
final class TopicBeans {
  private final NodeParts parts;
  private final List<NodeMetric> ofNode;
  private final Clock clock;

  /**
   * Creates the source of topic and partition MBeans, without registering any.
   *
   * @param ofNode the node's metrics, of which some also exist by topic
   */
  TopicBeans(NodeParts parts, List<NodeMetric> ofNode, Clock clock) {
    this.parts = parts;
    this.ofNode = ofNode;
    this.clock = clock;
  }

  /** The MBeans that should exist now, those of topics first. */
  List<BeanSet> current() {
    List<BeanSet> all = new ArrayList<>();
    Map<String, Uuid> ids = parts.controller().image().topicIds();
    parts
        .replicas()
        .traffic()
        .forEachTopic((topic, _) -> {
          Uuid id = ids.get(topic);
          if (id != null) {
            all.add(new BeanSet(id, () -> traffic(topic)));
          }
        });
    for (Replica replica : parts.replicas().all()) {
      TopicIdPartition id = replica.id();
      all.add(new BeanSet(id, () -> partition(id)));
    }
    return all;
  }

  private List<Bean> traffic(String topic) {
    TrafficCounters traffic = parts.replicas().traffic();
    List<Bean> all = new ArrayList<>();
    for (NodeMetric each : ofNode) {
      if (each.byTopic().isPresent() && each.kind() instanceof BeanKind.Meter meter) {
        TrafficCounters.Kind kind = each.byTopic().get();
        String name = each.name().mbeanName() + ",topic=" + topic;
        all.add(
            Meter.ofNewCount(
                name, meter.eventType(), () -> (double) traffic.ofTopic(topic, kind), clock));
      }
    }
    return all;
  }

  private List<Bean> partition(TopicIdPartition id) {
    return List.of(
        logGauge(id, "Size", LONG, it -> it.log().sizeBytes()),
        logGauge(id, "LogStartOffset", LONG, it -> it.log().view().logStartOffset()),
        logGauge(id, "LogEndOffset", LONG, it -> it.log().view().logEndOffset()),
        logGauge(id, "NumLogSegments", INTEGER, it -> it.log().segmentCount()),
        gauge(
            "cluster:type=Partition,name=LastStableOffsetLag",
            id,
            LONG,
            it -> Math.max(0, it.highWatermark() - it.lastStableOffset())),
        leaderOnlyGauge(id, "ReplicasCount", ReplicationHealth::replicas),
        leaderOnlyGauge(id, "InSyncReplicasCount", ReplicationHealth::inSync),
        leaderOnlyGauge(id, "UnderReplicated", it -> it.isUnderReplicated() ? 1 : 0),
        leaderOnlyGauge(id, "UnderMinIsr", it -> it.isUnderMinIsr() ? 1 : 0),
        leaderOnlyGauge(id, "AtMinIsr", it -> it.isAtMinIsr() ? 1 : 0));
  }

  private Bean logGauge(
      TopicIdPartition id, String name, BeanKind.Gauge type, ToLongFunction<Replica> value) {
    return gauge("log:type=Log,name=" + name, id, type, value);
  }

  /**
   * Creates a partition gauge that only the leader reports. As in Kafka, followers report 0, so
   * that each partition counts once in the cluster.
   */
  private Bean leaderOnlyGauge(
      TopicIdPartition id, String name, Function<ReplicationHealth, Integer> value) {
    return gauge(
        "cluster:type=Partition,name=" + name,
        id,
        INTEGER,
        it -> ReplicationHealth.of(it).map(value).orElse(0));
  }

  /**
   * Creates a gauge for one replica. It looks the replica up on each read, because a repair or a
   * move between disks replaces that object.
   */
  private Bean gauge(
      String name, TopicIdPartition id, BeanKind.Gauge type, ToLongFunction<Replica> value) {
    return new Gauge(
        "kafka." + name + ",topic=" + id.topic() + ",partition=" + id.partition(),
        type,
        () -> parts.replicas().get(id).map(value::applyAsLong).orElse(0L).doubleValue());
  }
}
