package io.barnabas.reports.replicas;

import java.util.List;

/**
 * The retention of the partitions that a node leads, the largest first.
 *
 * @param timeMs the node's clock, which retention goes by
 * @param omitted how many smaller ones are left out
 */
public record RetentionReport(long timeMs, List<PartitionRetention> partitions, int omitted) {}
