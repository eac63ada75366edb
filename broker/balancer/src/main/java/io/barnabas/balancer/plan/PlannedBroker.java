package io.barnabas.balancer.plan;

import io.barnabas.balancer.plan.BalancePlan.Broker;
import io.barnabas.balancer.plan.BalancePlan.Load;
import io.barnabas.balancer.plan.BalancePlan.Partition;
import io.barnabas.balancer.plan.BalancePlan.Status;
import org.apache.kafka.common.TopicPartition;

/** A broker during planning, with its load after the moves planned so far. */
final class PlannedBroker {
  private final Broker broker;
  private final int index;
  private final int rackIndex;
  private final PlannedDisks disks;
  private int replicas;
  private int leaders;

  /**
   * Creates a planned broker without replicas.
   *
   * @param index its position among the plan's brokers
   * @param rackIndex a number that is equal for brokers of the same rack
   */
  PlannedBroker(Broker broker, int index, int rackIndex) {
    this.broker = broker;
    this.index = index;
    this.rackIndex = rackIndex;
    disks = new PlannedDisks(broker.disk());
  }

  int id() {
    return broker.id();
  }

  int index() {
    return index;
  }

  Status status() {
    return broker.status();
  }

  boolean isActive() {
    return broker.status() == Status.ACTIVE || broker.status() == Status.NEW;
  }

  /**
   * Returns whether this broker's replica of a partition must be replaced, because the broker is
   * leaving or the replica's disk is lost.
   */
  boolean hasLost(TopicPartition partition) {
    return broker.status() == Status.LEAVING || broker.lost().contains(partition);
  }

  /** Whether its replica of a partition is on its fullest disk. */
  boolean isOnFullestDisk(TopicPartition partition) {
    return !broker.lost().contains(partition) && disks.isOnFullest(partition);
  }

  boolean isNew() {
    return broker.status() == Status.NEW;
  }

  boolean sharesRackWith(PlannedBroker other) {
    return rackIndex == other.rackIndex;
  }

  String rackName() {
    return broker.rack().orElse("(none)");
  }

  int replicas() {
    return replicas;
  }

  int leaders() {
    return leaders;
  }

  /** The used part of its fullest disk with this many more bytes; 0 if its size is not known. */
  double fullnessWith(long bytes) {
    return disks.fullnessWith(bytes);
  }

  /** The used part of the disk that would get a new replica of this size, with that replica. */
  double fullnessWithNewReplica(long bytes) {
    return disks.fullnessWithNewReplica(bytes);
  }

  void adjustCounts(int moreReplicas, int moreLeaders) {
    replicas += moreReplicas;
    leaders += moreLeaders;
  }

  void addReplicaBytes(Partition partition) {
    disks.add(partition.id(), partition.sizeBytes());
  }

  void freeReplicaBytes(Partition partition) {
    if (!broker.lost().contains(partition.id())) {
      disks.remove(partition.id(), partition.sizeBytes());
    }
  }

  Load load() {
    return new Load(broker.id(), broker.rack(), replicas, leaders);
  }
}
