package io.barnabas.admin.cluster;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.reports.node.SamplesQuery;
import io.barnabas.reports.node.SamplesReport;
import java.util.ArrayList;
import java.util.List;

/** The last hour of each broker that responds. */
public record ClusterSamples(List<NodeSamples> nodes, List<MissingNode> missing) {
  /** The samples of all nodes together. Those of a large cluster cover less than an hour. */
  private static final int MAX_SAMPLES = 10_000;

  /** A node's samples, oldest first. Their times are multiples of the interval. */
  public record NodeSamples(int node, int intervalMs, List<SamplesReport.Sample> samples) {}

  /**
   * Asks all brokers.
   *
   * @param afterMs leaves out the samples up to this time
   * @throws RuntimeException as {@link Responses#orThrow}, if none reports
   */
  public static ClusterSamples read(Reports reports, long afterMs) {
    int limit = Math.max(1, MAX_SAMPLES / Math.max(1, reports.brokers().size()));
    Responses<SamplesReport> responses = reports.askAll(new SamplesQuery(afterMs, limit));
    SamplesReport _ = responses.orThrow();
    List<NodeSamples> nodes = new ArrayList<>();
    responses
        .byNode()
        .forEach((node, report) ->
            nodes.add(new NodeSamples(node, report.intervalMs(), report.samples())));
    return new ClusterSamples(nodes, responses.missing());
  }
}
