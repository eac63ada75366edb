package io.barnabas.bench.cluster;

import io.barnabas.bench.client.KcatProducer;
import io.barnabas.bench.trial.ClusterMeasure;
import io.barnabas.bench.trial.ClusterTrial;
import io.barnabas.bench.trial.ContenderTurn;

/** Records per second and the CPU of all nodes, with librdkafka and acks=all. */
public final class ClusterLibrdkafkaMeasure implements ClusterMeasure {
  private static final String FIGURE = "three nodes, librdkafka, 1000 B, acks=all";

  @Override
  public String name() {
    return "cluster-librdkafka";
  }

  @Override
  public void run(ClusterTrial trial) throws Exception {
    trial.createTopic("produce", PARTITIONS);
    ContenderTurn turn = trial.turn();
    try (KcatProducer kcat =
        new KcatProducer(
            trial.cluster().bootstrapServers(), turn.scratch(), turn.sizes().toolMiB())) {
      var _ = kcat.send("produce");
      trial.metered(FIGURE, kcat.load("produce", trial, FIGURE));
    }
  }
}
