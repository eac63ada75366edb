package io.barnabas.coordinator.runtime;

/**
 * The settings of a coordinator.
 *
 * @param appendTimeoutMs how long a command waits until its records are replicated, 1 or more.
 *     After that its outcome is unknown
 * @param loadBufferBytes how much of a partition is read at once. A batch may be longer
 * @param maxQueued how many commands may wait to be decided in each partition
 * @param maxBatchBytes how many bytes of records are appended at once. One decision may have more
 * @param memory bounds the heap for the states of all partitions
 */
public record CoordinatorOptions(
    String topic,
    long appendTimeoutMs,
    int loadBufferBytes,
    int maxQueued,
    int maxBatchBytes,
    StateMemory memory) {}
