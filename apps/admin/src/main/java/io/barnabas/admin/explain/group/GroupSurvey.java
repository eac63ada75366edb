package io.barnabas.admin.explain.group;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.NodeClient;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.clients.ClientsView;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.groups.GroupHealth;
import io.barnabas.admin.groups.GroupJudge;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.groups.SuspectsQuery;
import io.barnabas.reports.groups.SuspectsReport;
import io.barnabas.reports.groups.SuspectsReport.Sign;
import io.barnabas.reports.groups.SuspectsReport.Suspect;
import io.barnabas.reports.queues.QueuePartition;
import io.barnabas.reports.queues.QueuesQuery;
import io.barnabas.reports.queues.QueuesReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.errors.ApiException;

/**
 * Checks all groups for problems at a bounded cost. The nodes report suspects, which are groups
 * with signs of a problem, and {@link GroupExplainer} examines the worst of them, so the result
 * agrees with {@code explain group}.
 */
public final class GroupSurvey implements GroupJudge {
  private static final int MAX_EXAMINED = 20;

  /** The time budget for examining groups. No further examination begins once it is used up. */
  private static final long LIMIT_MS = 3_000;

  private final Reports reports;
  private final Responses<SuspectsReport> responses;
  private final Set<String> suspects = new LinkedHashSet<>();
  private final Set<String> unused = new HashSet<>();
  private final Map<String, Explanation> examined = new LinkedHashMap<>();
  private final List<Unknown> gaps = new ArrayList<>();

  /**
   * Whether the leaders' reports about share groups are incomplete, so that a problem of a share
   * group may have been missed.
   */
  private boolean lacksQueues;

  /** The reason why some suspect groups were not examined, as a clause that follows "because". */
  private String limit =
      "one run examines at most %s groups, for %s"
          .formatted(MAX_EXAMINED, Amounts.duration(LIMIT_MS));

  /** The groups whose examination failed. Each already has an entry of missing information. */
  private final Set<String> failed = new HashSet<>();

  /**
   * The problems that a survey found in groups.
   *
   * @param gaps the missing information, which could hide further problems
   */
  public record Result(List<Finding> findings, List<Unknown> gaps) {
    /**
     * Adds the findings and gaps to an explanation. A gap from a missing ACL or an older release
     * may be permanent, and does not change the verdict. Other gaps affect only the verdict on
     * clients, because the caller reports silent nodes itself.
     */
    public void addTo(Explanation.Builder explanation) {
      explanation.findings(findings);
      for (Unknown gap : gaps) {
        switch (gap.reason()) {
          case NOT_AUTHORIZED, UNSUPPORTED -> explanation.unknown(gap.reason(), gap.text());
          case NO_RESPONSE, NO_HISTORY, TRUNCATED -> explanation.cannotTellOfClients(gap);
        }
      }
    }
  }

  private GroupSurvey(Reports reports, SuspectsQuery query) {
    this.reports = reports;
    responses = reports.askAll(query);
  }

  /** The problems of all groups and queues, one finding for each cause. */
  public static Result ofCluster(Admin admin, Reports reports) {
    GroupSurvey survey = new GroupSurvey(reports, SuspectsQuery.ALL);
    survey.addLeadersSuspects(_ -> true);
    survey.addCoordinatorsSuspects(_ -> true);
    survey.examine(admin);
    List<Finding> findings = new ArrayList<>(survey.coordinatorFindings());
    findings.addAll(SurveyFindings.of(survey.examined));
    if (survey.responses.missing().stream()
        .anyMatch(it -> it.reason() == MissingNode.Reason.TOO_OLD)) {
      findings.addAll(GroupExplainer.rebalancingFindings(reports, Optional.empty()));
    }
    survey.addOmissions();
    return new Result(findings, survey.allGaps());
  }

  /** The problems of the groups in which a client is a member. */
  public static Result ofClient(Admin admin, Reports reports, String clientId) {
    GroupSurvey survey = new GroupSurvey(reports, SuspectsQuery.ALL);
    String kept = ClientsQuery.keptPartOf(clientId);
    survey.addCoordinatorsSuspects(each -> each.clients().contains(kept));
    survey.examine(admin);
    return new Result(SurveyFindings.of(survey.examined), survey.allGaps());
  }

  /**
   * Returns a source of health verdicts for the groups in a list, which runs a survey of those
   * groups.
   */
  public static GroupJudge.Source ofList(Admin admin, Reports reports) {
    return (query, groups) -> {
      GroupSurvey survey =
          new GroupSurvey(reports, new SuspectsQuery(query.search(), query.topic(), true));
      survey.addLeadersSuspects(groups::contains);
      survey.addCoordinatorsSuspects(each -> groups.contains(each.group()));
      survey.examine(admin);
      return survey;
    };
  }

