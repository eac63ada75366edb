package io.barnabas.reports.queues;

import java.util.List;

/**
 * The loaded share partitions of one leader. A share partition stays loaded for ten minutes after
 * its last share session, and while dead letters are pending.
 *
 * @param truncated whether further share partitions did not fit into the report
 * @param hidesSuspects whether a query for suspects omits some for lack of ACLs. Only a caller with
 *     Describe on the cluster is told
 * @param lacksHeap whether the node has recently refused share sessions or share partitions of the
 *     query's group for lack of heap
 */
public record QueuesReport(
    List<QueuePartition> partitions, boolean truncated, boolean hidesSuspects, boolean lacksHeap) {}
