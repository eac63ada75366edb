package io.barnabas.reports.clients;

/**
 * The pauses that one quota imposed on a client.
 *
 * @param quota such as producer_byte_rate
 * @param limit the quota's value at the last pause
 * @param pausedMs the sum of all pauses
 */
public record Throttling(
    String quota, double limit, long count, long pausedMs, long firstMs, long lastMs) {}
