package io.barnabas.bench.node;

import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.trial.NodeMeasure;
import io.barnabas.bench.trial.Trial;
import java.util.Map;

/**
 * Records per second and the broker's CPU, with acks=all, by Kafka's ProducerPerformance and by the
 * raw client, into six partitions.
 */
public final class ProduceMeasure implements NodeMeasure {
  private static final int PARTITIONS = 6;
  private static final int BATCH_BYTES = 16_384;
  private static final int IN_FLIGHT = 5;
  private static final int RECORD_BYTES = 1_000;
  private static final String RAW = "raw producer, 1000 B, acks=all";
  private static final String TOOL = "ProducerPerformance, 1000 B, acks=all";

  @Override
  public String name() {
    return "produce";
  }

  @Override
  public boolean dependsOnFlushing() {
    return true;
  }

  @Override
  public boolean takesProtected() {
    return true;
  }

  @Override
  public void run(Trial trial) throws Exception {
    long records = trial.sizes().rawRecords(RECORD_BYTES);
    trial.createTopic("warm-up", PARTITIONS, Map.of());
    raw(trial, "warm-up", records);
    trial.deleteTopic("warm-up");
    trial.createTopic("raw", PARTITIONS, Map.of());
    trial.metered(
        RAW,
        () -> {
          PipelinedProducer.Outcome outcome = raw(trial, "raw", records);
          trial.add(RAW + ": records/s", outcome.recordsPerSecond());
          return outcome.valueBytes();
        });
    trial.deleteTopic("raw");
    trial.createTopic("tool", PARTITIONS, Map.of());
    trial.metered(TOOL, () -> tool(trial, "tool"));
  }

  private static PipelinedProducer.Outcome raw(Trial trial, String topic, long records)
      throws Exception {
    return PipelinedProducer.run(
        trial.client(),
        new PipelinedProducer.Load(
            topic, PARTITIONS, RECORD_BYTES, BATCH_BYTES, (short) -1, IN_FLIGHT),
        records,
        trial.sizes().rawSeconds());
  }

  private static long tool(Trial trial, String topic) throws Exception {
    long records = trial.sizes().toolRecords(RECORD_BYTES);
    trial.add(
        TOOL + ": records/s",
        trial.tools().producerPerformance(topic, records, RECORD_BYTES, "all", "none"));
    return records * RECORD_BYTES;
  }
}
