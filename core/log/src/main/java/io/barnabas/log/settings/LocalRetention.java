package io.barnabas.log.settings;

/**
 * The {@code local.retention.ms} and {@code local.retention.bytes} of a tiered log, which limit how
 * much stays on disk after its upload. A value of -1 means no limit.
 */
public record LocalRetention(long ms, long bytes) {}
