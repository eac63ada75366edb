package io.barnabas.replica.isr;

/**
 * What a leader knows of a follower at one moment.
 *
 * @param log -1 for both bounds until it has fetched
 * @param isAtEnd whether it has all of the leader's records
 * @param refuses whether it has repeatedly not accepted records
 */
public record FollowerPosition(
    int node,
    LogBounds log,
    boolean isAtEnd,
    long sinceFetchNanos,
    long sinceCaughtUpNanos,
    boolean refuses) {}
