package io.barnabas.reports.replicas;

import java.util.List;

/**
 * The retention state of the partitions that a node leads, the largest first.
 *
 * @param timeMs the node's current time, which retention uses
 * @param omitted the number of smaller partitions that did not fit into the report
 */
public record RetentionReport(long timeMs, List<PartitionRetention> partitions, int omitted) {}
