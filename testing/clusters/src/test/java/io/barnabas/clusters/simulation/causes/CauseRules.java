package io.barnabas.clusters.simulation.causes;

import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.CANCELLATION;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.CONFIG_CHANGE;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.CRASH;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.DISK_ERROR;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.FULL_DISK;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.NETWORK;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.PAUSE;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.POWER_LOSS;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.PREFERRED_ELECTION;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.REASSIGNMENT;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.SLOW_DISK;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.Fault.STOP;
import static io.barnabas.clusters.simulation.causes.InjectedFaults.OPERATOR;

import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.metadata.history.Transition;
import io.barnabas.reports.events.EventKind;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Which causes an event may have, given the faults until then.
 *
 * @param before the image that the event was decided on
 * @param entry all events of the same entry
 */
record CauseRules(InjectedFaults faults, ClusterImage before, List<ClusterEvent> entry) {
  /** Whether the cause could bring about such an event, and a fault could bring about the cause. */
  boolean fits(ClusterEvent event) {
    return (!(event instanceof ClusterEvent.OfPartition each) || explains(each))
        && wasInjected(event);
  }

  /** Earlier releases cannot read {@code LOGS_COMPARED}, so their levels store {@code RESTORE}. */
  private Cause.Type typeOf(Cause cause) {
    return cause.type() == Cause.Type.RESTORE && !ReleaseLevels.hasReplicaHealth(before)
        ? Cause.Type.LOGS_COMPARED
        : cause.type();
  }

  private boolean explains(ClusterEvent.OfPartition event) {
    Cause cause = event.cause();
    Transition.State was = event.transition().before();
    Transition.State now = event.transition().after();
    if (typeOf(cause) == Cause.Type.LOGS_COMPARED) {
      return was.leader() < 0 && now.leader() >= 0;
    }
    return switch (event.kind()) {
      case ISR_SHRANK ->
          isLossOf(cause, event.node())
              || isRemoval(cause, event.node(), now)
              || event.transition().unclean();
      case ISR_EXPANDED ->
          cause.type() == Cause.Type.FOLLOWER_CAUGHT_UP
              ? cause.node() == event.node()
              : was.elr().contains(event.node()) || event.transition().unclean();
      case LEADER_CHANGED ->
          switch (cause.type()) {
            case PREFERRED_AUTOMATIC, PREFERRED_REQUESTED, MAINTENANCE_ENDED ->
                now.leader() == now.replicas().getFirst();
            case UNCLEAN_REQUESTED -> was.leader() < 0;
            case REPLICA_RETURNED -> was.leader() < 0 && now.leader() == cause.node();
            // A move ends with the election of its preferred leader.
            case BROKER_LOST,
                DISK_LOST,
                TOO_FEW_REPLICAS,
                RACK_SPREAD,
                DISK_USAGE,
                BROKER_FILL,
                PIN_RESTORED ->
                now.leader() == now.replicas().getFirst() || !now.replicas().contains(was.leader());
            default -> isLossOf(cause, was.leader()) || isRemoval(cause, was.leader(), now);
          };
      case PARTITION_CREATED -> cause.type() == Cause.Type.CREATED;
      default -> isReassignment(cause) || cause.type() == Cause.Type.CREATED;
    };
  }

  private static boolean isLossOf(Cause cause, int replica) {
    return cause.canCostLeadershipOrIsr() && cause.node() == replica;
  }

  private static boolean isRemoval(Cause cause, int replica, Transition.State now) {
    return isReassignment(cause) && !now.replicas().contains(replica);
  }

  private static boolean isReassignment(Cause cause) {
    return switch (cause.type()) {
      case REASSIGNMENT_STARTED,
          REPLICAS_REQUESTED,
          REASSIGNMENT_COMPLETED,
          REASSIGNMENT_CANCELLED ->
          true;
      case BROKER_LOST,
          DISK_LOST,
          TOO_FEW_REPLICAS,
          RACK_SPREAD,
          DISK_USAGE,
          BROKER_FILL,
          PIN_RESTORED,
          TARGET_LOST,
          MOVES_CANCELLED ->
          true;
      default -> false;
    };
  }

