package io.barnabas.console.api;

import io.barnabas.admin.cluster.ClusterOverview;
import io.barnabas.admin.cluster.ClusterSamples;
import io.barnabas.console.endpoint.Endpoint;
import java.util.List;
import java.util.OptionalLong;

/** The endpoints that show the nodes. */
final class ClusterEndpoints {
  private record SamplesInput(OptionalLong afterMs) {}

  private ClusterEndpoints() {}

  static List<Endpoint<?, ?>> all() {
    return List.of(
        Endpoint.state(
            "/cluster",
            "The nodes with their disks and rates, the quorum, and the partitions by health.",
            Endpoint.NoInput.class,
            ClusterOverview.class,
            (caller, _) -> ClusterOverview.read(caller.reports())),
        Endpoint.state(
            "/cluster/samples",
            "Each broker's rates, latencies and disk use in the last hour, or after a time.",
            SamplesInput.class,
            ClusterSamples.class,
            (caller, input) -> ClusterSamples.read(caller.reports(), input.afterMs().orElse(0))));
  }
}
