package io.barnabas.chaos.scenario.cluster;

/**
 * A topic as clients see it.
 *
 * @param partitions how many it has
 * @param retentionMs its setting {@code retention.ms}
 */
public record TopicState(int partitions, long retentionMs) {}
