package io.barnabas.admin.events;

import io.barnabas.reports.events.EventKind;
import java.util.Set;

/** What an event is about. */
public enum EventSubject {
  NODES,
  PARTITIONS,
  GROUPS;

  /** The kinds of the controller's events about this subject. */
  public Set<EventKind> kinds() {
    return switch (this) {
      case NODES ->
          Set.of(
              EventKind.BROKER_REGISTERED,
              EventKind.BROKER_UNFENCED,
              EventKind.BROKER_FENCED,
              EventKind.BROKER_SHUTTING_DOWN,
              EventKind.BROKER_UNREGISTERED,
              EventKind.DISK_IMPAIRED,
              EventKind.DISK_RECOVERED,
              EventKind.CONTROLLER_CHANGED,
              EventKind.BALANCER_STALLED,
              EventKind.BALANCER_STALL_ENDED,
              EventKind.BALANCER_PAUSED,
              EventKind.BALANCER_RESUMED,
              EventKind.MAINTENANCE_BEGAN,
              EventKind.MAINTENANCE_ENDED,
              EventKind.VOTER_REPLACEMENT_BEGAN,
              EventKind.VOTER_REPLACEMENT_ENDED);
      case PARTITIONS ->
          Set.of(
              EventKind.PARTITION_CREATED,
              EventKind.LEADER_CHANGED,
              EventKind.ISR_SHRANK,
              EventKind.ISR_EXPANDED,
              EventKind.REPLICAS_CHANGED,
              EventKind.REPLICA_ADDED);
      case GROUPS -> Set.of();
    };
  }
}
