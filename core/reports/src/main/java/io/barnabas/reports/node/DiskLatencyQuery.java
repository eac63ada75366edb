package io.barnabas.reports.node;

import io.barnabas.reports.Query;

/**
 * Asks a broker to fsync a file in each log directory, and how slow its disks are. Only for nodes.
 */
public record DiskLatencyQuery() implements Query<DiskLatencyReport> {}
