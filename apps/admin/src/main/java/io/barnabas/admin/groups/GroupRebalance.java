package io.barnabas.admin.groups;

import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.MemberName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One rebalance of a group, from its cause until the group was stable again.
 *
 * @param generation the generation or epoch that it led to, or that the group has while it runs
 * @param text the cause in words
 * @param member the member that caused it
 * @param clientReason the reason that this member sent (KIP-800)
 * @param durationMs empty while it runs
 * @param late the member that it last waited for
 */
public record GroupRebalance(
    long timeMs,
    int generation,
    GroupCause cause,
    String text,
    Optional<MemberName> member,
    Optional<String> clientReason,
    OptionalLong durationMs,
    Optional<MemberName> late) {

  /**
   * Extracts the rebalances from a group's events, newest first. Overlapping rebalances end at the
   * same event.
   */
  static List<GroupRebalance> of(String group, List<GroupEvent> events) {
    List<GroupRebalance> rebalances = new ArrayList<>();
    Optional<GroupEvent> end = Optional.empty();
    for (GroupEvent event : events.reversed()) {
      if (event.kind() == GroupEvent.Kind.STABILIZED) {
        end = Optional.of(event);
      } else if (event.startsRebalance()) {
        rebalances.add(
            new GroupRebalance(
                event.timeMs(),
                end.filter(_ -> event.kind() == GroupEvent.Kind.REBALANCE_STARTED)
                    .orElse(event)
                    .generation(),
                event.cause(),
                event.reason(group),
                event.member(),
                event.clientReason(),
                end.stream().mapToLong(it -> Math.max(0, it.timeMs() - event.timeMs())).findAny(),
                end.flatMap(GroupEvent::member)));
      }
    }
    return List.copyOf(rebalances);
  }
}