  private boolean wasInjected(ClusterEvent event) {
    int node = event.cause().node();
    return switch (typeOf(event.cause())) {
      case FIRST_START ->
          event.kind() == EventKind.CONTROLLER_CHANGED || before.broker(node).isEmpty();
      // A node also stops when its disk fails.
      case CONTROLLED_SHUTDOWN, RESTART ->
          faults.hit(node, STOP, DISK_ERROR, FULL_DISK)
              // An only voter names this for each of its new terms.
              || (event.kind() == EventKind.CONTROLLER_CHANGED && before.controllers().size() <= 1);
      case CRASH -> faults.hit(node, CRASH, DISK_ERROR, FULL_DISK);
      case LOGS_COMPARED, CRASH_SUSPECTED -> mayAnyHaveLostRecords(event);
      // Only proof that a process has ended shortens its session.
      case CONNECTION_REFUSED, CONNECTION_LOST ->
          faults.hit(node, CRASH, STOP, NETWORK, DISK_ERROR, FULL_DISK);
      case SESSION_TIMEOUT ->
          faults.isDisturbed(node) || faults.isDisturbed(before.activeController().id());
      // With slow fsyncs, a truncation takes longer than a follower may lag.
      case FOLLOWER_SILENT, FOLLOWER_SLOW ->
          faults.isDisturbed(node)
              || faults.isDisturbed(leader(event))
              || faults.hit(OPERATOR, Fault.SLOW_FSYNCS);
      // A follower also repeats its fetch if the responses do not reach it.
      case FOLLOWER_STUCK ->
          faults.hit(node, FULL_DISK, DISK_ERROR) || faults.hit(leader(event), Fault.HELD_FETCHES);
      case DISK_HUNG, DISK_RESPONDS -> faults.hit(node, SLOW_DISK, PAUSE);
      case DISK_FULL, DISK_FREED -> faults.hit(node, FULL_DISK);
      case DISK_FAILED -> faults.hit(node, DISK_ERROR, FULL_DISK);
      case REPLICA_CORRUPT ->
          faults.hit(node, POWER_LOSS, DISK_ERROR, Fault.DAMAGE)
              || mayHaveLostUnsynced(event)
              || mayNotKnowOfUncleanElection(event);
      case OLD_FILES -> faults.hit(node, Fault.NEW_DISK);
      case UNREGISTERED -> faults.hit(node, Fault.REMOVAL);
      case UNCLEAN_REQUESTED -> faults.hit(OPERATOR, Fault.UNCLEAN_ELECTION);
      // The event that fenced it was checked.
      case FENCED ->
          before.broker(node).orElseThrow().fenced()
              || entry.stream()
                  .anyMatch(each -> each.kind() == EventKind.BROKER_FENCED && each.node() == node);
      case REASSIGNMENT_STARTED, REPLICAS_REQUESTED -> faults.hit(OPERATOR, REASSIGNMENT);
      case REASSIGNMENT_COMPLETED -> faults.hit(OPERATOR, REASSIGNMENT, Fault.BALANCER);
      case BROKER_LOST, VOTER_LOST, TARGET_LOST -> faults.isDisturbed(node);
      case DISK_LOST, DISK_USAGE -> faults.hit(node, DISK_ERROR, FULL_DISK, Fault.DAMAGE);

      case REASSIGNMENT_CANCELLED -> faults.hit(OPERATOR, CANCELLATION);
      case PREFERRED_REQUESTED -> faults.hit(OPERATOR, PREFERRED_ELECTION);
      case CONFIG_CHANGED -> faults.hit(OPERATOR, CONFIG_CHANGE);
      // These need no fault. The simulated quorum loses messages by itself.
      case CREATED,
          HEARTBEAT,
          REPLICA_RETURNED,
          FOLLOWER_CAUGHT_UP,
          PREFERRED_AUTOMATIC,
          QUORUM_ELECTION ->
          true;
      // No run does what leads to the others, such as a restore of the metadata.
      default -> isOfBalancer(event.cause()) && faults.hit(OPERATOR, Fault.BALANCER);
    };
  }

  private static boolean isOfBalancer(Cause cause) {
    return switch (cause.type()) {
      case TOO_FEW_REPLICAS,
          RACK_SPREAD,
          BROKER_FILL,
          PIN_RESTORED,
          MOVES_CANCELLED,
          MAINTENANCE,
          MAINTENANCE_ENDED,
          BALANCER_PAUSED,
          BALANCER_RESUMED,
          BROKERS_AWAY,
          BROKER_AWAITED,
          LEADER_AWAITED,
          NO_TARGET,
          NO_DISK_SPACE,
          STALL_ENDED ->
          true;
      default -> false;
    };
  }

  private boolean mayAnyHaveLostRecords(ClusterEvent event) {
    return ((ClusterEvent.OfPartition) event)
        .transition().before().replicas().stream()
            .anyMatch(each -> faults.hit(each, CRASH, DISK_ERROR, FULL_DISK, Fault.DAMAGE));
  }

  /**
   * Whether a replica of a topic without fsync has lost power. A replica that was out of sync can
   * then be elected as the only member of the ISR, and a follower can prove that it lacks committed
   * records.
   */
  private boolean mayHaveLostUnsynced(ClusterEvent event) {
    return event instanceof ClusterEvent.OfPartition each
        && each.transition().before().isr().equals(List.of(event.cause().node()))
        && before
            .configsOf(new ConfigResource(ConfigResource.Type.TOPIC, each.partition().topic()))
            .containsKey("flush.messages")
        && each.transition().before().replicas().stream()
            .anyMatch(replica -> faults.hit(replica, POWER_LOSS));
  }

  /**
   * Whether an operator may have elected this replica uncleanly below level 4, where the metadata
   * does not record every such election. If a follower then proves that the leader lacks committed
   * records, the leader gives way to it, and those records survive.
   */
  private boolean mayNotKnowOfUncleanElection(ClusterEvent event) {
    return !ReleaseLevels.hasReplicaHealth(before)
        && event instanceof ClusterEvent.OfPartition each
        && faults.hadUncleanElection(each.partition().topic())
        && each.transition().before().isr().equals(List.of(event.cause().node()));
  }

  private static int leader(ClusterEvent event) {
    return ((ClusterEvent.OfPartition) event).transition().before().leader();
  }
}
