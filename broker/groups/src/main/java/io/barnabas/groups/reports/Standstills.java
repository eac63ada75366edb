package io.barnabas.groups.reports;

import static io.barnabas.groups.reports.SampledPartition.NONE;

import io.barnabas.groups.reports.SampledPartition.Observation;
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
 * Finds the partitions in which a group's offset does not advance for reasons other than a slow
 * member: either members keep restarting without getting past it, or the group has no members and
 * retention will soon delete unread records.
 */
final class Standstills {
  /**
   * The minimum lag for a partition to count as stuck. A single unread offset may be a transaction
   * marker, which consumers never process.
   */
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
          } else if (standstills.isUnattended(track)
              && standstills.isNearRetention(retentions, id, track)) {
            found.put(id, Course.EXPIRING);
          }
        });
    return Map.copyOf(found);
  }

  private boolean isRestarting(TopicPartition id, SampledPartition track) {
    Observation seen = track.seen();
    return seen.committedMs() != NONE
        && seen.lastStableOffset() - seen.offset() >= MIN_UNREAD_OFFSETS
        && seen.timeMs() - unchangedSinceMs(track) >= GroupThresholds.STUCK_MS
        && restarts
            // A new coordinator must first observe a member fail while records are unread.
            .filter(it -> unchangedSinceMs(track) <= it.firstMs() && track.sinceMs() <= it.lastMs())
            .filter(it -> isTopicStillConsumed(id, it))
            .isPresent();
  }

  /**
   * Returns the time since which the committed offset has not advanced. If the samples do not reach
   * back that far, as after a failover, the commit time is used.
   */
  private long unchangedSinceMs(SampledPartition track) {
    long committedMs = track.seen().committedMs();
    boolean beganEarlier = track.sinceMs() <= series.beganMs();
    return beganEarlier && committedMs != NONE
        ? Math.min(committedMs, track.sinceMs())
        : track.sinceMs();
  }

  /**
   * Returns whether the group still consumes the partition's topic, since groups keep offsets of
   * former subscriptions. An empty group has no subscription, so recent commits for other topics
   * are taken as evidence that it has moved on.
   */
  private boolean isTopicStillConsumed(TopicPartition id, Restarts since) {
    if (!group.members().isEmpty() && group.subscribedTopics().isPresent()) {
      return group.subscribedTopics().get().contains(id.topic());
    }
    return series.standstills().get(id) == Course.RESTARTING
        || state.offsets().of(group.id()).entrySet().stream()
            .filter(topic -> !topic.getKey().equals(id.topic()))
            .flatMap(topic -> topic.getValue().values().stream())
            .allMatch(offset -> offset.committedMs() < since.firstMs());
  }

  /**
   * Returns whether the partition has lag and no consumer: the group is empty, and no non-member
   * has committed since its last member left.
   */
  private boolean isUnattended(SampledPartition track) {
    return group.members().isEmpty()
        && track.seen().isBehind()
        && track.seen().committedMs() <= series.owners().sinceMs();
  }

  private boolean isNearRetention(
      Retentions retentions, TopicPartition id, SampledPartition track) {
    Observation seen = track.seen();
    return retentions.isNearDeletion(
        id, seen.timeMs() - unchangedSinceMs(track), seen.end() - seen.offset());
  }
}
