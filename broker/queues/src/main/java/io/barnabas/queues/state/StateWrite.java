package io.barnabas.queues.state;

import java.util.List;

/**
 * A leader's changes to a share partition. They may arrive late or twice.
 *
 * @param startOffset -1 leaves it unchanged
 * @param deliveryCompleteCount part of Kafka's request; the coordinator counts for itself
 * @param ranges ascending and disjoint; only those that changed
 */
public record StateWrite(
    int stateEpoch,
    int leaderEpoch,
    long startOffset,
    int deliveryCompleteCount,
    List<StateRange> ranges) {}
