package io.barnabas.reports.groups;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What a coordinator knows about a group beyond Kafka's own responses. Topics that the caller may
 * not describe are omitted.
 *
 * @param timeMs the coordinator's current time; all other times are by the same clock
 * @param generation the group's generation or epoch; empty if the group does not exist
 * @param topics the existing topics that the members subscribe to
 * @param missingTopics the subscribed topics that do not exist
 * @param samples the lag samples, oldest first; none if the caller may not describe all topics of
 *     the group
 * @param events oldest first. A group that has expired still has the event of its expiry
 * @param omitted the number of members, topics and commits that did not fit into the report
 * @param sampledSinceMs the time of the oldest sample, even if no sample is reported
 */
public record GroupReport(
    long timeMs,
    OptionalInt generation,
    Set<String> topics,
    Set<String> missingTopics,
    List<Member> members,
    List<Commit> commits,
    List<LagSample> samples,
    List<GroupEvent> events,
    int omitted,
    OptionalLong sampledSinceMs) {
  /** The action that a rebalance is waiting for a member to perform. */
  public enum Awaited {
    REJOIN,
    /** The leader of a classic group has to send the assignment. */
    ASSIGNMENT,
    /** The member has to revoke partitions or tasks. */
    REVOCATION,
    UNKNOWN
  }

  /**
   * A member of the group, with what a rebalance is waiting for it to do.
   *
   * @param lastHeartbeatMs when its session was last renewed. A new coordinator renews all sessions
   */
  public record Member(String id, OptionalLong lastHeartbeatMs, Optional<Awaited> awaited) {}

  /**
   * The coordinator's assessment of a partition whose committed offset is not advancing, based on
   * the consumer's earlier behaviour.
   */
  public enum Course {
    /** The pause in commits is normal, because the consumer's earlier commits were just as rare. */
    EXPECTED,
    /**
     * The consumer has stayed in the group for longer than its max.poll.interval.ms without a
     * commit, so it must be polling.
     */
    POLLING,
    /** The coordinator cannot tell whether the consumer commits rarely or hangs. */
    UNPROVEN,
    /** A commit is overdue: the consumer used to commit sooner, and records keep arriving. */
    OVERDUE,
    /**
     * Several members have joined and left without getting past the committed offset; see {@link
     * Restarts}.
     */
    RESTARTING,
    /** The group has no members, and retention will soon delete unread records. */
    EXPIRING,
    UNKNOWN
  }

  /**
   * The backlog of a group in one partition with lag, according to the coordinator's samples.
   *
   * @param offset the committed offset; -1 if members subscribe to the partition without one
   * @param sinceMs the time of the first sample in which this offset was behind the high watermark
   * @param end the high watermark
   * @param producedPerSecond 0 after the first sample, as is the consumption rate
   * @param earlierEnd the high watermark one sample earlier
   * @param trails whether the last commits stayed behind records that were already readable one
   *     sample before them
   * @param course the assessment of the missing commits; empty from an older release, which also
   *     omits the two previous components
   */
  public record Backlog(
      long offset,
      long sinceMs,
      long end,
      double producedPerSecond,
      double consumedPerSecond,
      OptionalLong earlierEnd,
      boolean trails,
      Optional<Course> course) {
    /**
     * Returns whether the coordinator knows that the consumer is alive, although its committed
     * offset has not advanced.
     */
    public boolean isAlive() {
      return is(Course.EXPECTED) || is(Course.POLLING);
    }

    /** Returns whether the group should have advanced its committed offset by now, and has not. */
    public boolean isStuck() {
      return is(Course.OVERDUE) || is(Course.RESTARTING);
    }

    public Backlog with(Course other) {
      return new Backlog(
          offset,
          sinceMs,
          end,
          producedPerSecond,
          consumedPerSecond,
          earlierEnd,
          trails,
          Optional.of(other));
    }

    public boolean is(Course wanted) {
      return course.equals(Optional.of(wanted));
    }
  }

  /**
   * The state of a group's commits for one partition.
   *
   * @param timeMs when the current offset was committed, if there is one
   * @param backlog present if the offset was behind the high watermark at the last sample
   * @param pendingSinceMs when a transaction that is still open committed an offset
   */
  public record Commit(
      String topic,
      int partition,
      OptionalLong timeMs,
      Optional<Backlog> backlog,
      OptionalLong pendingSinceMs) {}
}
