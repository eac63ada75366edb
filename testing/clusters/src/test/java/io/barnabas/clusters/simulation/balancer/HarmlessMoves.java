package io.barnabas.clusters.simulation.balancer;

import io.barnabas.clusters.simulation.History;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.causes.EventChecker;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.topic.Reassignment;
import io.barnabas.reports.events.EventKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * Judges each step that the balancer takes by itself. None lowers the number of failures that a
 * partition or the quorum survives, acts on racks that are half introduced, or undoes an operator's
 * placement. The placements are those that the operator asked for, not the balancer's pins.
 */
final class HarmlessMoves implements EventChecker.Listener {
  private final History history;
  private final Map<PartitionId, List<Integer>> placed = new TreeMap<>();

  /** The topics whose pins the operator may have released. */
  private final Set<String> released = new HashSet<>();

  /** The brokers that have joined, and that the balancer has not finished filling. */
  private final Set<Integer> onTrial = new HashSet<>();

  private final Set<String> movedTopics = new TreeSet<>();
  private final Map<Cause.Type, Long> moves = new EnumMap<>(Cause.Type.class);
  private final List<String> harms = new ArrayList<>();

  /** The last voters of each number. */
  private final Map<Integer, List<Integer>> voters = new TreeMap<>();

  HarmlessMoves(History history) {
    this.history = history;
  }

  void joins(int broker) {
    onTrial.add(broker);
  }

  void mayRelease(String topic) {
    released.add(topic);
  }

  @Override
  public void see(ClusterImage before, ClusterImage after, List<ClusterEvent> events) {
    after
        .balancer()
        .queued()
        .forEach((id, move) -> {
          if (!move.isRequested() && before.balancer().move(id).isEmpty()) {
            checkPlan(before, id, move);
          }
        });
    for (ClusterEvent event : events) {
      if (event instanceof ClusterEvent.OfPartition each
          && event.kind() == EventKind.REPLICAS_CHANGED) {
        see(before, after, each);
      } else if (event.kind() == EventKind.BROKER_UNREGISTERED) {
        placed.values().removeIf(replicas -> replicas.contains(event.node()));
      }
    }
    after.balancer().pinned().keySet().forEach(id -> seePin(before, after, id));
    before.balancer().nodesMarked(Mark.Kind.FILLING).stream()
        .filter(id -> !after.balancer().has(Mark.Kind.FILLING, id))
        .forEach(onTrial::remove);
  }

  /** A request for the replicas that a partition has, or is moving to, causes no event. */
  private void seePin(ClusterImage before, ClusterImage after, PartitionId id) {
    boolean isPinnedAnew =
        isPinnedInPlace(after, id)
            && (!isPinnedInPlace(before, id) || before.balancer().move(id).isPresent());
    if (isPinnedAnew) {
      String topic = after.topicById(id.topicId()).orElseThrow().name();
      after
          .partition(id.topicId(), id.partition())
          .map(Reassignment::targetReplicas)
          .filter(it -> history.mayBePlaced(new TopicPartition(topic, id.partition()), it))
          .ifPresent(replicas -> placed.put(id, replicas));
    }
  }

  private static boolean isPinnedInPlace(ClusterImage image, PartitionId id) {
    return List.of().equals(image.balancer().pinned().get(id));
  }

  private void see(ClusterImage before, ClusterImage after, ClusterEvent.OfPartition event) {
    var id = new PartitionId(event.partition().topicId(), event.partition().partition());
    PartitionImage was = before.partition(id.topicId(), id.partition()).orElseThrow();
    PartitionImage now = after.partition(id.topicId(), id.partition()).orElseThrow();
    Cause.Type type = event.cause().type();
    switch (type) {
      case REASSIGNMENT_STARTED -> placed.put(id, Reassignment.targetReplicas(now));
      case REASSIGNMENT_CANCELLED -> placed.remove(id);
      case REASSIGNMENT_COMPLETED -> {
        if (!now.replicas().equals(Reassignment.targetReplicas(was))
            && isPinnedInPlace(after, id)) {
          // A request that adds no replica can be complete at once. Only its pin tells it from a
          // move that the balancer has turned to another target.
          placed.put(id, now.replicas());
        } else if (before.balancer().running().containsKey(id)) {
          // The entry may also fence a broker, before or after this event.
          List<Integer> isr = event.transition().before().isr();
          long old = isr.stream().filter(it -> !was.addingReplicas().contains(it)).count();
          int left = event.transition().after().isr().size();
          forbid(left < old, "a move ends with fewer in sync", event);
        }
      }
      case BROKER_LOST,
          DISK_LOST,
          PIN_RESTORED,
          RACK_SPREAD,
          DISK_USAGE,
          BROKER_FILL,
          TOO_FEW_REPLICAS -> {
        moves.merge(type, 1L, Long::sum);
        movedTopics.add(event.partition().topic());
        checkStart(before, event, was.replicas(), Reassignment.targetReplicas(now));
      }
      default -> {}
    }
  }

