package io.barnabas.groups.reports;

import static io.barnabas.groups.reports.SampledPartition.NONE;

import io.barnabas.groups.reports.SampledPartition.Seen;
import io.barnabas.groups.state.Group;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.reports.groups.GroupReport.Course;
import io.barnabas.reports.groups.GroupThresholds;
import io.barnabas.reports.groups.Restarts;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the offsets of one group that stand still although no present member is to blame: members
 * come and go without passing them, or there are no members and retention is near.
 */
final class Standstills {
  /** A single offset before the end may be a transaction marker, which no consumer processes. */
  private static final int MIN_UNREAD_OFFSETS = 2;

  private final GroupsState state;
  private final Group group;
  private final LagSeries series;
  private final Optional<Restarts> restarts;

  private Standstills(GroupsState state, Group group, LagSeries series) {
    this.state = state;
    this.group = group;
    this.series = series;
    restarts = Restarts.of(state.histories().of(group.id()).newestFirst());
  }

  /**
   * The partitions that are {@link Course#RESTARTING} or {@link Course#EXPIRING}.
   *
   * @param series with the newest sample, and the standstills of the sample before
   */
  static Map<TopicPartition, Course> of(
      GroupsState state, Group group, LagSeries series, Retentions retentions) {
    if (series.tracks().values().stream().noneMatch(track -> track.seen().isBehind())) {
      return Map.of();
    }
    Standstills standstills = new Standstills(state, group, series);
    Map<TopicPartition, Course> found = new HashMap<>();
    series
        .tracks()
        .forEach((id, track) -> {
          if (standstills.isRestarting(id, track)) {
            found.put(id, Course.RESTARTING);
          } else if (standstills.isUnattended(track) && standstills.isNear(retentions, id, track)) {
            found.put(id, Course.EXPIRING);
          }
        });
    return Map.copyOf(found);
  }

  private boolean isRestarting(TopicPartition id, SampledPartition track) {
    Seen seen = track.seen();
    return seen.committedMs() != NONE
        && seen.lastStableOffset() - seen.offset() >= MIN_UNREAD_OFFSETS
        && seen.timeMs() - standsSinceMs(track) >= GroupThresholds.STUCK_MS
        && restarts
            // A new coordinator has to see one of the members fail while records wait.
            .filter(it -> standsSinceMs(track) <= it.firstMs() && track.sinceMs() <= it.lastMs())
            .filter(it -> isRead(id, it))
            .isPresent();
  }

  /** Where the samples do not reach back far enough, as after a failover, the commit tells. */
  private long standsSinceMs(SampledPartition track) {
    long committedMs = track.seen().committedMs();
    boolean beganEarlier = track.sinceMs() <= series.beganMs();
    return beganEarlier && committedMs != NONE
        ? Math.min(committedMs, track.sinceMs())
        : track.sinceMs();
  }

  /**
   * A group keeps the offsets of topics that it no longer subscribes to, and has no subscription
   * while it has no members. Commits for other topics then show that it has moved on to those.
   */
  private boolean isRead(TopicPartition id, Restarts since) {
    if (!group.members().isEmpty() && group.subscribedTopics().isPresent()) {
      return group.subscribedTopics().get().contains(id.topic());
    }
    return series.standstills().get(id) == Course.RESTARTING
        || state.offsets().of(group.id()).entrySet().stream()
            .filter(topic -> !topic.getKey().equals(id.topic()))
            .flatMap(topic -> topic.getValue().values().stream())
            .allMatch(offset -> offset.committedMs() < since.firstMs());
  }

  /** A commit after the last member has left is that of a consumer without membership. */
  private boolean isUnattended(SampledPartition track) {
    return group.members().isEmpty()
        && track.seen().isBehind()
        && track.seen().committedMs() <= series.owners().sinceMs();
  }

  private boolean isNear(Retentions retentions, TopicPartition id, SampledPartition track) {
    Seen seen = track.seen();
    return retentions.isNear(id, seen.timeMs() - standsSinceMs(track), seen.end() - seen.offset());
  }
}
