package io.barnabas.reports.groups;

import io.barnabas.reports.events.Event;
import io.barnabas.reports.events.EventKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One change of a group, with its cause.
 *
 * @param sequence grows with each event in the group's partition of {@code __consumer_offsets}
 * @param timeMs by the coordinator's clock
 * @param generation the group's generation or epoch after the change; -1 for a change of offsets
 * @param member the member that caused the change. At the end of a rebalance, the member that it
 *     waited for last
 * @param clientReason the reason that the client gave (KIP-800)
 * @param durationMs how long a rebalance took, or the timeout or retention that expired
 * @param count the number of members at the end of a rebalance, or of partitions whose offsets
 *     changed
 * @param offsets the changes of the first few of those partitions
 */
public record GroupEvent(
    long sequence,
    long timeMs,
    Kind kind,
    GroupCause cause,
    int generation,
    Optional<MemberName> member,
    Optional<String> clientReason,
    OptionalLong durationMs,
    int count,
    List<Offset> offsets) {
  /** What changed. The names are stored and reported, so they never change. */
  public enum Kind {
    /** All members of a classic group have to rejoin. */
    REBALANCE_STARTED,
    /** A consumer, streams or share group has a new epoch. */
    EPOCH_BUMPED,
    /** A member was removed or replaced, without starting a rebalance of its own. */
    MEMBER_CHANGED,
    /** A rebalance has ended. */
    STABILIZED,
    OFFSETS_CHANGED,
    /** A kind that only a newer release knows. */
    UNKNOWN
  }

  /** The committed offset of a partition before and after a change; empty where there was none. */
  public record Offset(String topic, int partition, OptionalLong before, OptionalLong after) {
    @Override
    public String toString() {
      return before.isEmpty() && after.isEmpty()
          ? topic + "-" + partition
          : "%s-%s from %s to %s".formatted(topic, partition, text(before), text(after));
    }

    private String destination() {
      return "%s-%s to %s".formatted(topic, partition, text(after));
    }

    private static String text(OptionalLong offset) {
      return offset.isPresent() ? Long.toString(offset.getAsLong()) : "none";
    }
  }

  public GroupEvent {
    offsets = List.copyOf(offsets);
  }

  public boolean startsRebalance() {
    return kind == Kind.REBALANCE_STARTED || kind == Kind.EPOCH_BUMPED;
  }

  /**
   * Returns whether the event is a change of the group's members or subscribed topics, rather than
   * the end of a rebalance or a change of offsets.
   */
  public boolean isTrigger() {
    return kind != Kind.STABILIZED && kind != Kind.OFFSETS_CHANGED;
  }

  public boolean leavesGroupEmpty() {
    return kind == Kind.STABILIZED && count == 0;
  }

  /** Whether a member left because it had exceeded max.poll.interval.ms. */
  public boolean isSlowPoll() {
    return clientReason.filter(own -> own.contains("poll timeout")).isPresent();
  }

  public static Optional<GroupEvent> lastTrigger(Stream<GroupEvent> newestFirst) {
    return newestFirst.filter(GroupEvent::isTrigger).findFirst();
  }

  /**
   * Returns the time of the group's newest event other than a change of offsets, which is when its
   * partitions last got new owners; 0 if there is no such event.
   */
  public static long membersChangedMs(Stream<GroupEvent> newestFirst) {
    return newestFirst
        .filter(event -> event.kind != Kind.OFFSETS_CHANGED)
        .mapToLong(GroupEvent::timeMs)
        .findFirst()
        .orElse(0);
  }

  /**
   * Returns whether the last commit of a group without members may come from a consumer that
   * assigns its own partitions, and so never joins the group.
   */
  public static boolean isCommitByNonMember(long commitMs, Optional<GroupEvent> newest) {
    return commitMs > newest.map(GroupEvent::timeMs).orElse(0L)
        || newest.filter(event -> event.cause == GroupCause.NON_MEMBER_COMMITTED).isPresent();
  }

  /** Returns a copy of this event without the offsets of topics that the caller may not see. */
  public GroupEvent withVisibleTopicsOnly(Predicate<String> isVisibleTopic) {
    List<Offset> shown = offsets.stream().filter(it -> isVisibleTopic.test(it.topic())).toList();
    return new GroupEvent(
        sequence, timeMs, kind, cause, generation, member, clientReason, durationMs, count, shown);
  }

  /** Returns the event as one log line, in the wording of Kafka's log. */
  public String message(String group) {
    return switch (kind) {
      case REBALANCE_STARTED ->
          "Preparing to rebalance group %s with old generation %s (reason: %s)"
              .formatted(group, generation, reason(group));
      case EPOCH_BUMPED ->
          "Preparing to rebalance group %s. Bumped group epoch to %s (reason: %s)"
              .formatted(group, generation, reason(group));
      case STABILIZED ->
          count == 0
              ? "Group %s with generation %s is now empty".formatted(group, generation)
              : "Stabilized group %s generation %s with %s in %s ms%s"
                  .formatted(
                      group,
                      generation,
                      counted("member"),
                      durationMs.orElse(0),
                      member.map(late -> ", waiting longest for " + late).orElse(""));
      case MEMBER_CHANGED, OFFSETS_CHANGED, UNKNOWN ->
          "Group %s: %s".formatted(group, reason(group));
    };
  }

  /** Returns the event's cause as text, followed by the client's own reason if it gave one. */
  public String reason(String group) {
    return causeText(group) + clientReason.map(own -> "; client reason: " + own).orElse("");
  }

  private String causeText(String group) {
    String name = member.map(MemberName::toString).orElse("unknown");
    String failed = "Member %s in group %s has failed, removing it from the group: it ";
    return switch (cause) {
      case MEMBER_JOINED -> "Adding new member " + name;
      case MEMBER_REJOINED -> "Member %s rejoined for a new assignment".formatted(name);
      case SUBSCRIPTION_CHANGED -> "Member %s changed its subscription".formatted(name);
      case STATIC_MEMBER_REPLACED -> "Static member %s replaced its predecessor".formatted(name);
      case MEMBER_LEFT -> "Member %s has left group %s".formatted(name, group);
      case SESSION_TIMEOUT ->
          failed.formatted(name, group) + "sent no heartbeat within " + limit("session timeout");
      case REJOIN_TIMEOUT ->
          failed.formatted(name, group) + "did not rejoin within " + limit("rebalance timeout");
      case SYNC_TIMEOUT ->
          failed.formatted(name, group) + "sent no SyncGroup within " + limit("rebalance timeout");
      case REVOKE_TIMEOUT ->
          failed.formatted(name, group)
              + "did not revoke its partitions within "
              + limit("rebalance timeout");
      case TOPICS_CHANGED -> "The subscribed topics or their partitions changed";
      case PARTITIONS_INITIALIZED -> "New share partitions were initialized";
      case STANDBYS_CHANGED -> "The number of standby replicas changed";
      case TOPOLOGY_CHANGED -> "Removing member %s, whose topology was replaced".formatted(name);
      case PROTOCOL_CHANGED ->
          kind == Kind.EPOCH_BUMPED
              ? "The group was converted to the consumer protocol with an outdated assignment"
              : "Only members of the classic protocol are left";
      case REBALANCE_COMPLETED -> "Every member has its assignment";
      case OFFSETS_RESET -> ofOffsets("were reset by " + name);
      case START_OFFSETS_RESET -> ofOffsets("start", "were reset by " + name, Offset::destination);
      case NON_MEMBER_COMMITTED -> ofOffsets("were set by %s, which is no member".formatted(name));
      case OFFSETS_DELETED -> ofOffsets("were deleted by " + name);
      case OFFSETS_EXPIRED -> ofOffsets("expired");
      case TOPIC_DELETED -> ofOffsets("were deleted with their topic");
      case UNKNOWN -> "A cause that this release does not know";
    };
  }

  private String limit(String name) {
    return "the " + name + (durationMs.isPresent() ? " of " + durationMs.getAsLong() + " ms" : "");
  }

  private String ofOffsets(String change) {
    return ofOffsets("committed", change, Offset::toString);
  }

  private String ofOffsets(String adjective, String change, Function<Offset, String> text) {
    String some = String.join(", ", offsets.stream().map(text).toList());
    return "The %s offsets of %s %s%s"
        .formatted(
            adjective,
            counted("partition"),
            change,
            offsets.isEmpty() ? "" : ": " + some + (offsets.size() < count ? ", ..." : ""));
  }

  private String counted(String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /**
   * Converts this group event to the general {@link Event} form that partitions and nodes use too.
   */
  public Event asEvent(String group) {
    Map<String, String> details = new TreeMap<>();
    if (generation >= 0) {
      details.put("generation", Integer.toString(generation));
    }
    member.ifPresent(
        it -> details.putAll(Map.of("member", it.id(), "client", it.client(), "host", it.host())));
    clientReason.ifPresent(own -> details.put("clientReason", own));
    durationMs.ifPresent(ms -> details.put("durationMs", Long.toString(ms)));
    return new Event(
        sequence,
        timeMs,
        switch (kind) {
          case REBALANCE_STARTED, EPOCH_BUMPED -> EventKind.GROUP_REBALANCING;
          case MEMBER_CHANGED -> EventKind.GROUP_MEMBER_CHANGED;
          case STABILIZED -> EventKind.GROUP_STABILIZED;
          case OFFSETS_CHANGED -> EventKind.GROUP_OFFSETS_CHANGED;
          case UNKNOWN -> EventKind.UNKNOWN;
        },
        cause.name(),
        reason(group),
        message(group),
        OptionalInt.empty(),
        OptionalInt.empty(),
        Optional.empty(),
        OptionalInt.empty(),
        Optional.of(group),
        Optional.empty(),
        details);
  }
}
