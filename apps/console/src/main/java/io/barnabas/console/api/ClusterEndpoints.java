package io.barnabas.console.api;

import io.barnabas.admin.balance.BalancerControl;
import io.barnabas.admin.cluster.ClusterOverview;
import io.barnabas.admin.cluster.ClusterSamples;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.mirror.Mirrors;
import io.barnabas.admin.topics.TieringView;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.reports.mirror.MirrorsQuery;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.config.ConfigResource;

/** The endpoints that show the nodes. */
final class ClusterEndpoints {
  private record SamplesInput(OptionalLong afterMs) {}

  private record NodeInput(int node) {}

  private record NodeSettings(List<ResourceSettings.Setting> settings) {}

  private record BalancerState(boolean isPaused) {}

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
            "/nodes/{node}/settings",
            "A broker's settings, each with its origin. Secrets are hidden.",
            NodeInput.class,
            NodeSettings.class,
            (caller, input) ->
                new NodeSettings(
                    ResourceSettings.ofNode(
                            caller.admin(), ConfigResource.Type.BROKER, input.node())
                        .describe(caller.admin(), List.of(), false))),
        Endpoint.state(
            "/cluster/samples",
            "Each broker's rates, latencies and disk use in the last hour, or after a time.",
            SamplesInput.class,
            ClusterSamples.class,
            (caller, input) -> ClusterSamples.read(caller.reports(), input.afterMs().orElse(0))),
        Endpoint.post(
            "/cluster/balancer/pause",
            "Pauses the balancer, so that it starts no new moves. Running moves continue.",
            Endpoint.NoInput.class,
            BalancerState.class,
            (caller, _) ->
                new BalancerState(new BalancerControl(caller.reports()).pause().isPaused())),
        Endpoint.post(
            "/cluster/balancer/resume",
            "Lets a paused balancer start moves again.",
            Endpoint.NoInput.class,
            BalancerState.class,
            (caller, _) ->
                new BalancerState(new BalancerControl(caller.reports()).resume().isPaused())),
        Endpoint.state(
            "/cluster/mirrors",
            "The mirrors with their topics, their lag, and what they leave out.",
            Endpoint.NoInput.class,
            Mirrors.class,
            (caller, _) -> Mirrors.read(caller.reports(), MirrorsQuery.ALL)),
        Endpoint.state(
            "/cluster/tiering",
            "What is in the object store, what waits for its upload, and what fails.",
            Endpoint.NoInput.class,
            TieringView.class,
            (caller, _) ->
                TieringView.of(caller.reports().askAll(TieringView.ALL).byNode().values())));
  }
}
