package io.barnabas.reports.queues;

/**
 * A limit on the delivery of a share partition's records that is imposed by a lack of heap.
 *
 * @param records only this many of the oldest unfinished records are delivered
 * @param ofCoordinator true if the share coordinator lacks the heap, and false if the partition's
 *     leader does
 */
public record HeapLimit(int records, boolean ofCoordinator) {}
