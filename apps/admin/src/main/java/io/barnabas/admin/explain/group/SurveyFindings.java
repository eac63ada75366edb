package io.barnabas.admin.explain.group;

import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Severity;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.units.Amounts;
import io.barnabas.reports.queues.QueuePartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;

/** Sums up the explanations of several groups. */
final class SurveyFindings {
  static final Comparator<QueuePartition> FAILING_FIRST =
      Comparator.comparing(each -> each.problem().isEmpty());

  private static final int MAX_DETAILS = 3;

  private SurveyFindings() {}

  static Optional<Finding> worst(Explanation explanation) {
    return explanation.findings().stream()
        .filter(Finding::isProblem)
        .min(Comparator.comparing(finding -> finding.is(GroupProblem.RECORDS_DISCARDED)));
  }

  /**
   * Summarizes the groups' explanations in one finding for each cause. Each group is counted only
   * under its worst problem.
   */
  static List<Finding> of(Map<String, Explanation> byGroup) {
    Map<GroupProblem, Map<String, Finding>> byCause = new EnumMap<>(GroupProblem.class);
    byGroup.forEach((group, explanation) ->
        worst(explanation)
            // The group was deleted during the survey.
            .filter(finding -> !finding.is(GroupProblem.NO_SUCH_GROUP))
            .ifPresent(finding ->
                byCause
                    .computeIfAbsent(
                        GroupProblem.valueOf(finding.cause()), _ -> new LinkedHashMap<>())
                    .put(group, finding)));
    return byCause.entrySet().stream()
        .map(each -> summarizeCause(each.getKey(), each.getValue()))
        .toList();
  }

  private static Finding summarizeCause(GroupProblem cause, Map<String, Finding> byGroup) {
    List<String> groups = List.copyOf(byGroup.keySet());
    return Finding.of(
            cause,
            "%s: %s."
                .formatted(
                    describeProblemCount(cause, groups.size()), Amounts.abbreviatedList(groups)))
        // The count of discarded records has no age, so one record would leave a lasting warning.
        .withSeverity(cause == GroupProblem.RECORDS_DISCARDED ? Severity.NOTE : cause.severity())
        .since(byGroup.values().stream().flatMapToLong(each -> each.sinceMs().stream()).min())
        .details(
            byGroup.entrySet().stream()
                .limit(MAX_DETAILS)
                .map(each -> each.getKey() + ": " + each.getValue().what())
                .toList())
        .step("See why.", ShellCommand.of("explain group", groups.getFirst()));
  }

  private static String describeProblemCount(GroupProblem cause, int count) {
    String groups = Amounts.count(count, "group");
    String are = Amounts.countIs(count, "group");
    String have = groups + (count == 1 ? " has" : " have");
    return switch (cause) {
      case PARTITION_STUCK -> are + " stuck";
      case CONSUMERS_TOO_SLOW -> are + " too slow";
      case PARTITION_SKEW -> are + " too slow for one busy partition";
      case CONSUMER_THROTTLED -> are + " throttled";
      case KEEPS_REBALANCING -> are + " rebalancing again and again";
      case WAITING_FOR_MEMBER -> are + " waiting for a member to rebalance";
      case HELD_BY_TRANSACTION, PENDING_OFFSETS -> are + " held up by an open transaction";
      case HELD_BY_TIMESTAMP -> are + " held up by a timestamp in the future";
      case WINDOW_FULL -> are + " held up by unfinished records";
      case TOPIC_MISSING -> are + " subscribed to topics that do not exist";
      case NO_MEMBERS -> have + " no members, and records to read";
      case CONSUMER_NOT_AUTHORIZED -> have + " consumers that are not authorized";
      case PARTITION_UNAVAILABLE -> have + " partitions without a leader";
      case COORDINATOR_UNAVAILABLE -> have + " no coordinator";
      case OFFSET_OUT_OF_RANGE -> have + " offsets outside the log";
      case RECORDS_DISCARDED -> have + " discarded records";
      case DEAD_LETTERS_FAILING -> groups + " cannot write dead letters";
      case SHARE_STATE_FAILING -> groups + " cannot store the state of records";
      default -> have + " a problem";
    };
  }

  static Finding withoutCoordinator(int partitions) {
    return Finding.of(
            GroupProblem.COORDINATOR_UNAVAILABLE,
            "Some groups have no coordinator, so their consumers can neither join nor commit.")
        .because(
            "%s has %s without a leader."
                .formatted(Topic.GROUP_METADATA_TOPIC_NAME, Amounts.count(partitions, "partition")))
        .step("See why.", ShellCommand.of("explain topic", Topic.GROUP_METADATA_TOPIC_NAME));
  }

  /**
   * Returns the entries of missing information for the groups whose verdict is "cannot tell", and
   * for those that were not examined.
   *
   * @param limit why some were not examined
   */
  static List<Unknown> gaps(
      Map<String, Explanation> examined, List<String> unexamined, String limit) {
    List<String> unclear =
        examined.entrySet().stream()
            .filter(each -> each.getValue().verdict() == Verdict.CANNOT_TELL)
            .map(Map.Entry::getKey)
            .toList();
    List<Unknown> gaps = new ArrayList<>();
    if (!unclear.isEmpty()) {
      gaps.add(
          new Unknown(
              Unknown.Reason.NO_HISTORY,
              "It is too early to tell about %s: %s. '%s' says why."
                  .formatted(
                      Amounts.count(unclear.size(), "group"),
                      Amounts.abbreviatedList(unclear),
                      ShellCommand.of("explain group", unclear.getFirst()))));
    }
    if (!unexamined.isEmpty()) {
      gaps.add(
          new Unknown(
              Unknown.Reason.TRUNCATED,
              "%s not examined, because %s: %s. Run '%s' to see how it is doing."
                  .formatted(
                      Amounts.countIs(unexamined.size(), "group"),
                      limit,
                      Amounts.abbreviatedList(unexamined),
                      ShellCommand.of("explain group", unexamined.getFirst()))));
    }
    return gaps;
  }
}
