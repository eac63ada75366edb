package io.barnabas.bench.cluster;

import io.barnabas.bench.client.SteadyClients;
import io.barnabas.bench.trial.ClusterTrial;
import io.barnabas.bench.trial.Contender;
import io.barnabas.bench.trial.ContenderTurn;
import io.barnabas.bench.trial.FreshMeasure;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.NodeHost;
import java.io.IOException;
import java.util.List;

/**
 * How soon a steady producer with acks=all gets on when all three nodes have been killed at once
 * and are started together, as after a power cut.
 */
public final class ClusterRestartMeasure implements FreshMeasure {
  private static final String TOPIC = "restart";
  private static final int REQUEST_TIMEOUT_MS = 1_000;
  private static final int RESTARTS = 3;
  private static final int LIMIT_SECONDS = 180;

  @Override
  public String name() {
    return "cluster-restart";
  }

  @Override
  public boolean concerns(Contender contender) {
    return contender.isDefault();
  }

  @Override
  public void take(ContenderTurn turn) throws Exception {
    try (ClusterProcess cluster = turn.startCluster(ClusterTrial.SIZE, _ -> NodeHost.LOCAL)) {
      new ClusterTrial(cluster, turn).createTopic(TOPIC, 1);
      try (SteadyClients clients =
          new SteadyClients(cluster.bootstrapServers(), TOPIC, REQUEST_TIMEOUT_MS)) {
        awaitFlow(clients);
        for (int i = 0; i < RESTARTS; i++) {
          turn.add(
              "all nodes killed: last launch to first acknowledgement, s",
              restart(cluster, clients));
        }
        clients.finish();
      }
    }
  }

  private static double restart(ClusterProcess cluster, SteadyClients clients)
      throws IOException, InterruptedException {
    List<BrokerProcess> nodes = cluster.ids().stream().map(cluster::node).toList();
    for (BrokerProcess node : nodes) {
      node.kill();
    }
    for (BrokerProcess node : nodes) {
      node.relaunch();
    }
    awaitFlow(clients);
    return clients.acknowledged().secondsUntilNext(nodes.getLast().launchedNanos());
  }

  private static void awaitFlow(SteadyClients clients) throws IOException, InterruptedException {
    if (!clients.awaitFlow(LIMIT_SECONDS)) {
      throw new IOException("records do not flow in " + LIMIT_SECONDS + " s");
    }
  }
}
