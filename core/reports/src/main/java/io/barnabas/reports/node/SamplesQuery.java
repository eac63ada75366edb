package io.barnabas.reports.node;

import io.barnabas.reports.Query;

/**
 * Asks for a node's samples of the last hour. Needs Describe on the cluster.
 *
 * @param afterMs leaves out the samples up to this time
 * @param limit asks for only so many of the newest
 */
public record SamplesQuery(long afterMs, int limit) implements Query<SamplesReport> {}
