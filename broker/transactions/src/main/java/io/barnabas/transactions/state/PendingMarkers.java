package io.barnabas.transactions.state;

import io.barnabas.coordinator.Producer;

/**
 * A transaction whose commit or abort is decided, with the partitions that still lack its marker.
 *
 * @param version the {@code transaction.version} of the markers
 * @param decidedMs the time of the decision, which distinguishes transactions with the same epoch
 */
public record PendingMarkers(
    String id,
    Producer producer,
    boolean commits,
    short version,
    TransactionPartitions partitions,
    long decidedMs) {}
