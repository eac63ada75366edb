package io.barnabas.bench.node;

import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.client.RawReader;
import io.barnabas.bench.trial.NodeMeasure;
import io.barnabas.bench.trial.Trial;
import io.barnabas.harness.ClientAccess;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Records per second and the broker's CPU for reading records of 1 KB that were just written, so
 * from the page cache: by the Java consumer with assigned partitions, and by the raw client.
 */
public final class ConsumeMeasure implements NodeMeasure {
  private static final String TOPIC = "consume";
  private static final int PARTITIONS = 6;
  private static final int LOAD_LIMIT_SECONDS = 120;
  private static final int RECORD_BYTES = 1_000;

  /**
   * One pass takes less than a second, and the broker's JVM still compiles during the first ones.
   */
  private static final int MORE_PASSES = 10;

  @Override
  public String name() {
    return "consume";
  }

  @Override
  public boolean dependsOnFlushing() {
    return false;
  }

  @Override
  public boolean takesProtected() {
    return true;
  }

  @Override
  public void run(Trial trial) throws Exception {
    trial.createTopic(TOPIC, PARTITIONS, Map.of());
    long records =
        PipelinedProducer.run(
                trial.client(),
                new PipelinedProducer.Load(TOPIC, PARTITIONS, RECORD_BYTES, 16_384, (short) -1, 5),
                trial.sizes().rawRecords(RECORD_BYTES),
                LOAD_LIMIT_SECONDS)
            .records();
    RawReader.read(trial.client(), TOPIC, PARTITIONS, records);
    trial.metered("raw reader, 1000 B", () -> raw(trial, "raw reader, 1000 B", records, 1));
    trial.metered("Java consumer, 1000 B", () -> java(trial, records));
    String again = "raw reader, 1000 B, %s times more".formatted(MORE_PASSES);
    trial.metered(again, () -> raw(trial, again, records, MORE_PASSES));
  }

  private static long raw(Trial trial, String figure, long records, int passes) throws Exception {
    long startNanos = System.nanoTime();
    long read = 0;
    for (int pass = 0; pass < passes; pass++) {
      read += RawReader.read(trial.client(), TOPIC, PARTITIONS, records);
    }
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    trial.add(figure + ": records/s", read / seconds);
    return read * RECORD_BYTES;
  }

  private static long java(Trial trial, long records) {
    Map<String, String> config =
        Map.of("enable.auto.commit", "false", "auto.offset.reset", "earliest");
    try (var consumer = new ClientAccess(trial.client().settings()).consumer(config)) {
      consumer.assign(
          IntStream.range(0, PARTITIONS).mapToObj(p -> new TopicPartition(TOPIC, p)).toList());
      long startNanos = System.nanoTime();
      long read = 0;
      while (read < records) {
        read += consumer.poll(Duration.ofSeconds(1)).count();
      }
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      trial.add("Java consumer, 1000 B: records/s", read / seconds);
      return read * RECORD_BYTES;
    }
  }
}
