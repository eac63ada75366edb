package io.barnabas.reports.queues;

/**
 * A lack of heap holds back records of a share partition.
 *
 * @param records only so many of the oldest unfinished records are delivered
 * @param ofCoordinator whether the share coordinator lacks the heap; else the partition's leader
 */
public record HeapLimit(int records, boolean ofCoordinator) {}
