package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;

/**
 * A transaction that is decided, with the partitions that have no marker of that yet.
 *
 * @param version Kafka's {@code transaction.version} of the markers
 * @param decidedMs tells it from the end of another transaction with the same epoch
 */
public record PendingMarkers(
    String id,
    Producer producer,
    boolean commits,
    short version,
    TransactionPartitions partitions,
    long decidedMs) {}
