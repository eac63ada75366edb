package io.barnabas.bench.node;

import io.barnabas.bench.client.KcatProducer;
import io.barnabas.bench.trial.NodeMeasure;
import io.barnabas.bench.trial.Trial;
import java.util.Map;

/** Records per second and CPU with librdkafka and acks=all, into six partitions. */
public final class LibrdkafkaMeasure implements NodeMeasure {
  private static final int PARTITIONS = 6;
  private static final String FIGURE = "librdkafka, 1000 B, acks=all";

  @Override
  public String name() {
    return "librdkafka";
  }

  @Override
  public boolean dependsOnFlushing() {
    return true;
  }

  @Override
  public void run(Trial trial) throws Exception {
    trial.createTopic("produce", PARTITIONS, Map.of());
    try (KcatProducer kcat =
        new KcatProducer(
            trial.client().bootstrapServer(), trial.turn().scratch(), trial.sizes().toolMiB())) {
      var _ = kcat.send("produce");
      trial.metered(FIGURE, kcat.load("produce", trial, FIGURE));
    }
  }
}
