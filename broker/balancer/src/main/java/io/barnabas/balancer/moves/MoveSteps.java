package io.barnabas.balancer.moves;

import io.barnabas.metadata.BalancerChange;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ManagedMove;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.partition.Elections;
import io.barnabas.metadata.partition.PartitionChange;
import io.barnabas.metadata.topic.Reassignment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Collects the metadata records that start, finish or abandon moves within one controller decision.
 * No step requests an unclean election, or removes a replica from the ISR before its replacement
 * has joined. An instance is used once.
 */
final class MoveSteps {
  private final Elections elections;
  private final List<MetadataRecord> records = new ArrayList<>();
  private ClusterImage image;

  MoveSteps(ClusterImage image) {
    this.image = image;
    elections = new Elections(image);
  }

  /** Returns the metadata image with all records collected so far applied. */
  ClusterImage image() {
    return image;
  }

  List<MetadataRecord> records() {
    return records;
  }

  /**
   * Returns the current state of a move's partition. It always exists, because moves are deleted
   * with their topic.
   */
  PartitionImage partition(PartitionId id) {
    return image.partition(id.topicId(), id.partition()).orElseThrow();
  }

  void add(MetadataRecord record) {
    records.add(record);
    image = image.apply(List.of(record));
  }

  void mark(Mark mark, boolean isSet) {
    image.balancer().recordsToSetMark(mark, isSet).forEach(this::add);
  }

  void put(PartitionId id, ManagedMove move) {
    add(new BalancerChange.MoveChanged(id, Optional.of(move)).record());
  }

  void drop(PartitionId id) {
    add(BalancerChange.moveRemoved(id).record());
  }

  void setStallCause(Optional<Cause> cause) {
    if (!image.balancer().stall().equals(cause)) {
      add(new BalancerChange.Stalled(cause).record());
    }
  }

  /** Begins a move, or turns a running one towards a new target. */
  void start(PartitionId id, ManagedMove move, long nowMs) {
    if (move.isHealing()) {
      rememberPin(id, move);
    } else if (move.isRequested() && image.balancer().pinned().containsKey(id)) {
      image.balancer().recordsToSetPin(id, true).forEach(this::add);
    }
    reassign(id, move.to(), move.cause());
    if (partition(id).isReassigning()) {
      put(id, move.startedAt(nowMs));
    } else {
      finish(id, move);
    }
  }

  /**
   * Records the replicas that an operator has pinned before healing changes them, so that the
   * partition can return to them later. Does nothing if one of those brokers is no longer
   * registered.
   */
  void rememberPin(PartitionId id, ManagedMove move) {
    if (isPinnedInPlace(id)
        && ReleaseLevels.hasBalancerMemory(image)
        && image.brokers().keySet().containsAll(move.from())) {
      add(new BalancerChange.Displaced(id, move.from()).record());
    }
  }

  private boolean isPinnedInPlace(PartitionId id) {
    return List.of().equals(image.balancer().pinned().get(id));
  }

  /**
   * Removes a move whose reassignment has ended, and elects the new preferred leader if that has
   * changed.
   */
  void finish(PartitionId id, ManagedMove move) {
    drop(id);
    if (move.isHealing() && isPinnedInPlace(id)) {
      // The pin would protect replicas that no operator has chosen.
      image.balancer().recordsToSetPin(id, false).forEach(this::add);
    }
    PartitionImage partition = partition(id);
    if (partition.leader() != PartitionImage.NO_LEADER
        && !partition.replicas().getFirst().equals(move.from().getFirst())) {
      change(id, move.cause())
          .setElectionType(PartitionChange.Election.PREFERRED)
          .record()
          .ifPresent(this::add);
    }
  }

  /**
   * Abandons a move's copies on the given brokers, none of which is in the ISR. For each, a replica
   * that was to be removed stays. If no copy remains, the partition returns to its original
   * replicas.
   */
  void abandonCopies(PartitionId id, ManagedMove move, List<Integer> brokers, Cause cause) {
    PartitionImage partition = partition(id);
    Iterator<Integer> staying =
        partition.removingReplicas().stream()
            .sorted(Comparator.comparing(broker -> !partition.isr().contains(broker)))
            .iterator();
    List<Integer> to = new ArrayList<>();
    for (int broker : Reassignment.targetReplicas(partition)) {
      if (!brokers.contains(broker)) {
        to.add(broker);
      } else if (staying.hasNext()) {
        to.add(staying.next());
      }
    }
    boolean isUndone = move.from().containsAll(to) && partition.replicas().containsAll(move.from());
    reassign(id, isUndone ? move.from() : to, cause);
    if (!partition(id).isReassigning()) {
      drop(id);
    }
  }

  private void reassign(PartitionId id, List<Integer> to, Cause cause) {
    PartitionImage partition = partition(id);
    Reassignment.of(partition, to)
        .applyTo(change(id, cause), partition)
        .record()
        .ifPresent(this::add);
  }

  private PartitionChange change(PartitionId id, Cause cause) {
    return new PartitionChange(
        elections, image.topicById(id.topicId()).orElseThrow(), id.partition(), Causes.of(cause));
  }
}
