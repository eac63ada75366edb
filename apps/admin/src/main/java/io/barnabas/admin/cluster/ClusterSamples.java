package io.barnabas.admin.cluster;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.client.Responses;
import io.barnabas.reports.node.SamplesQuery;
import io.barnabas.reports.node.SamplesReport;
import java.util.ArrayList;
import java.util.List;

/** The metric samples of the last hour from each broker that responds. */
public record ClusterSamples(List<NodeSamples> nodes, List<MissingNode> missing) {
  /**
   * The maximum number of samples over all nodes. In a large cluster the samples therefore cover
   * less than an hour.
   */
  private static final int MAX_SAMPLES = 10_000;

  /** A node's samples, oldest first. Their times are multiples of the interval. */
  public record NodeSamples(int node, int intervalMs, List<SamplesReport.Sample> samples) {}

  /**
   * Reads the metric samples of all brokers.
   *
   * @param afterMs leaves out the samples up to this time
   * @throws RuntimeException if no broker reports; see {@link Responses#firstOrThrow}
   */
  public static ClusterSamples read(Reports reports, long afterMs) {
    int limit = Math.max(1, MAX_SAMPLES / Math.max(1, reports.brokers().size()));
    Responses<SamplesReport> responses = reports.askAll(new SamplesQuery(afterMs, limit));
    SamplesReport _ = responses.firstOrThrow();
    List<NodeSamples> nodes = new ArrayList<>();
    responses
        .byNode()
        .forEach((node, report) ->
            nodes.add(new NodeSamples(node, report.intervalMs(), report.samples())));
    return new ClusterSamples(nodes, responses.missing());
  }
}
