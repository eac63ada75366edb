package io.barnabas.metadata.balance;

import io.barnabas.metadata.balance.BalancePlan.Broker;
import io.barnabas.metadata.balance.BalancePlan.Disk;
import io.barnabas.metadata.balance.BalancePlan.Load;
import io.barnabas.metadata.balance.BalancePlan.Status;
import org.apache.kafka.common.TopicPartition;

/** A broker with the load that the moves planned so far leave it. */
final class PlannedBroker {
  private final Broker broker;
  private final int index;
  private final int rackIndex;
  private final long totalBytes;
  private long usedBytes;
  private int replicas;
  private int leaders;

  /**
   * Starts without replicas.
   *
   * @param index its place among the plan's brokers
   * @param rackIndex the same for brokers of the same rack
   */
  PlannedBroker(Broker broker, int index, int rackIndex) {
    this.broker = broker;
    this.index = index;
    this.rackIndex = rackIndex;
    totalBytes = broker.disk().map(Disk::totalBytes).orElse(0L);
    usedBytes = broker.disk().map(Disk::usedBytes).orElse(0L);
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

  /** Whether its replica of a partition must be replaced. */
  boolean hasLost(TopicPartition partition) {
    return broker.status() == Status.LEAVING || broker.lost().contains(partition);
  }

  /** Whether its replica of a partition is on its fullest disk, or would be put there. */
  boolean isOnDisk(TopicPartition partition) {
    return !broker.lost().contains(partition)
        && (broker.disk().isEmpty() || !broker.disk().get().elsewhere().contains(partition));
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
    return totalBytes <= 0 ? 0 : (double) (usedBytes + bytes) / totalBytes;
  }

  void count(int moreReplicas, int moreLeaders) {
    replicas += moreReplicas;
    leaders += moreLeaders;
  }

  void store(TopicPartition partition, long moreBytes) {
    usedBytes += isOnDisk(partition) ? moreBytes : 0;
  }

  Load load() {
    return new Load(broker.id(), broker.rack(), replicas, leaders);
  }
}
