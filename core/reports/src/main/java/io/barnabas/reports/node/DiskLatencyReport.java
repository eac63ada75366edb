package io.barnabas.reports.node;

/**
 * How slow a broker's slowest disk is.
 *
 * @param slowestMs of its recent calls, among them the fsyncs for this report
 */
public record DiskLatencyReport(long slowestMs) {}
