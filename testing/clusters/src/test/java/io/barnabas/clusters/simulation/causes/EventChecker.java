package io.barnabas.clusters.simulation.causes;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.ClusterHistory;
import io.barnabas.metadata.history.EventText;
import io.barnabas.metadata.history.MetadataSnapshot;
import io.barnabas.metadata.history.StoredEvent;
import io.barnabas.reports.events.EventKind;
import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sees the state of each node after each entry of the metadata log, also when a restarted node
 * replays it or loads a snapshot. It checks that:
 *
 * <ul>
 *   <li>all nodes have the same history at the same entry
 *   <li>the events of an entry lead from the leaders, ISRs, replicas and fenced brokers before it
 *       to those after it
 *   <li>each event has the present time, and a cause that fits a fault; see {@link CauseRules}
 * </ul>
 */
public final class EventChecker {
  /** Hears of an entry of the metadata log. */
  public interface Listener {
    void see(ClusterImage before, ClusterImage after, List<ClusterEvent> events);
  }

  private final List<Listener> listeners = new ArrayList<>();
  private final Clock clock;
  private final InjectedFaults faults;
  private final Map<Long, Integer> hashes = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private MetadataSnapshot last =
      new MetadataSnapshot(ClusterImage.empty(""), ClusterHistory.EMPTY);
  private long lastMs;

  public EventChecker(Clock clock, InjectedFaults faults) {
    this.clock = clock;
    this.faults = faults;
    lastMs = clock.wallTimeMillis();
  }

  public void add(Listener listener) {
    listeners.add(listener);
  }

  /** Takes a node's state after an entry. */
  public void see(int node, long index, byte[] snapshot) {
    int hash = Arrays.hashCode(snapshot);
    Integer known = hashes.putIfAbsent(index, hash);
    if (known == null) {
      MetadataSnapshot next = MetadataSnapshot.decode(snapshot);
      check(next);
      last = next;
    } else if (known != hash) {
      violations.add("other history: node %s at entry %s".formatted(node, index));
    }
  }

  /** Fails if anything was wrong so far. */
  public void assertSound() {
    assertThat(last.history().lastSequence()).as("events").isPositive();
    if (!violations.isEmpty()) {
      throw new AssertionError(violations.stream().limit(3).collect(Collectors.joining("; ")));
    }
  }

  private void check(MetadataSnapshot next) {
    List<ClusterEvent> events =
        Stream.concat(
                next.history().nodeEvents(),
                next.history().partitionEvents(_ -> true, OptionalInt.empty()))
            .filter(each -> each.sequence() > last.history().lastSequence())
            .sorted(Comparator.comparingLong(StoredEvent::sequence))
            .map(StoredEvent::event)
            .toList();
    listeners.forEach(listener -> listener.see(last.image(), next.image(), events));
    CauseRules rules = new CauseRules(faults, last.image(), events);
    for (ClusterEvent event : events) {
      if (!rules.fits(event)) {
        violations.add("wrong cause: %s, after %s".formatted(EventText.of(event), faults));
      }
      boolean isNow = event.timeMs() >= lastMs && event.timeMs() <= clock.wallTimeMillis();
      if (!isNow && !faults.hitAny(Fault.CLOCK_JUMP)) {
        violations.add("wrong time: " + event);
      }
      lastMs = event.timeMs();
    }
    for (TopicImage topic : next.image().topics().values()) {
      topic.partitions().forEach((number, state) -> checkPartition(topic, number, state, events));
    }
    next.image().brokers().forEach((id, broker) -> checkBroker(id, broker.fenced(), events));
  }

  private void checkPartition(
      TopicImage topic, int number, PartitionImage after, List<ClusterEvent> events) {
    PartitionImage before = last.image().partition(topic.id(), number).orElse(null);
    int leader = before == null ? Integer.MIN_VALUE : before.leader();
    List<Integer> replicas = before == null ? List.of() : before.replicas();
    Set<Integer> isr = new HashSet<>(before == null ? List.of() : before.isr());
    for (ClusterEvent event : events) {
      if (event instanceof ClusterEvent.OfPartition each
          && each.partition().topicId().equals(topic.id())
          && each.partition().partition() == number) {
        switch (event.kind()) {
          case PARTITION_CREATED -> {
            leader = event.node();
            replicas = each.transition().after().replicas();
            isr.addAll(each.transition().after().isr());
          }
          case LEADER_CHANGED -> leader = event.node();
          case REPLICAS_CHANGED -> replicas = each.transition().after().replicas();
          case ISR_SHRANK -> isr.remove(event.node());
          case ISR_EXPANDED -> isr.add(event.node());
          default -> {}
        }
      }
    }
    if (leader != after.leader()
        || !replicas.equals(after.replicas())
        || !isr.equals(Set.copyOf(after.isr()))) {
      violations.add(
          "no event: %s-%s from %s to %s".formatted(topic.name(), number, before, after));
    }
  }

  private void checkBroker(int id, boolean isFenced, List<ClusterEvent> events) {
    boolean fenced = last.image().broker(id).map(each -> each.fenced()).orElse(true);
    for (ClusterEvent event : events) {
      if (event.node() == id && event.kind() == EventKind.BROKER_FENCED) {
        fenced = true;
      } else if (event.node() == id && event.kind() == EventKind.BROKER_UNFENCED) {
        fenced = false;
      }
    }
    if (fenced != isFenced) {
      violations.add("no event: broker %s has fenced=%s".formatted(id, isFenced));
    }
  }
}
