package io.barnabas.balancer.plan;

import io.barnabas.balancer.plan.BalancePlan.Partition;
import java.util.ArrayList;
import java.util.List;

/** A partition during planning, with its replicas after the moves planned so far. */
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
    topic.adjustCounts(replicas, 1);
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

  /** Returns the planned replicas, the preferred leader first. */
  List<PlannedBroker> replicas() {
    return replicas;
  }

  boolean isChanged() {
    return !replicas.equals(original);
  }

  /**
   * Returns the extra bytes that moving the replica off this broker would copy. That is 0 if the
   * replica is only planned, and has to be copied anyway.
   */
  long bytesToMoveFrom(PlannedBroker broker) {
    return original.contains(broker) ? given.copyBytes() : 0;
  }

  /**
   * Returns how many of the partition's replicas are in a broker's rack, not counting the leaving
   * one.
   */
  int countReplicasInRackOf(PlannedBroker broker, PlannedBroker leaving) {
    int count = 0;
    for (PlannedBroker replica : replicas) {
      count += !replica.equals(leaving) && replica.sharesRackWith(broker) ? 1 : 0;
    }
    return count;
  }

  /**
   * Returns whether the replica may move from one broker to another without spreading the partition
   * worse over the racks.
   */
  boolean canMove(PlannedBroker from, PlannedBroker to) {
    return !replicas.contains(to)
        && !to.hasLost(given.id())
        && (!to.isNew() || keepsReplicaOnOldBroker(from))
        && countReplicasInRackOf(to, from) <= countReplicasInRackOf(from, from)
        && (to.sharesRackWith(from) || mayChangeRack(from, to));
  }

  /**
   * Returns whether a replica on an established broker remains if the given one moves. A new broker
   * may only be on trial, so it gets neither the only copy nor the last old one. That copy may be
   * on a broker that counts as new because it has returned after being lost.
   */
  private boolean keepsReplicaOnOldBroker(PlannedBroker from) {
    for (PlannedBroker replica : replicas) {
      if (!replica.equals(from) && !replica.isNew()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether a replica may move to another rack. Replicas on absent brokers may be lost, so
   * the active replicas alone must also stay as well spread.
   */
  private boolean mayChangeRack(PlannedBroker from, PlannedBroker to) {
    int moreInRack = 0;
    for (PlannedBroker replica : replicas) {
      if (replica.isActive() && !replica.equals(from)) {
        moreInRack += (replica.sharesRackWith(to) ? 1 : 0) - (replica.sharesRackWith(from) ? 1 : 0);
      }
    }
    return moreInRack <= 0 && !hasFullerRackThan(from);
  }

  /**
   * Returns whether another rack has more of the partition's replicas than this broker's rack.
   * Spreading over racks would then bring back a replica that left this rack.
   */
  private boolean hasFullerRackThan(PlannedBroker broker) {
    int own = countReplicasInRackOf(broker, broker) + 1;
    for (PlannedBroker replica : replicas) {
      if (countReplicasInRackOf(replica, broker) > own) {
        return true;
      }
    }
    return false;
  }

  List<PlannedBroker> replicasAfterReplacing(PlannedBroker from, PlannedBroker to) {
    List<PlannedBroker> others = new ArrayList<>(replicas);
    others.set(others.indexOf(from), to);
    return others;
  }

  List<PlannedBroker> replicasWithLeader(PlannedBroker leader) {
    List<PlannedBroker> others = new ArrayList<>(replicas);
    others.remove(leader);
    others.addFirst(leader);
    return others;
  }

  /** Changes the replicas, and with them the counts and the disk use of their brokers. */
  void assign(List<PlannedBroker> others) {
    topic.adjustCounts(replicas, -1);
    replicas.stream().filter(on -> !others.contains(on)).forEach(on -> on.freeReplicaBytes(given));
    others.stream().filter(on -> !replicas.contains(on)).forEach(on -> on.addReplicaBytes(given));
    replicas = List.copyOf(others);
    topic.adjustCounts(replicas, 1);
  }
}
