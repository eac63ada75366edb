package io.barnabas.bench.micro;

import io.barnabas.balancer.plan.BalancePlan.Broker;
import io.barnabas.balancer.plan.BalancePlan.Partition;
import io.barnabas.balancer.plan.BalancePlan.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A lower bound of the bytes that any plan must move to empty the leaving brokers, or to leave the
 * numbers of replicas within one of each other, for each topic and in all. It ignores racks, and
 * what the brokers' choices mean for each other, so the best plan may move more.
 */
record LeastBytes(List<Broker> brokers, List<Partition> partitions) {
  long bound() {
    Map<String, List<Partition>> topics =
        partitions.stream().collect(Collectors.groupingBy(each -> each.id().topic()));
    long leaving = 0;
    long given = 0;
    for (Broker broker : brokers) {
      if (broker.status() == Status.LEAVING) {
        leaving += sum(sizesOn(broker, partitions));
      } else if (broker.status() == Status.ACTIVE) {
        given += mustGive(broker, topics);
      }
    }
    long fresh = brokers.stream().filter(each -> each.status() == Status.NEW).count();
    return leaving > 0 ? leaving : Math.max(given, fresh * mustTake(topics));
  }

  /** An old broker gives its smallest replicas beyond each topic's share, then beyond its own. */
  private long mustGive(Broker broker, Map<String, List<Partition>> topics) {
    List<Long> forced = new ArrayList<>();
    List<Long> optional = new ArrayList<>();
    for (List<Partition> topic : topics.values()) {
      List<Long> sizes = sizesOn(broker, topic);
      int least = Math.max(0, sizes.size() - Math.ceilDiv(replicas(topic), brokers.size()));
      int most = Math.max(least, sizes.size() - replicas(topic) / brokers.size());
      forced.addAll(sizes.subList(0, least));
      optional.addAll(sizes.subList(least, most));
    }
    int held = sizesOn(broker, partitions).size();
    return cheapest(forced, optional, held - Math.ceilDiv(replicas(partitions), brokers.size()));
  }

  /** A new broker takes the smallest partitions up to each topic's share, then up to its own. */
  private long mustTake(Map<String, List<Partition>> topics) {
    List<Long> forced = new ArrayList<>();
    List<Long> optional = new ArrayList<>();
    for (List<Partition> topic : topics.values()) {
      List<Long> sizes = topic.stream().map(Partition::sizeBytes).sorted().toList();
      int least = replicas(topic) / brokers.size();
      forced.addAll(sizes.subList(0, least));
      optional.addAll(sizes.subList(least, Math.ceilDiv(replicas(topic), brokers.size())));
    }
    return cheapest(forced, optional, replicas(partitions) / brokers.size());
  }

  private static long cheapest(List<Long> forced, List<Long> optional, int count) {
    return sum(forced)
        + sum(optional.stream().sorted().limit(Math.max(0, count - forced.size())).toList());
  }

  private static List<Long> sizesOn(Broker broker, List<Partition> among) {
    return among.stream()
        .filter(each -> each.replicas().contains(broker.id()))
        .map(Partition::sizeBytes)
        .sorted()
        .toList();
  }

  private static int replicas(List<Partition> among) {
    return among.stream().mapToInt(each -> each.replicas().size()).sum();
  }

  private static long sum(List<Long> sizes) {
    return sizes.stream().mapToLong(Long::longValue).sum();
  }
}
