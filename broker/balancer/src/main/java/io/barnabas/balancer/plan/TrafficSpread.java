package io.barnabas.balancer.plan;

import io.barnabas.balancer.plan.BalancePlan.Goal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Relieves the brokers that lead the most traffic. Such a broker swaps the leadership of a busy
 * partition for that of an idle one of the same topic, so all counts stay, and nothing is copied.
 * Only partitions that may move are counted.
 */
final class TrafficSpread {
  /**
   * The factor by which the traffic that a broker leads may exceed the mean before the broker is
   * relieved.
   */
  private static final double TOLERANCE = 1.1;

  /**
   * The minimum traffic that a swap of leaders must shift. Smaller gains are noise, and not worth a
   * change of leaders.
   */
  private static final long MIN_GAIN_BYTES_PER_SECOND = 1 << 20;

  private final PlannedCluster placement;
  private final Map<PlannedBroker, Long> traffic = new HashMap<>();

  TrafficSpread(PlannedCluster placement) {
    this.placement = placement;
    placement
        .movablePartitions()
        .forEach(each -> traffic.merge(leader(each), rate(each), Long::sum));
  }

  /**
   * Plans the swaps of leaders that relieve busy brokers. It considers each partition once, topic
   * by topic, the busiest first.
   */
  void run() {
    double limit =
        TOLERANCE
            * placement.activeBrokers().stream().mapToLong(this::trafficLedBy).average().orElse(0);
    for (PlannedTopic topic : placement.topics()) {
      List<PlannedPartition> idlestFirst = new ArrayList<>(topic.partitions());
      idlestFirst.sort(Comparator.comparingLong(TrafficSpread::rate));
      for (PlannedPartition busy : idlestFirst.reversed()) {
        if (rate(busy) >= MIN_GAIN_BYTES_PER_SECOND
            && leader(busy).isActive()
            && trafficLedBy(leader(busy)) > limit) {
          relieve(busy, idlestFirst);
        }
      }
    }
  }

  private void relieve(PlannedPartition busy, List<PlannedPartition> idlestFirst) {
    PlannedBroker from = leader(busy);
    for (PlannedPartition idle : idlestFirst) {
      long gain = rate(busy) - rate(idle);
      if (gain < MIN_GAIN_BYTES_PER_SECOND) {
        return;
      }
      PlannedBroker to = leader(idle);
      if (to.isActive()
          && trafficLedBy(to) + gain + MIN_GAIN_BYTES_PER_SECOND <= trafficLedBy(from)
          && busy.replicas().contains(to)
          && idle.replicas().contains(from)
          && placement.mayChange(List.of(busy, idle))) {
        String reason =
            "broker %s leads %s MiB/s of traffic, broker %s leads %s"
                .formatted(from.id(), trafficLedBy(from) >> 20, to.id(), trafficLedBy(to) >> 20);
        placement.change(busy, busy.replicasWithLeader(to), Goal.TRAFFIC, from.id(), reason);
        placement.change(idle, idle.replicasWithLeader(from), Goal.TRAFFIC, from.id(), reason);
        traffic.merge(from, -gain, Long::sum);
        traffic.merge(to, gain, Long::sum);
        return;
      }
    }
  }

  private long trafficLedBy(PlannedBroker broker) {
    return traffic.getOrDefault(broker, 0L);
  }

  private static PlannedBroker leader(PlannedPartition partition) {
    return partition.replicas().getFirst();
  }

  private static long rate(PlannedPartition partition) {
    return partition.given().bytesPerSecond();
  }
}
