package io.barnabas.metadata.partition;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.recovery.ReplicaHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * Finds the causes of one partition's change. The command's trigger is not always the cause: when a
 * follower catches up, it may take over from a leader whose disk is full.
 *
 * @param trigger the event that made the controller re-evaluate the partition
 */
record ChangeCauses(
    Elections elections, Causes trigger, PartitionImage before, PartitionImage after) {

  /**
   * Returns the causes to store with the partition's change.
   *
   * @param completed whether the change completes a reassignment
   */
  Causes find(boolean completed) {
    Cause general = general(completed);
    List<Cause> ofReplicas = new ArrayList<>();
    for (int replica : after.replicas()) {
      Cause cause =
          hasLostLeadershipOrIsr(replica) ? causeOfLoss(replica) : trigger.causeForReplica(replica);
      if (cause.node() == replica && !cause.equals(general) && isAffected(replica)) {
        ofReplicas.add(cause);
      }
    }
    return new Causes(general, ofReplicas);
  }

  private Cause general(boolean completed) {
    boolean isBack =
        before.leader() == PartitionImage.NO_LEADER && after.leader() != PartitionImage.NO_LEADER;
    if (completed) {
      return Cause.of(Cause.Type.REASSIGNMENT_COMPLETED);
    } else if (isBack && trigger.general().canCostLeadershipOrIsr()) {
      return Cause.of(Cause.Type.REPLICA_RETURNED, after.leader());
    }
    return trigger.general();
  }

  private boolean isAffected(int replica) {
    return hasLostLeadershipOrIsr(replica)
        || (after.isr().contains(replica) && !before.isr().contains(replica));
  }

  private boolean hasLostLeadershipOrIsr(int replica) {
    return isDeposed(replica) || (before.isr().contains(replica) && !after.isr().contains(replica));
  }

  private boolean isDeposed(int replica) {
    return before.leader() == replica && after.leader() != replica;
  }

  private Cause causeOfLoss(int replica) {
    Cause named = trigger.causeForReplica(replica);
    if (named.type() == Cause.Type.FOLLOWER_STUCK && !hasRoom(replica)) {
      return Cause.of(Cause.Type.DISK_FULL, replica);
    } else if (named.canCostLeadershipOrIsr()
        && (named.node() == replica || named.node() == Cause.NO_NODE)) {
      return named;
    }
    return obstacle(replica).map(type -> Cause.of(type, replica)).orElse(named);
  }

  /**
   * Returns the condition in the metadata that keeps a replica from leading or staying in the ISR,
   * such as a fenced broker or a failed disk; empty if there is none.
   */
  private Optional<Cause.Type> obstacle(int replica) {
    BrokerImage broker = elections.broker(replica).orElse(null);
    Uuid directory = (after.acceptsLossOf(before) ? before : after).directoryOf(replica);
    if (broker == null) {
      return Optional.of(Cause.Type.UNREGISTERED);
    } else if (after.healthOf(replica) == ReplicaHealth.CORRUPT || before.needsRepair(replica)) {
      return Optional.of(Cause.Type.REPLICA_CORRUPT);
    } else if (Elections.isDirectoryGone(directory, broker.directories())) {
      return Optional.of(Cause.Type.DISK_FAILED);
    } else if (broker.fenced()) {
      return Optional.of(Cause.Type.FENCED);
    } else if (broker.inControlledShutdown()) {
      return Optional.of(Cause.Type.CONTROLLED_SHUTDOWN);
    } else if (broker.hangs()) {
      return Optional.of(Cause.Type.DISK_HUNG);
    } else if (before.trust().crashed().contains(replica)
        || after.trust().crashed().contains(replica)) {
      return Optional.of(Cause.Type.CRASH_SUSPECTED);
    } else if (isDeposed(replica) && !hasRoom(replica)) {
      return Optional.of(Cause.Type.DISK_FULL);
    }
    return isDeposed(replica) && elections.isInMaintenance(replica)
        ? Optional.of(Cause.Type.MAINTENANCE)
        : Optional.empty();
  }

  private boolean hasRoom(int replica) {
    return elections.hasRoom(replica, after.directoryOf(replica));
  }
}
