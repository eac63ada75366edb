package io.barnabas.reports.node;

/**
 * The latency of a broker's slowest disk.
 *
 * @param slowestMs the duration of its slowest recent call, including the fsyncs for this report
 */
public record DiskLatencyReport(long slowestMs) {}
