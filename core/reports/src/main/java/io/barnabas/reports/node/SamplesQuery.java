package io.barnabas.reports.node;

import io.barnabas.reports.Query;

/**
 * Asks for a node's samples of traffic and latency from the last hour. Needs Describe on the
 * cluster.
 *
 * @param afterMs omits the samples up to this time
 * @param limit the maximum number of samples; the newest are returned
 */
public record SamplesQuery(long afterMs, int limit) implements Query<SamplesReport> {}
