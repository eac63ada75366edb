package io.barnabas.bench.trial;

import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;

/** A load on three nodes of this machine that started in empty directories. */
public interface ClusterMeasure extends FreshMeasure {
  int PARTITIONS = 6;

  /** Does it and notes the figures. */
  void run(ClusterTrial trial) throws Exception;

  @Override
  default boolean concerns(Contender contender) {
    return contender.isDefault() || contender.differsInFlushing();
  }

  @Override
  default void take(ContenderTurn turn) throws Exception {
    try (ClusterProcess cluster = turn.startCluster(ClusterTrial.SIZE, _ -> NodeHost.LOCAL)) {
      run(new ClusterTrial(cluster, turn));
    }
  }
}