  /** Only the operator may take the vote of a node that has had no fault, if that costs safety. */
  void seeVoters(Nodes nodes, List<Integer> before, List<Integer> after) {
    voters.put(before.size(), before);
    if (before.stream()
        .filter(id -> !after.contains(id))
        .anyMatch(
            id -> !nodes.faults().isDisturbed(id) && !nodes.hasInjected(id, Fault.VOTE_REMOVAL))) {
      String what = "%s to %s, with the racks %s".formatted(before, after, racks(nodes.newest()));
      forbid(
          (after.size() - 1) / 2 < (before.size() - 1) / 2, "a step leaves too few voters", what);
      forbid(
          mostInOneRack(nodes.newest(), after)
              > mostInOneRack(nodes.newest(), voters.getOrDefault(after.size(), after)),
          "a step puts more voters into one rack",
          what);
    }
  }

  /** A plan is judged by the brokers that it was made for. */
  private void checkPlan(ClusterImage image, PartitionId id, ManagedMove move) {
    String what = "%s %s, with the racks %s".formatted(id, move, racks(image));
    forbid(move.to().size() < move.from().size(), "a move lowers the replication factor", what);
    if (move.isHealing() || move.isReturnToPin()) {
      return;
    }
    boolean hasRacks = image.brokers().values().stream().allMatch(it -> it.rack().isPresent());
    boolean lacksRacks =
        image.brokers().values().stream().anyMatch(it -> it.isActive() && it.rack().isEmpty());
    forbid(
        move.cause().type() == Cause.Type.RACK_SPREAD && lacksRacks,
        "a move acts on racks that are half introduced",
        what);
    forbid(
        hasRacks
            && move.to().size() == move.from().size()
            && mostInOneRack(image, move.to()) > mostInOneRack(image, move.from()),
        "a move puts more replicas into one rack",
        what);
    forbid(
        onTrial.containsAll(move.to()) && !onTrial.containsAll(move.from()),
        "a move leaves all copies on new brokers",
        what);
  }

  private void checkStart(
      ClusterImage image, ClusterEvent.OfPartition event, List<Integer> from, List<Integer> to) {
    var id = new PartitionId(event.partition().topicId(), event.partition().partition());
    boolean heals =
        event.cause().type() == Cause.Type.BROKER_LOST
            || event.cause().type() == Cause.Type.DISK_LOST;
    forbid(
        !heals && from.equals(placement(image, id).orElse(null)) && !to.equals(from),
        "a move undoes an operator's placement",
        event);
  }

  private Optional<List<Integer>> placement(ClusterImage image, PartitionId id) {
    return image
        .topicById(id.topicId())
        .filter(topic -> !released.contains(topic.name()))
        .map(_ -> placed.get(id));
  }

  /** The placed partitions that are elsewhere, although all their brokers are there. */
  List<String> displaced(ClusterImage image) {
    List<String> all = new ArrayList<>();
    for (PartitionId id : placed.keySet()) {
      Optional<List<Integer>> now =
          image.partition(id.topicId(), id.partition()).map(PartitionImage::replicas);
      placement(image, id)
          .filter(replicas -> !now.equals(Optional.of(replicas)))
          .filter(replicas -> replicas.stream().allMatch(it -> image.broker(it).isPresent()))
          .ifPresent(replicas -> all.add("%s is on %s, not %s".formatted(id, now, replicas)));
    }
    return all;
  }

  static long mostInOneRack(ClusterImage image, Collection<Integer> brokers) {
    List<String> racks =
        brokers.stream()
            .flatMap(id -> image.broker(id).flatMap(BrokerImage::rack).stream())
            .toList();
    return racks.stream().mapToLong(rack -> Collections.frequency(racks, rack)).max().orElse(1);
  }

  private static Map<Integer, String> racks(ClusterImage image) {
    Map<Integer, String> racks = new TreeMap<>();
    image.brokers().forEach((id, broker) -> racks.put(id, broker.rack().orElse("none")));
    return racks;
  }

  private void forbid(boolean happened, String harm, Object details) {
    if (happened) {
      harms.add(harm + ": " + details);
    }
  }

  Set<String> movedTopics() {
    return movedTopics;
  }

  Map<Cause.Type, Long> moves() {
    return moves;
  }

  void check() {
    if (!harms.isEmpty()) {
      throw new AssertionError(harms.getFirst());
    }
  }
}
