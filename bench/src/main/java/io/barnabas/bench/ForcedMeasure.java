package io.barnabas.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * What it costs that records are on disk before they are acknowledged: one producer or many, one
 * partition or many, acks=all. Each request has a batch for each partition, and each producer has
 * as many requests under way as Kafka's client has.
 */
final class ForcedMeasure implements NodeMeasure {
  private static final int RECORD_BYTES = 1_000;
  private static final int BATCH_BYTES = 16_384;
  private static final int IN_FLIGHT = 5;

  /** What Kafka's client has in a request at most. */
  private static final int REQUEST_BYTES = 1 << 20;

  @Override
  public String name() {
    return "forced";
  }

  @Override
  public boolean dependsOnFlushing() {
    return true;
  }

  @Override
  public void run(Trial trial) throws Exception {
    for (int partitions : new int[] {1, 6, 100}) {
      for (int producers : new int[] {1, 20}) {
        String topic = "forced-" + partitions + "-" + producers;
        trial.createTopic(topic, partitions, Map.of());
        int batch = Math.min(BATCH_BYTES, REQUEST_BYTES / partitions / 2);
        measure(
            trial,
            new RawProducer.Load(topic, partitions, RECORD_BYTES, batch, (short) -1, IN_FLIGHT),
            producers);
        trial.deleteTopic(topic);
      }
    }
  }

  private static void measure(Trial trial, RawProducer.Load load, int producers) throws Exception {
    String figure =
        "%s %s, %s %s, 1000 B, acks=all"
            .formatted(
                load.partitions(),
                load.partitions() == 1 ? "partition" : "partitions",
                producers,
                producers == 1 ? "producer" : "producers");
    int seconds = trial.sizes().forcedSeconds();
    Callable<RawProducer.Outcome> producer =
        () -> RawProducer.run(trial.client(), load, Integer.MAX_VALUE, seconds);
    double perSecond = 0;
    List<Latencies> latencies = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Callable<RawProducer.Outcome>> all = new ArrayList<>();
      for (int i = 0; i < producers; i++) {
        all.add(producer);
      }
      for (Future<RawProducer.Outcome> done : threads.invokeAll(all)) {
        perSecond += done.get().recordsPerSecond();
        latencies.add(done.get().latencies());
      }
    }
    trial.add(figure + ": records/s", perSecond);
    Latencies.together(latencies).report(trial, figure, 0);
  }
}
