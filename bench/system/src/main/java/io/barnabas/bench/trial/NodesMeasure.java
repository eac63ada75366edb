package io.barnabas.bench.trial;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Loads that need coordinators, on one node or on three.
 *
 * @param settings of all nodes
 * @param parts run one after the other on the same nodes, so that only the first needs to warm them
 */
public record NodesMeasure(
    String name, boolean isCluster, Map<String, String> settings, List<Part> parts)
    implements Measure {
  /** Measures running nodes and notes the figures. */
  public interface Part {
    void run(NodesTrial trial) throws Exception;
  }

  public NodesMeasure {
    settings = Map.copyOf(settings);
    parts = List.copyOf(parts);
  }

  /** The other contenders flush otherwise in their own topics, but not in the coordinators'. */
  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault();
  }

  @Override
  public void take(Turn turn) throws Exception {
    if (isCluster) {
      takeOnCluster(turn);
    } else {
      try (Trial trial = Trial.start(turn, "node", settings)) {
        run(new NodesTrial(List.of(trial.broker()), trial::createEmptyTopic, turn));
      }
    }
  }

  private void takeOnCluster(Turn turn) throws Exception {
    try (ClusterProcess cluster =
        turn.startCluster(ClusterTrial.SIZE, settings, _ -> NodeHost.LOCAL)) {
      ClusterTrial trial = new ClusterTrial(cluster, turn);
      trial.awaitAllNodes();
      int controller = trial.activeController();
      List<BrokerProcess> nodes =
          cluster.ids().stream()
              .sorted(Comparator.comparing(id -> id == controller))
              .map(cluster::node)
              .toList();
      run(new NodesTrial(nodes, trial::createTopic, turn));
    }
  }

  private void run(NodesTrial trial) throws Exception {
    for (Part part : parts) {
      part.run(trial);
    }
  }
}
