package io.barnabas.balancer.plan;

import io.barnabas.balancer.plan.BalancePlan.Partition;
import java.util.ArrayList;
import java.util.List;

/** A partition with the replicas that the moves planned so far leave it. */
final class PlannedPartition {
  private final Partition given;
  private final PlannedTopic topic;
  private final List<PlannedBroker> original;
  private List<PlannedBroker> replicas;

  PlannedPartition(Partition given, PlannedTopic topic, List<PlannedBroker> replicas) {
    this.given = given;
    this.topic = topic;
    this.original = replicas;
    this.replicas = replicas;
    topic.count(replicas, 1);
  }

  Partition given() {
    return given;
  }

  PlannedTopic topic() {
    return topic;
  }

  long sizeBytes() {
    return given.sizeBytes();
  }

  /** The preferred leader first. */
  List<PlannedBroker> replicas() {
    return replicas;
  }

  boolean isChanged() {
    return !replicas.equals(original);
  }

  /** What it costs to put a replica elsewhere: nothing, if it is yet to be copied anyway. */
  long bytesToMoveFrom(PlannedBroker broker) {
    return original.contains(broker) ? given.copyBytes() : 0;
  }

  /** How many replicas, other than one that leaves, are in a broker's rack. */
  int inRackOf(PlannedBroker broker, PlannedBroker leaving) {
    int count = 0;
    for (PlannedBroker replica : replicas) {
      count += !replica.equals(leaving) && replica.sharesRackWith(broker) ? 1 : 0;
    }
    return count;
  }

  /** Whether one broker can take another's replica, with the racks no worse spread. */
  boolean canMove(PlannedBroker from, PlannedBroker to) {
    return !replicas.contains(to)
        && !to.hasLost(given.id())
        && (!to.isNew() || keepsProvenCopy(from))
        && inRackOf(to, from) <= inRackOf(from, from)
        && (to.sharesRackWith(from) || mayChangeRack(from, to));
  }

  /**
   * A new broker may only be tried out, so it gets neither the only copy nor the last old one. That
   * may be on a broker that counts as new because it has returned after its loss.
   */
  private boolean keepsProvenCopy(PlannedBroker from) {
    for (PlannedBroker replica : replicas) {
      if (!replica.equals(from) && !replica.isNew()) {
        return true;
      }
    }
    return false;
  }

  /** The replicas on absent brokers may be lost, so the others must stay as well spread, too. */
  private boolean mayChangeRack(PlannedBroker from, PlannedBroker to) {
    int moreInRack = 0;
    for (PlannedBroker replica : replicas) {
      if (replica.isActive() && !replica.equals(from)) {
        moreInRack += (replica.sharesRackWith(to) ? 1 : 0) - (replica.sharesRackWith(from) ? 1 : 0);
      }
    }
    return moreInRack <= 0 && !hasFullerRackThan(from);
  }

  /** If so, spreading the racks would bring a replica back that has left this broker's rack. */
  private boolean hasFullerRackThan(PlannedBroker broker) {
    int own = inRackOf(broker, broker) + 1;
    for (PlannedBroker replica : replicas) {
      if (inRackOf(replica, broker) > own) {
        return true;
      }
    }
    return false;
  }

  List<PlannedBroker> replacing(PlannedBroker from, PlannedBroker to) {
    List<PlannedBroker> others = new ArrayList<>(replicas);
    others.set(others.indexOf(from), to);
    return others;
  }

  List<PlannedBroker> ledBy(PlannedBroker leader) {
    List<PlannedBroker> others = new ArrayList<>(replicas);
    others.remove(leader);
    others.addFirst(leader);
    return others;
  }

  /** Changes the replicas, and with them the counts and the disk use of their brokers. */
  void assign(List<PlannedBroker> others) {
    topic.count(replicas, -1);
    replicas.stream().filter(on -> !others.contains(on)).forEach(on -> on.free(given));
    others.stream().filter(on -> !replicas.contains(on)).forEach(on -> on.store(given));
    replicas = List.copyOf(others);
    topic.count(replicas, 1);
  }
}
