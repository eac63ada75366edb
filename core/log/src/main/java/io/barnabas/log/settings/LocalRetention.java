package io.barnabas.log.settings;

/** How much of a tiered log stays on disk after its upload; -1 means no limit. */
public record LocalRetention(long ms, long bytes) {}
