package io.barnabas.bench.cluster;

import io.barnabas.bench.client.Latencies;
import io.barnabas.bench.client.PacedProducer;
import io.barnabas.bench.trial.ClusterMeasure;
import io.barnabas.bench.trial.ClusterTrial;

/**
 * Latency of acknowledgements and the CPU of all nodes at 5,000 records of 1 KB a second, evenly
 * spaced, by the Java producer with acks=all and no linger.
 */
public final class ClusterPacedMeasure implements ClusterMeasure {
  private static final String FIGURE = "three nodes, Java producer, 5000/s of 1000 B, acks=all";

  /** Three JVMs and the client take about so many such loads to compile their code. */
  private static final int COMPILING_LOADS = 4;

  @Override
  public String name() {
    return "cluster-paced";
  }

  @Override
  public void run(ClusterTrial trial) throws Exception {
    trial.createTopic("paced", PARTITIONS);
    int seconds = trial.turn().sizes().fixedRateSeconds();
    int warmUp = seconds * PacedProducer.PER_SECOND / 3;
    int records = warmUp + seconds * PacedProducer.PER_SECOND;
    var _ = PacedProducer.run(trial.connection(), "paced", PARTITIONS, COMPILING_LOADS * records);
    trial.metered(
        FIGURE,
        () -> {
          Latencies latencies = PacedProducer.run(trial.connection(), "paced", PARTITIONS, records);
          latencies.report(trial, FIGURE, warmUp);
          return (long) records * PacedProducer.RECORD_BYTES;
        });
  }
}
