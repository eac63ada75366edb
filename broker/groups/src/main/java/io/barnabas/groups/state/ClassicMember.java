package io.barnabas.groups.state;

import io.barnabas.coordinator.Bytes;
import io.barnabas.groups.history.GroupTrigger;
import io.barnabas.reports.groups.MemberName;
import java.util.List;
import java.util.Optional;

/**
 * A member of a group of the classic protocol.
 *
 * @param instanceId the id of a static member
 * @param rebalanceTimeoutMs how long other members wait for it when the group rebalances
 * @param sessionTimeoutMs how long it may be silent
 * @param protocols the protocols that it supports, in its order of preference
 * @param assignment its share, as the leader wrote it
 * @param isNew whether it has not been part of a generation yet
 * @param joinWaiter the command by which it joins, or {@link #NO_WAITER}
 * @param syncWaiter the command by which it waits for its assignment, or {@link #NO_WAITER}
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

  /** The memory that a small object of a member takes beside its text. */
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

  /** The member once it is part of a generation, and no longer new. */
  public ClassicMember joined() {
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

  /** The member after a new request to join, perhaps under another id. No command waits yet. */
  public ClassicMember rejoining(Newcomer as) {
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
