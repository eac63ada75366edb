package io.barnabas.reports.node;

import io.barnabas.reports.Query;

/**
 * Asks for a node's samples of the last hour. Needs Describe on the cluster.
 *
 * @param afterMs leaves out the samples up to this time
 */
public record SamplesQuery(long afterMs) implements Query<SamplesReport> {

  @Override
  public Class<SamplesReport> reportType() {
    return SamplesReport.class;
  }
}
