package io.barnabas.clusters.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.cluster.ClusterHealth;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Unknown;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.explain.cluster.ClusterExplainer;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.tools.Tools;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** {@code cluster status} and {@code explain} agree about a broker that responds too late. */
class LateBrokerTest {
  @Test
  void explainNamesTheBrokerThatMakesTheStatusUnhealthy() {
    new ClusterRun(0, 3, Map.of()) {
      @Override
      protected List<String> topics() {
        return List.of();
      }

      @Override
      protected void runAll() {
        startNodes();
        Tools tools = new Tools(this);
        await("the cluster is healthy", () -> status(tools).isHealthy());

        world().silence(Tools.MACHINE, Nodes.machine(3));
        ClusterHealth status = status(tools);
        world().heal(Tools.MACHINE, Nodes.machine(3));
        Explanation explanation =
            tools.insist(
                "explain", reports -> ClusterExplainer.cluster(status, tools.admin(), reports));

        assertThat(status.isHealthy()).isFalse();
        assertThat(explanation.verdict()).isEqualTo(Verdict.CANNOT_TELL);
        assertThat(explanation.unknowns())
            .extracting(Unknown::text)
            .containsExactly("Node 3 did not report its state in time.");
      }
    }.carryOut();
  }

  private static ClusterHealth status(Tools tools) {
    return tools.insist(
        "status",
        _ -> {
          try (NodeProbe probe = tools.probe(1)) {
            return ClusterHealth.read(probe);
          }
        });
  }
}
