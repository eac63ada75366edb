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
  private static final long LEAST_GAIN_BYTES_PER_SECOND = 1 << 20;

  private final PlannedCluster placement;
  private final Map<PlannedBroker, Long> traffic = new HashMap<>();

  TrafficSpread(PlannedCluster placement) {
    this.placement = placement;
    placement.movable().forEach(each -> traffic.merge(leader(each), rate(each), Long::sum));
  }

  /**
   * Plans the swaps of leaders that relieve busy brokers. It considers each partition once, topic
   * by topic, the busiest first.
   */
  void run() {
    double limit = TOLERANCE * placement.active().stream().mapToLong(this::of).average().orElse(0);
    for (PlannedTopic topic : placement.topics()) {
      List<PlannedPartition> idlestFirst = new ArrayList<>(topic.partitions());
      idlestFirst.sort(Comparator.comparingLong(TrafficSpread::rate));
      for (PlannedPartition busy : idlestFirst.reversed()) {
        if (rate(busy) >= LEAST_GAIN_BYTES_PER_SECOND
            && leader(busy).isActive()
            && of(leader(busy)) > limit) {
          relieve(busy, idlestFirst);
        }
      }
    }
  }

  private void relieve(PlannedPartition busy, List<PlannedPartition> idlestFirst) {
    PlannedBroker from = leader(busy);
    for (PlannedPartition idle : idlestFirst) {
      long gain = rate(busy) - rate(idle);
      if (gain < LEAST_GAIN_BYTES_PER_SECOND) {
        return;
      }
      PlannedBroker to = leader(idle);
      if (to.isActive()
          && of(to) + gain + LEAST_GAIN_BYTES_PER_SECOND <= of(from)
          && busy.replicas().contains(to)
          && idle.replicas().contains(from)
          && placement.mayChange(List.of(busy, idle))) {
        String reason =
            "broker %s leads %s MiB/s of traffic, broker %s leads %s"
                .formatted(from.id(), of(from) >> 20, to.id(), of(to) >> 20);
        placement.change(busy, busy.ledBy(to), Goal.TRAFFIC, from.id(), reason);
        placement.change(idle, idle.ledBy(from), Goal.TRAFFIC, from.id(), reason);
        traffic.merge(from, -gain, Long::sum);
        traffic.merge(to, gain, Long::sum);
        return;
      }
    }
  }

  private long of(PlannedBroker broker) {
    return traffic.getOrDefault(broker, 0L);
  }

  private static PlannedBroker leader(PlannedPartition partition) {
    return partition.replicas().getFirst();
  }

  private static long rate(PlannedPartition partition) {
    return partition.given().bytesPerSecond();
  }
}
