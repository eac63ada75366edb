package io.barnabas.groups.reports;

import io.barnabas.groups.history.GroupHistory;
import io.barnabas.groups.machine.GroupProgress;
import io.barnabas.groups.state.CommittedOffset;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.groups.Absence;
import io.barnabas.reports.groups.GroupCause;
import io.barnabas.reports.groups.GroupEvent;
import io.barnabas.reports.groups.GroupReport.Backlog;
import io.barnabas.reports.groups.GroupReport.Course;
import io.barnabas.reports.groups.GroupThresholds;
import io.barnabas.reports.groups.GroupsReport;
import io.barnabas.reports.groups.LagSample;
import io.barnabas.reports.groups.LagTrend;
import io.barnabas.reports.groups.Restarts;
import io.barnabas.reports.groups.SuspectsReport.Sign;
import io.barnabas.reports.groups.SuspectsReport.Suspect;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks one group for signs of a problem, using only this node's data. It prefers false positives,
 * which only cost a closer examination, to misses, which would hide a problem from {@code barnabas
 * explain}.
 */
final class SuspectDetector {
  private static final int MAX_CLIENTS = 50;
  private static final int MAX_MARKS = 1_000;

  /**
   * A lag sample older than this counts as stale. It is three times the longest pause between
   * samples.
   */
  private static final long STALE_MS = 180_000;

  private final GroupsState state;
  private final Group group;
  private final LagSeries series;
  private final long nowMs;
  private final GroupHistory history;
  private final Map<TopicPartition, Backlog> backlogs;
  private final long changedMs;
  private final Set<Sign> signs = EnumSet.noneOf(Sign.class);
  private final Map<TopicPartition, Backlog> uncommitted = new HashMap<>();

  SuspectDetector(GroupsState state, Group group, LagSeries series, long nowMs) {
    this.state = state;
    this.group = group;
    this.series = series;
    this.nowMs = nowMs;
    history = state.histories().of(group.id());
    backlogs = series.backlogs();
    changedMs = GroupEvent.membersChangedMs(history.newestFirst());
  }

  /**
   * Returns whether a group has no members, no lag and no recent series of rebalances. This cheap
   * check skips the many groups that have finished their work.
   */
  static boolean isFinishedGroup(GroupsState state, Group group, LagSeries series, long nowMs) {
    return group.members().isEmpty()
        && !series.samples().isEmpty()
        && series.samples().getLast().partitions() > 0
        && series.lag() == 0
        && !hasRepeatedRecentRebalances(state.histories().of(group.id()), nowMs);
  }

  Optional<Suspect> suspect(ClusterImage image) {
    if (group.members().isEmpty()) {
      collectSignsWithoutMembers();
    } else {
      collectSignsWithMembers(image);
    }
    addIf(Sign.OVERDUE, anyBacklog(it -> it.is(Course.RESTARTING)));
    addIf(Sign.UNSAMPLED, readsTopics() && hasUnsampledRestarts());
    addIf(Sign.REBALANCES, hasRepeatedRecentRebalances(history, nowMs));
    if (signs.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Suspect(
            group.id(),
            List.copyOf(signs),
            series.lag(),
            GroupProgress.clientIds(group)
                .map(ClientsQuery::keptPartOf)
                .distinct()
                .limit(MAX_CLIENTS)
                .collect(Collectors.toSet()),
            endOffsetsOfUncommittedPartitions(),
            uncommitted.values().stream().allMatch(Backlog::isAlive)));
  }

  private void addIf(Sign sign, boolean isSeen) {
    if (isSeen) {
      signs.add(sign);
    }
  }

  private void collectSignsWithMembers(ClusterImage image) {
    Set<String> topics = group.subscribedTopics().orElse(Set.of());
    if (group.supportsCommittedOffsets()) {
      addIf(Sign.OVERDUE, anyBacklog(it -> it.is(Course.OVERDUE)));
      addIf(Sign.FALLS_BEHIND, fallsBehind());
      addIf(Sign.UNSAMPLED, !topics.isEmpty() && isUnsampled());
    }
    addIf(Sign.WAITS, hasLongRebalanceOrTransaction());
    addIf(Sign.MISSING_TOPIC, !image.topicIds().keySet().containsAll(topics));
    long lastCommitMs = backlogs.isEmpty() ? 0 : lastCommitMs();
    backlogs.forEach((id, backlog) -> {
      boolean isLeftBehind =
          backlog.offset() >= 0
              && lastCommitMs - waitStartMs(backlog) >= GroupThresholds.LEFT_BEHIND_MS;
      if (topics.contains(id.topic()) && (isBacklogOld(backlog) || isLeftBehind)) {
        uncommitted.put(id, backlog);
      }
    });
    addIf(Sign.UNCOMMITTED, !uncommitted.isEmpty());
  }

