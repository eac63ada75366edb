package io.barnabas.admin.explain.group;

import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.groups.GroupView;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Why a group's consumers read records again, or skipped some. */
final class OffsetFindings {
  private static final String AUTO_RESET =
      "auto.offset.reset decides where a consumer goes on: earliest reads what is left from the"
          + " start, and latest skips to the end.";

  private OffsetFindings() {}

  /**
   * Returns a finding for the latest change of the group's offsets of each kind, such as a reset or
   * an expiry, newest first.
   */
  static List<Finding> history(String group, List<GroupEvent> events) {
    Map<GroupCause, GroupEvent> last = new EnumMap<>(GroupCause.class);
    events.forEach(event -> last.put(event.cause(), event));
    return events.reversed().stream()
        .filter(event -> event.kind() == GroupEvent.Kind.OFFSETS_CHANGED)
        .filter(event -> event.equals(last.get(event.cause())))
        .map(event -> change(group, event).since(event.timeMs()))
        .toList();
  }

  private static Finding change(String group, GroupEvent event) {
    String what = event.reason(group) + ".";
    return switch (event.cause()) {
      case OFFSETS_RESET, START_OFFSETS_RESET ->
          Finding.of(GroupProblem.OFFSETS_RESET, what).because(describeResetEffect(event));
      case NON_MEMBER_COMMITTED ->
          Finding.of(GroupProblem.NON_MEMBER_COMMITTED, what)
              .because(
                  "That is either a consumer that assigns its own partitions, or a tool that reset"
                      + " the offsets. After a reset, the group skips the records in between.");
      case OFFSETS_EXPIRED ->
          Finding.of(GroupProblem.OFFSETS_EXPIRED, what)
              .because(
                  "No member subscribed to them and nothing was committed for"
                      + " offsets.retention.minutes. Without a committed offset, "
                      + AUTO_RESET)
              .step("Raise offsets.retention.minutes on the brokers if groups pause for so long.");
      default ->
          Finding.of(GroupProblem.OFFSETS_DELETED, what)
              .because("Without a committed offset, " + AUTO_RESET);
    };
  }

  private static String describeResetEffect(GroupEvent reset) {
    List<Long> moves =
        reset.offsets().stream()
            .filter(it -> it.before().isPresent() && it.after().isPresent())
            .map(it -> it.after().getAsLong() - it.before().getAsLong())
            .toList();
    boolean back = moves.stream().anyMatch(move -> move < 0);
    boolean forward = moves.stream().anyMatch(move -> move > 0);
    if (back == forward) {
      return "The group's consumers go on from these offsets.";
    }
    return back
        ? "The offsets moved back, so the group reads those records again."
        : "The offsets moved forward, so the group skips those records.";
  }

  /**
   * Returns a finding if committed offsets are outside their logs, or else if a member's fetch was
   * refused as out of range.
   */
  static Optional<Finding> outOfRange(GroupEvidence evidence) {
    List<String> overtaken = new ArrayList<>();
    List<String> ahead = new ArrayList<>();
    String topic = "";
    for (GroupView.Partition each : evidence.group().partitions()) {
      if (each.committed().isPresent()) {
        long committed = each.committed().getAsLong();
        long lost = each.start().orElse(committed) - committed;
        if (lost > 0) {
          overtaken.add("%s in %s".formatted(Amounts.count(lost, "offset"), each.id()));
          topic = each.id().topic();
        } else if (committed > each.end().orElse(committed)) {
          ahead.add("%s (%s, end %s)".formatted(each.id(), committed, each.end().getAsLong()));
        }
      }
    }
    if (!overtaken.isEmpty()) {
      return Optional.of(
          Finding.of(
                  GroupProblem.OFFSET_OUT_OF_RANGE,
                  "Records were deleted before the group read them: %s."
                      .formatted(Amounts.abbreviatedList(overtaken)))
              .because(
                  "Retention or a trim moved the log start past the committed offset. "
                      + AUTO_RESET)
              .step(
                  "Keep the topic's records for longer than the group may fall behind.",
                  ShellCommand.of("topics config get", topic)));
    } else if (!ahead.isEmpty()) {
      return Optional.of(
          Finding.of(
                  GroupProblem.OFFSET_OUT_OF_RANGE,
                  "Committed offsets are past the end of the log: %s."
                      .formatted(Amounts.abbreviatedList(ahead)))
              .because("They were set too high, or the log has lost records since. " + AUTO_RESET)
              .step(
                  "Stop the members, and look at a reset to the end.",
                  ShellCommand.of("groups reset", evidence.group().group()).option("--to", "end")));
    }
    return evidence.clients().stream()
        .flatMap(client -> client.refusals().stream())
        .filter(it -> it.error().equals(Errors.OFFSET_OUT_OF_RANGE.name()))
        .filter(it -> it.partition().isPresent() && it.offset().isPresent())
        .filter(
            it -> it.topic().filter(name -> groupReadsTopic(evidence.group(), name)).isPresent())
        .findFirst()
        .map(OffsetFindings::refusedFetch);
  }

  static boolean groupReadsTopic(GroupView group, String topic) {
    return group.partitions().stream().anyMatch(each -> each.id().topic().equals(topic));
  }

  private static Finding refusedFetch(Refusal refusal) {
    return Finding.of(
            GroupProblem.OFFSET_OUT_OF_RANGE,
            "A member fetched offset %s of %s-%s, which was outside the log."
                .formatted(
                    refusal.offset().orElseThrow(),
                    refusal.topic().orElseThrow(),
                    refusal.partition().orElseThrow()))
        .withSeverity(Severity.NOTE)
        .since(refusal.lastMs())
        .because("Retention may have deleted the record before the group read it. " + AUTO_RESET);
  }
}
