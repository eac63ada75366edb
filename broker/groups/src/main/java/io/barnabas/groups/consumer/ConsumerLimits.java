package io.barnabas.groups.consumer;

import java.util.List;

/**
 * The limits for groups of the consumer protocol, from the settings of these names.
 *
 * @param sessionTimeoutMs group.consumer.session.timeout.ms, where a group has none of its own
 * @param minSessionTimeoutMs group.consumer.min.session.timeout.ms
 * @param maxSessionTimeoutMs group.consumer.max.session.timeout.ms
 * @param heartbeatIntervalMs group.consumer.heartbeat.interval.ms, likewise
 * @param minHeartbeatIntervalMs group.consumer.min.heartbeat.interval.ms
 * @param maxHeartbeatIntervalMs group.consumer.max.heartbeat.interval.ms
 * @param assignmentIntervalMs group.consumer.assignment.interval.ms, likewise
 * @param maxSize group.consumer.max.size
 * @param assignors group.consumer.assignors; the first is the default
 * @param migration group.consumer.migration.policy
 * @param regexRefreshIntervalMs group.consumer.regex.refresh.interval.ms
 */
public record ConsumerLimits(
    int sessionTimeoutMs,
    int minSessionTimeoutMs,
    int maxSessionTimeoutMs,
    int heartbeatIntervalMs,
    int minHeartbeatIntervalMs,
    int maxHeartbeatIntervalMs,
    int assignmentIntervalMs,
    int maxSize,
    List<String> assignors,
    Migration migration,
    int regexRefreshIntervalMs) {
  public ConsumerLimits {
    assignors = List.copyOf(assignors);
  }

  /**
   * Which groups with members change their protocol. An upgrade happens when the first member of
   * the consumer protocol joins. A downgrade happens when the last such member leaves and classic
   * members remain.
   */
  public enum Migration {
    /** Groups are both upgraded to the consumer protocol and downgraded to the classic protocol. */
    BIDIRECTIONAL(true, true),
    /** Classic groups are upgraded to the consumer protocol, but no group is downgraded. */
    UPGRADE(true, false),
    /** Consumer groups are downgraded to the classic protocol, but no group is upgraded. */
    DOWNGRADE(false, true),
    /** No group changes its protocol. */
    DISABLED(false, false);

    private final boolean up;
    private final boolean down;

    Migration(boolean up, boolean down) {
      this.up = up;
      this.down = down;
    }

    boolean allowsUpgrade() {
      return up;
    }

    boolean allowsDowngrade() {
      return down;
    }
  }
}
