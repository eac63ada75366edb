package io.barnabas.bench.node;

import io.barnabas.bench.trial.NodeMeasure;
import io.barnabas.bench.trial.Trial;

/** How the cost of the same requests grows with the number of partitions and of producers. */
public final class GrowthMeasure implements NodeMeasure {
  private static final int FEW_PARTITIONS = 100;
  private static final int PRODUCERS = 20;

  @Override
  public String name() {
    return "growth";
  }

  @Override
  public boolean dependsOnFlushing() {
    return true;
  }

  @Override
  public void run(Trial trial) throws Exception {
    // Long enough for the journal to be used several times over.
    int seconds = 2 * trial.sizes().fsyncSeconds();
    ActivePartitions active = new ActivePartitions(FEW_PARTITIONS);
    active.create(trial, 0);
    var _ = new PipelinedProducers(active.requests(), PRODUCERS).run(trial.client(), seconds / 2);
    measure(trial, active, PRODUCERS, seconds);
    measure(trial, active, 10 * PRODUCERS, seconds);
    for (int count : new int[] {10 * FEW_PARTITIONS, trial.sizes().veryManyPartitions()}) {
      int existing = active.count();
      if (count > existing) {
        active = new ActivePartitions(count);
        active.create(trial, existing);
        measure(trial, active, PRODUCERS, seconds);
      }
    }
  }

  private static void measure(Trial trial, ActivePartitions active, int producers, int seconds)
      throws Exception {
    String figure = "%s active partitions, %s producers".formatted(active.count(), producers);
    new PipelinedProducers(active.requests(), producers).measure(trial, figure, seconds);
  }
}