  /**
   * Collects the signs of a problem for a group without members. Such a group may still be in use
   * by consumers that assign their own partitions.
   */
  private void collectSignsWithoutMembers() {
    long commitMs = lastCommitMs();
    boolean hadOutsiders = GroupEvent.isCommitByNonMember(commitMs, history.newest());
    boolean hasOutsiders =
        hadOutsiders
            && !anyBacklog(it -> it.is(Course.OVERDUE))
            && (nowMs - commitMs < GroupThresholds.RARE_COMMIT_MS
                || anyBacklog(it -> it.is(Course.EXPECTED)));
    if (hasOutsiders) {
      addIf(Sign.FALLS_BEHIND, fallsBehind());
      addIf(Sign.UNCOMMITTED, anyBacklog(it -> isBacklogOld(it) && !it.is(Course.EXPECTED)));
    } else if (anyBacklog(it -> it.is(Course.EXPIRING))) {
      signs.add(Sign.ABANDONED);
    } else if (hadOutsiders || !isBetweenRuns()) {
      boolean isAbandoned =
          isLagGrowing() || (wasLastTriggerSlowPoll() && (series.lag() > 0 || commitMs == 0));
      addIf(Sign.ABANDONED, isAbandoned);
      addIf(Sign.UNUSED, !isAbandoned && (!hadOutsiders || anyBacklog(this::isBacklogOld)));
    }
  }

  /**
   * Returns whether the group consumes topics and commits offsets, unlike the groups of Kafka
   * Connect, for example.
   */
  private boolean readsTopics() {
    return group.supportsCommittedOffsets()
        && (hasOffsets() || group.subscribedTopics().isPresent());
  }

  private boolean hasOffsets() {
    return !state.offsets().of(group.id()).isEmpty();
  }

  private boolean isBetweenRuns() {
    return Absence.of(history.events()).filter(it -> !it.isOverdue(nowMs)).isPresent();
  }

  /**
   * Whether members have come and gone lately, and neither a sample nor a commit shows progress.
   */
  private boolean hasUnsampledRestarts() {
    long sampledSinceMs = series.samples().isEmpty() ? nowMs : series.samples().getFirst().timeMs();
    boolean mayStand =
        series.samples().isEmpty() || anyBacklog(it -> it.sinceMs() <= sampledSinceMs);
    return (mayStand || !hasOffsets())
        && Restarts.of(history.newestFirst())
            .filter(it -> it.firstMs() < sampledSinceMs || !hasOffsets())
            .filter(it -> nowMs - it.lastMs() < GroupThresholds.RARE_COMMIT_MS)
            .isPresent();
  }

  private boolean wasLastTriggerSlowPoll() {
    return GroupEvent.lastTrigger(history.newestFirst()).filter(GroupEvent::isSlowPoll).isPresent();
  }

  private boolean anyBacklog(Predicate<Backlog> matches) {
    return backlogs.values().stream().anyMatch(matches);
  }

  private long waitStartMs(Backlog backlog) {
    return Math.max(backlog.sinceMs(), changedMs);
  }

  private boolean isBacklogOld(Backlog backlog) {
    return nowMs - waitStartMs(backlog) >= GroupThresholds.STUCK_MS;
  }

  private long lastCommitMs() {
    return state.offsets().of(group.id()).values().stream()
        .flatMap(topic -> topic.values().stream())
        .mapToLong(CommittedOffset::committedMs)
        .max()
        .orElse(0);
  }

  private boolean isLagGrowing() {
    return LagTrend.of(series.samples())
        .filter(trend -> trend.direction() == LagTrend.Direction.GROWING)
        .isPresent();
  }

  private boolean fallsBehind() {
    return anyBacklog(Backlog::trails) && isLagGrowing();
  }

  private boolean isUnsampled() {
    List<LagSample> samples = series.samples();
    return nowMs - changedMs >= GroupThresholds.STUCK_MS
        && (samples.isEmpty()
            || nowMs - samples.getLast().timeMs() >= STALE_MS
            || (nowMs - samples.getFirst().timeMs() < GroupThresholds.STUCK_MS
                && !backlogs.isEmpty()));
  }

  private boolean hasLongRebalanceOrTransaction() {
    return nowMs - history.rebalanceSinceMs().orElse(nowMs) >= GroupThresholds.REBALANCE_MS
        || state.pending().of(group.id()).stream()
            .flatMapToLong(id -> state.pending().sinceMs(group.id(), id).stream())
            .anyMatch(sinceMs -> nowMs - sinceMs >= GroupThresholds.TRANSACTION_MS);
  }

  private static boolean hasRepeatedRecentRebalances(GroupHistory history, long nowMs) {
    List<GroupEvent> triggers =
        history
            .newestFirst()
            .takeWhile(it -> nowMs - it.timeMs() < GroupThresholds.FAILURES_MS)
            .filter(it -> it.isTrigger() && it.cause() != GroupCause.MEMBER_JOINED)
            .limit(GroupThresholds.MIN_FAILURES)
            .toList();
    return triggers.size() == GroupThresholds.MIN_FAILURES
        && nowMs - triggers.getFirst().timeMs() < GroupsReport.RECENT_MS;
  }

  private Map<String, Map<Integer, Long>> endOffsetsOfUncommittedPartitions() {
    Map<String, Map<Integer, Long>> marks = new HashMap<>();
    if (group.supportsCommittedOffsets() && uncommitted.size() <= MAX_MARKS) {
      uncommitted.forEach((id, backlog) ->
          marks
              .computeIfAbsent(id.topic(), _ -> new HashMap<>())
              .put(id.partition(), backlog.earlierEnd().orElse(backlog.end())));
    }
    return marks;
  }
}
