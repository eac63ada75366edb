package io.barnabas.groups.state;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.reports.groups.MemberName;
import java.util.List;
import java.util.Optional;

/**
 * A member of a classic-protocol group.
 *
 * @param instanceId the group instance ID, if the member is static
 * @param rebalanceTimeoutMs how long a rebalance waits for the member to rejoin
 * @param sessionTimeoutMs how long it may go without a heartbeat
 * @param protocols the protocols that it supports, in order of preference
 * @param assignment its assignment, as serialized by the group's leader
 * @param isNew whether it has not been part of a generation yet
 * @param joinWaiter identifies its JoinGroup request that awaits a response, or is {@link
 *     #NO_WAITER}
 * @param syncWaiter identifies its SyncGroup request that awaits a response, or is {@link
 *     #NO_WAITER}
 */
public record ClassicMember(
    String id,
    Optional<String> instanceId,
    String clientId,
    String clientHost,
    int rebalanceTimeoutMs,
    int sessionTimeoutMs,
    List<Protocol> protocols,
    Bytes assignment,
    boolean isNew,
    long joinWaiter,
    long syncWaiter) {
  public static final long NO_WAITER = -1;

  /** The estimated heap use of a protocol object, excluding its name and metadata. */
  private static final int OBJECT_BYTES = 64;

  public record Protocol(String name, Bytes metadata) {
    /** About how much memory the protocols take. */
    public static long bytes(List<Protocol> protocols) {
      return protocols.stream()
          .mapToLong(each -> OBJECT_BYTES + each.name().length() + each.metadata().size())
          .sum();
    }
  }

  public ClassicMember {
    protocols = List.copyOf(protocols);
  }

  public MemberName name() {
    return GroupTrigger.name(id, clientId, clientHost);
  }

  public boolean isStatic() {
    return instanceId.isPresent();
  }

  public boolean awaitsJoin() {
    return joinWaiter != NO_WAITER;
  }

  public boolean awaitsSync() {
    return syncWaiter != NO_WAITER;
  }

  /** The member's metadata for a protocol; empty if it does not support the protocol. */
  Bytes metadata(String protocol) {
    return protocols.stream()
        .filter(each -> each.name().equals(protocol))
        .findFirst()
        .map(Protocol::metadata)
        .orElse(Bytes.EMPTY);
  }

  public ClassicMember withJoinWaiter(long waiter) {
    return with(assignment, isNew, waiter, syncWaiter);
  }

  public ClassicMember withSyncWaiter(long waiter) {
    return with(assignment, isNew, joinWaiter, waiter);
  }

  public ClassicMember withAssignment(Bytes given) {
    return with(given, isNew, joinWaiter, syncWaiter);
  }

  /**
   * Returns the member after its join has completed: it is no longer new, and has no waiting
   * JoinGroup request.
   */
  public ClassicMember withJoinCompleted() {
    return with(assignment, false, NO_WAITER, syncWaiter);
  }

  /** Changes the fields that do not come from the member's request to join. */
  private ClassicMember with(Bytes given, boolean stillNew, long join, long sync) {
    return new ClassicMember(
        id,
        instanceId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        protocols,
        given,
        stillNew,
        join,
        sync);
  }

  /**
   * Returns the member updated from a new JoinGroup request, possibly with a new member ID. It
   * keeps its assignment, and has no waiting requests.
   */
  public ClassicMember updatedFromJoin(Newcomer as) {
    return new ClassicMember(
        as.id(),
        instanceId,
        as.clientId(),
        as.clientHost(),
        as.rebalanceTimeoutMs(),
        as.sessionTimeoutMs(),
        as.protocols(),
        assignment,
        isNew,
        NO_WAITER,
        NO_WAITER);
  }

  public record Newcomer(
      String id,
      Optional<String> instanceId,
      String clientId,
      String clientHost,
      int rebalanceTimeoutMs,
      int sessionTimeoutMs,
      List<Protocol> protocols) {
    public Newcomer {
      protocols = List.copyOf(protocols);
    }

    public ClassicMember member() {
      return new ClassicMember(
          id,
          instanceId,
          clientId,
          clientHost,
          rebalanceTimeoutMs,
          sessionTimeoutMs,
          protocols,
          Bytes.EMPTY,
          true,
          NO_WAITER,
          NO_WAITER);
    }
  }
}
