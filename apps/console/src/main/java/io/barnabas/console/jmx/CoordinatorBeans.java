package io.barnabas.console.jmx;

import static io.barnabas.console.metrics.BeanKind.Gauge.LONG;

import io.barnabas.console.metrics.GroupMetrics;
import io.barnabas.console.metrics.RecentTimes;
import io.barnabas.server.NodeParts;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.internals.Topic;

/** The MBeans of the group and transaction coordinators. */
record CoordinatorBeans(World world, NodeParts parts) {
  private static final String OF_GROUPS = "kafka.server:type=group-coordinator-metrics";
  private static final String CLASSIC_GROUPS =
      "kafka.coordinator.group:type=GroupMetadataManager,name=NumGroups";

  List<Bean> all() {
    List<Bean> all = new ArrayList<>();
    all.add(loadTimes(OF_GROUPS, Topic.GROUP_METADATA_TOPIC_NAME));
    all.add(
        loadTimes(
            "kafka.server:type=transaction-coordinator-metrics",
            Topic.TRANSACTION_STATE_TOPIC_NAME));
    for (GroupType type :
        List.of(GroupType.CLASSIC, GroupType.CONSUMER, GroupType.SHARE, GroupType.STREAMS)) {
      all.add(
          new MetricGroup(
              OF_GROUPS + ",protocol=" + type.name().toLowerCase(Locale.ROOT),
              () -> Map.of("group-count", GroupMetrics.count(parts, type, List.of()))));
    }
    all.add(classicGroups(CLASSIC_GROUPS, List.of()));
    for (String state : GroupMetrics.CLASSIC_STATES) {
      all.add(classicGroups(CLASSIC_GROUPS + state, List.of(state)));
    }
    return all;
  }

  private Bean classicGroups(String name, List<String> states) {
    return new Gauge(
        name, LONG, () -> (double) GroupMetrics.count(parts, GroupType.CLASSIC, states));
  }

  private Bean loadTimes(String name, String topic) {
    RecentTimes recent = new RecentTimes(world.counters(), world.clock()::nanoTime);
    Mutex reading = new Mutex();
    return new MetricGroup(
        name,
        () -> {
          RecentTimes.Period loads = reading.locked(() -> recent.of("coordinator-load", topic));
          return Map.of(
              "partition-load-time-avg", loads.averageMs(),
              "partition-load-time-max", loads.maxMs());
        });
  }
}
