package io.barnabas.groups.streams;

import io.barnabas.metadata.settings.GroupBounds;

/**
 * The limits for streams groups, from the settings of these names. A group's own settings come
 * before the first five.
 *
 * @param sessionTimeoutMs group.streams.session.timeout.ms
 * @param heartbeatIntervalMs group.streams.heartbeat.interval.ms
 * @param assignmentIntervalMs group.streams.assignment.interval.ms
 * @param initialRebalanceDelayMs group.streams.initial.rebalance.delay.ms
 * @param standbyReplicas group.streams.num.standby.replicas
 * @param maxSize group.streams.max.size
 * @param bounds of a group's own settings
 */
public record StreamsLimits(
    int sessionTimeoutMs,
    int heartbeatIntervalMs,
    int assignmentIntervalMs,
    int initialRebalanceDelayMs,
    int standbyReplicas,
    int maxSize,
    GroupBounds.Streams bounds) {}