  /**
   * Marks as suspects the groups whose problems their coordinators cannot see: share groups that
   * partition leaders report, and groups whose clients the ACLs have refused.
   */
  private void addLeadersSuspects(Predicate<String> isWanted) {
    long nowMs = responses.first().map(SuspectsReport::timeMs).orElseGet(Times::nowMs);
    Responses<QueuesReport> queues = reports.askAll(new QueuesQuery(Optional.empty(), true));
    addMissing(queues);
    lacksQueues =
        !reports.withoutFencedBrokers(queues.missing()).isEmpty()
            || queues.byNode().values().stream().anyMatch(QueuesReport::truncated);
    for (QueuesReport report : queues.byNode().values()) {
      report.partitions().stream()
          .filter(each -> each.needsAttention(nowMs))
          .sorted(SurveyFindings.FAILING_FIRST)
          .map(QueuePartition::group)
          .filter(isWanted)
          .forEach(suspects::add);
      if (report.hidesSuspects()) {
        gaps.add(
            new Unknown(
                Unknown.Reason.NOT_AUTHORIZED,
                "A queue may have a problem. An examination needs Describe on its group and its"
                    + " topic."));
      }
      if (report.truncated()) {
        gaps.add(new Unknown(Unknown.Reason.TRUNCATED, "A node could not report all its queues."));
      }
    }
    ClientsView refused = ClientsView.read(reports, ClientsQuery.all().refused());
    DeliveryFindings.deniedGroups(refused.clients(), nowMs).filter(isWanted).forEach(suspects::add);
  }

  /**
   * Adds the suspect groups that the coordinators report. Suspects already reported by partition
   * leaders keep up to half of the examinations, ahead of these.
   */
  private void addCoordinatorsSuspects(Predicate<Suspect> isWanted) {
    List<String> ofLeaders = List.copyOf(suspects);
    suspects.clear();
    ofLeaders.stream().limit(MAX_EXAMINED / 2).forEach(suspects::add);
    for (Suspect each : SuspectList.of(reports, responses, isWanted)) {
      (each.signs().getFirst() == Sign.UNUSED ? unused : suspects).add(each.group());
    }
    suspects.addAll(ofLeaders);
  }

  private void examine(Admin admin) {
    // Kafka's admin client would wait for a silent broker.
    if (reports.withoutFencedBrokers(responses.missing()).stream()
        .anyMatch(MissingNode::isSilent)) {
      limit = "a broker does not respond";
      return;
    } else if (suspects.isEmpty()) {
      return;
    }
    long beganMs = Times.nowMs();
    try (NodeClient client = reports.nodeClient()) {
      for (String group : suspects.stream().limit(MAX_EXAMINED).toList()) {
        if (Times.nowMs() - beganMs < LIMIT_MS) {
          examine(admin, client, group);
        }
      }
    }
  }

  private void examine(Admin admin, NodeClient client, String group) {
    try {
      examined.put(group, GroupExplainer.explain(admin, client, reports, group));
    } catch (ApiException e) {
      failed.add(group);
      gaps.add(Unknown.of("The group %s cannot be examined.".formatted(group), e));
    } catch (AdminException e) {
      failed.add(group);
      String sentence = "The group %s cannot be examined. %s".formatted(group, e.getMessage());
      gaps.add(new Unknown(Unknown.Reason.NO_RESPONSE, sentence));
    }
  }

  private void addMissing(Responses<?> some) {
    gaps.addAll(Unknown.of(reports.withoutFencedBrokers(some.missing())));
  }

  private List<Finding> coordinatorFindings() {
    int leaderless =
        responses.byNode().values().stream().mapToInt(SuspectsReport::leaderless).max().orElse(0);
    return leaderless == 0 ? List.of() : List.of(SurveyFindings.withoutCoordinator(leaderless));
  }

  private void addOmissions() {
    addMissing(responses);
    omittedSuspects().ifPresent(text -> gaps.add(new Unknown(Unknown.Reason.TRUNCATED, text)));
    int hidden = responses.byNode().values().stream().mapToInt(SuspectsReport::hidden).sum();
    if (hidden > 0) {
      gaps.add(
          new Unknown(
              Unknown.Reason.NOT_AUTHORIZED,
              "%s may have a problem. An examination needs Describe on the group."
                  .formatted(Amounts.count(hidden, "group"))));
    }
  }

  private Optional<String> omittedSuspects() {
    int omitted = responses.byNode().values().stream().mapToInt(SuspectsReport::omitted).sum();
    return omitted == 0
        ? Optional.empty()
        : Optional.of(
            "The coordinators had no room to report %s that may have a problem."
                .formatted(Amounts.count(omitted, "further group")));
  }

  private List<Unknown> allGaps() {
    List<Unknown> all = new ArrayList<>(gaps);
    all.addAll(
        SurveyFindings.gaps(
            examined,
            suspects.stream()
                .filter(it -> !examined.containsKey(it) && !failed.contains(it))
                .toList(),
            limit));
    return all;
  }

  @Override
  public List<String> coordinatorGaps() {
    List<String> sentences = new ArrayList<>(reports.unexpectedGaps(responses.missing()));
    omittedSuspects().ifPresent(sentences::add);
    return sentences;
  }

  @Override
  public GroupHealth healthOf(String group, GroupType type, int coordinator, OptionalLong lag) {
    Explanation explanation = examined.get(group);
    if (explanation != null) {
      return new GroupHealth(explanation.verdict(), SurveyFindings.worst(explanation));
    }
    SuspectsReport report = responses.byNode().get(coordinator);
    if (suspects.contains(group) || report == null || (unused.contains(group) && lag.isEmpty())) {
      return GroupHealth.UNKNOWN;
    } else if (unused.contains(group) && lag.orElse(0) > 0) {
      Optional<Finding> finding =
          Optional.of(AbsenceFindings.unusedGroupFinding(group, type, lag.getAsLong()))
              .filter(Finding::isProblem);
      return new GroupHealth(finding.isPresent() ? Verdict.NOT_WELL : Verdict.WELL, finding);
    }
    boolean isUnseen = report.omitted() > 0 || (type == GroupType.SHARE && lacksQueues);
    return isUnseen ? GroupHealth.UNKNOWN : GroupHealth.WELL;
  }
}
