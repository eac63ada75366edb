package io.barnabas.bench.trial;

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
    implements FreshMeasure {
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
  public void take(ContenderTurn turn) throws Exception {
    try (NodesTrial trial = NodesTrial.start(turn, isCluster, settings)) {
      run(trial);
    }
  }

  private void run(NodesTrial trial) throws Exception {
    for (Part part : parts) {
      part.run(trial);
    }
  }
}
