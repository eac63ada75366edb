package io.barnabas.bench.node;

import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.meter.DiskProbe;
import io.barnabas.bench.trial.NodeMeasure;
import io.barnabas.bench.trial.Trial;
import java.util.Map;

/**
 * What it costs that records are on disk before they are acknowledged: one producer or many, one
 * partition or many, acks=all. Each request has a batch for each partition. The disk's own figures
 * are taken in the same turn.
 */
public final class FsyncMeasure implements NodeMeasure {
  private static final int RECORD_BYTES = 1_000;
  private static final int BATCH_BYTES = 16_384;
  private static final int MANY_PRODUCERS = 20;
  private static final int WARM_UP_PARTITIONS = 6;

  /** What Kafka's client has under way at most. */
  private static final int IN_FLIGHT = 5;

  /** What Kafka's client has in a request at most. */
  private static final int REQUEST_BYTES = 1 << 20;

  @Override
  public String name() {
    return "fsync";
  }

  @Override
  public boolean dependsOnFlushing() {
    return true;
  }

  @Override
  public void run(Trial trial) throws Exception {
    DiskProbe disk = new DiskProbe(trial.turn().directory());
    trial.add("disk: a file is overwritten, MB/s", disk.overwrittenMegabytesPerSecond());
    trial.add("disk: a file grows and is forced, MB/s", disk.appendedMegabytesPerSecond());
    warmUp(trial);
    for (int partitions : new int[] {1, 6, 100}) {
      String topic = "fsync-" + partitions;
      String into = partitions + (partitions == 1 ? " partition, " : " partitions, ");
      trial.createTopic(topic, partitions, Map.of());
      PipelinedProducer.Load single = load(topic, partitions, 1);
      int requestBytes = Math.toIntExact(single.recordsPerRequest() * RECORD_BYTES);
      trial.add(into + "disk: journal write of a request, ms", disk.journalWriteMs(requestBytes));
      measure(trial, into + "1 request at a time", single, 1);
      measure(trial, into + "1 producer", load(topic, partitions, IN_FLIGHT), 1);
      measure(trial, into + "20 producers", load(topic, partitions, IN_FLIGHT), MANY_PRODUCERS);
      trial.deleteTopic(topic);
    }
  }

  /** Small requests have the node compile its code, and leave little data behind. */
  private static void warmUp(Trial trial) throws Exception {
    trial.createTopic("warm-up", WARM_UP_PARTITIONS, Map.of());
    PipelinedProducer.Load small =
        new PipelinedProducer.Load("warm-up", WARM_UP_PARTITIONS, RECORD_BYTES, 1, (short) -1, 1);
    var _ = new PipelinedProducers(small, 1).run(trial.client(), 2 * trial.sizes().fsyncSeconds());
    trial.deleteTopic("warm-up");
  }

  private static PipelinedProducer.Load load(String topic, int partitions, int inFlight) {
    int batch = Math.min(BATCH_BYTES, REQUEST_BYTES / partitions / 2);
    return new PipelinedProducer.Load(topic, partitions, RECORD_BYTES, batch, (short) -1, inFlight);
  }

  private static void measure(
      Trial trial, String figure, PipelinedProducer.Load load, int producers) throws Exception {
    new PipelinedProducers(load, producers)
        .measure(trial, figure + ", 1000 B, acks=all", trial.sizes().fsyncSeconds());
  }
}
