package io.barnabas.reports.tiering;

import java.util.List;

/**
 * The tiered partitions that a node leads, those with failures first.
 *
 * @param enabled the node's remote.log.storage.system.enable
 * @param shortened whether partitions were omitted to keep the report within its size limit
 */
public record TieringReport(boolean enabled, List<TieredPartition> partitions, boolean shortened) {}
