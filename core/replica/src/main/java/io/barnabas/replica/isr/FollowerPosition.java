package io.barnabas.replica.isr;

/**
 * A snapshot of what a leader knows about one follower, for reports and metrics.
 *
 * @param log the durable range of the follower's log; both bounds are -1 until it has fetched
 * @param isAtEnd whether the follower has all of the leader's records
 * @param isStuck whether the follower keeps fetching the same offset although it is sent records
 */
public record FollowerPosition(
    int node,
    LogBounds log,
    boolean isAtEnd,
    long sinceFetchNanos,
    long sinceCaughtUpNanos,
    boolean isStuck) {}
