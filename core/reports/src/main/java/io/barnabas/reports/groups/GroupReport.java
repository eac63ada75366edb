package io.barnabas.reports.groups;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What a coordinator knows of a group beyond Kafka's own responses. Topics that the caller may not
 * describe are left out.
 *
 * @param timeMs the coordinator's clock, which all other times are of
 * @param generation or epoch; empty if the group does not exist
 * @param topics those that the members subscribe to, and that exist
 * @param missingTopics those that do not exist
 * @param samples oldest first; none if the caller may not describe all topics of the group
 * @param events oldest first. A group that has expired still has the event of that
 * @param omitted the members, topics and commits that did not fit into the report
 * @param sampledSinceMs the time of the oldest sample, also if none is reported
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
  /** What a rebalance waits for from a member. */
  public enum Awaited {
    REJOIN,
    /** The leader of a classic group has to send the assignment. */
    ASSIGNMENT,
    /** The member has to give up partitions or tasks. */
    REVOCATION,
    UNKNOWN
  }

  /**
   * A member.
   *
   * @param lastHeartbeatMs when its session was last renewed. A new coordinator renews all sessions
   */
  public record Member(String id, OptionalLong lastHeartbeatMs, Optional<Awaited> awaited) {}

  /** Whether a consumer that commits nothing in a partition is still within its habits. */
  public enum Course {
    /** Its earlier commits were as rare as this. */
    EXPECTED,
    /** It has outlasted its max.poll.interval.ms, so it polls. */
    POLLING,
    /** The coordinator cannot tell a rare commit from a consumer that hangs. */
    UNPROVEN,
    /** It used to commit sooner, and records keep coming. */
    OVERDUE,
    /** Several members have come and gone without passing the offset. See {@link Restarts}. */
    RESTARTING,
    /** The group has no members, and retention will soon delete unread records. */
    EXPIRING,
    UNKNOWN
  }

  /**
   * A partition with lag, as the samples saw it.
   *
   * @param offset the committed one; -1 if members subscribe to the partition without one
   * @param sinceMs the first sample that saw this offset behind the high watermark
   * @param end the high watermark
   * @param producedPerSecond 0 after the first sample, as is the other rate
   * @param earlierEnd the high watermark one sample earlier
   * @param trails whether the last commits have left records that the group could have read a
   *     sample before them
   * @param course empty from an older release, which also reports neither of the two before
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
    /** Whether the coordinator knows that the consumer is alive, in spite of the wait. */
    public boolean isAlive() {
      return is(Course.EXPECTED) || is(Course.POLLING);
    }

    /** Whether the group should have moved the offset by now, and has not. */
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
   * The commits for a partition.
   *
   * @param timeMs of the committed offset, if there is one
   * @param backlog if the offset was behind the high watermark at the last sample
   * @param pendingSinceMs when a transaction that is still open committed an offset
   */
  public record Commit(
      String topic,
      int partition,
      OptionalLong timeMs,
      Optional<Backlog> backlog,
      OptionalLong pendingSinceMs) {}
}
