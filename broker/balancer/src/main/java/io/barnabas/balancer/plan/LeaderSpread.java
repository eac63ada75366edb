package io.barnabas.balancer.plan;

import io.barnabas.balancer.plan.BalancePlan.Goal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Evens out the preferred leaders by reordering replicas, which copies nothing: within each topic,
 * and then in the whole cluster, by changes that leave the topics as even as they are. Where two
 * brokers share no partition, leadership is passed along a chain of others. In a fill only new
 * brokers get or give leaders, up to their share.
 */
final class LeaderSpread {
  private final PlannedCluster placement;
  private final boolean isFill;

  LeaderSpread(PlannedCluster placement) {
    this.placement = placement;
    isFill = placement.activeBrokers().stream().anyMatch(PlannedBroker::isNew);
  }

  void run() {
    boolean hasChanged = true;
    while (hasChanged) {
      hasChanged = false;
      for (PlannedTopic topic : placement.topics()) {
        hasChanged |=
            topic.mayBeUneven()
                && new Round(topic.partitions(), topic::leadersOn, Optional.of(topic)).run();
      }
      hasChanged |=
          new Round(placement.movablePartitions(), PlannedBroker::leaders, Optional.empty()).run();
    }
  }

  /**
   * One pass that evens out the preferred leaders of one topic, or of the whole cluster if the
   * topic is empty.
   */
  private final class Round {
    private final Map<PlannedBroker, Set<PlannedPartition>> led = new LinkedHashMap<>();
    private final ToIntFunction<PlannedBroker> count;
    private final Optional<PlannedTopic> topic;
    private final int share;

    Round(
        List<PlannedPartition> partitions,
        ToIntFunction<PlannedBroker> count,
        Optional<PlannedTopic> topic) {
      this.count = count;
      this.topic = topic;
      share =
          placement.activeBrokers().stream().mapToInt(count).sum()
              / Math.max(1, placement.activeBrokers().size());
      // Partitions that move anyway come first, so that few others have to change.
      partitions.stream().filter(PlannedPartition::isChanged).forEach(this::offer);
      partitions.forEach(this::offer);
    }

    private void offer(PlannedPartition partition) {
      ledBy(partition.replicas().getFirst()).add(partition);
    }

    private Set<PlannedPartition> ledBy(PlannedBroker broker) {
      return led.computeIfAbsent(broker, _ -> new LinkedHashSet<>());
    }

    boolean run() {
      List<PlannedBroker> givers =
          new ArrayList<>(led.keySet().stream().filter(PlannedBroker::isActive).toList());
      Comparator<PlannedBroker> byLeaders =
          Comparator.comparingInt(count).thenComparingInt(PlannedBroker::leaders);
      boolean hasChanged = false;
      while (!givers.isEmpty()) {
        PlannedBroker from = givers.stream().max(byLeaders).orElseThrow();
        int least = placement.activeBrokers().stream().mapToInt(count).min().orElseThrow();
        if (count.applyAsInt(from) - least < 2) {
          break;
        }
        Map<PlannedBroker, PlannedPartition> reachedBy = new HashMap<>();
        Optional<PlannedBroker> to = search(from, least, reachedBy);
        if (to.isEmpty()) {
          // The brokers reachable from this one lead no more than it does and reach no others, so
          // they can be skipped too.
          givers.remove(from);
          givers.removeIf(each -> reachedBy.containsKey(each) && !each.isNew() && !from.isNew());
        } else if (pass(from, to.get(), reachedBy)) {
          hasChanged = true;
        } else {
          break;
        }
      }
      return hasChanged;
    }

    /**
     * Searches breadth first for a broker that leads at least two partitions fewer, and to which
     * leadership can be passed through shared partitions. Among those reached from one broker, it
     * chooses the one that leads the fewest.
     *
     * @param least the lowest number of partitions that any broker leads
     */
    private Optional<PlannedBroker> search(
        PlannedBroker from, int least, Map<PlannedBroker, PlannedPartition> reachedBy) {
      Deque<PlannedBroker> open = new ArrayDeque<>(List.of(from));
      while (!open.isEmpty()) {
        List<PlannedBroker> reached = new ArrayList<>();
        for (PlannedPartition partition : ledBy(open.removeFirst())) {
          for (PlannedBroker next : partition.replicas()) {
            if (!next.equals(from) && !reachedBy.containsKey(next) && mayLead(partition, next)) {
              reachedBy.put(next, partition);
              reached.add(next);
              if (count.applyAsInt(next) == least && mayTake(from, next)) {
                return Optional.of(next);
              }
            }
          }
        }
        Optional<PlannedBroker> best =
            reached.stream()
                .filter(each -> mayTake(from, each))
                .min(Comparator.comparingInt(count));
        if (best.isPresent()) {
          return best;
        }
        open.addAll(reached);
      }
      return Optional.empty();
    }

    private boolean mayTake(PlannedBroker from, PlannedBroker to) {
      return count.applyAsInt(from) - count.applyAsInt(to) >= 2
          && (!isFill
              || (from.isNew()
                  ? count.applyAsInt(from) > share
                  : to.isNew() && count.applyAsInt(to) < share));
    }

    private boolean mayLead(PlannedPartition partition, PlannedBroker next) {
      PlannedTopic its = partition.topic();
      return next.isActive()
          && (topic.isPresent()
              || its.leadersOn(next) < its.leadersOn(partition.replicas().getFirst()));
    }

    /**
     * Passes one preferred leadership from a broker to another along the chain of partitions that
     * the search found. Returns false if the limit of moves does not allow that.
     */
    private boolean pass(
        PlannedBroker from, PlannedBroker to, Map<PlannedBroker, PlannedPartition> reachedBy) {
      Map<PlannedPartition, PlannedBroker> chain = new LinkedHashMap<>();
      PlannedBroker next = to;
      for (var link = reachedBy.get(next); link != null; link = reachedBy.get(next)) {
        chain.put(link, next);
        next = link.replicas().getFirst();
      }
      if (!placement.mayChange(List.copyOf(chain.keySet()))) {
        return false;
      }
      String reason =
          "broker %s is the preferred leader of %s partitions%s, broker %s of %s"
              .formatted(
                  from.id(),
                  count.applyAsInt(from),
                  topic.map(each -> " of " + each.name()).orElse(""),
                  to.id(),
                  count.applyAsInt(to));
      chain.forEach((partition, leader) -> {
        ledBy(partition.replicas().getFirst()).remove(partition);
        placement.change(
            partition, partition.replicasWithLeader(leader), Goal.LEADERS, to.id(), reason);
        offer(partition);
      });
      return true;
    }
  }
}
