package io.barnabas.bench.steady;

import io.barnabas.bench.client.BulkProducer;
import io.barnabas.bench.client.PacedProducer;
import io.barnabas.bench.client.Workers;
import io.barnabas.bench.trial.NodeMeasure;
import io.barnabas.bench.trial.NodesTrial;
import io.barnabas.bench.trial.Trial;
import io.barnabas.harness.Commands;
import java.util.List;
import java.util.Map;

/** The latency of one node right after it has taken 4 GB, with the disk's own figure beside it. */
public final class WritebackMeasure implements NodeMeasure {
  private static final String TOPIC = "writeback";
  private static final int LIMIT_SECONDS = 300;

  @Override
  public String name() {
    return "writeback";
  }

  @Override
  public boolean dependsOnFlushing() {
    return false;
  }

  @Override
  public void run(Trial trial) throws Exception {
    // The deletion of the last turn's files is not to be measured.
    Commands.run("sync");
    trial.createTopic(TOPIC, NodesTrial.PARTITIONS, Map.of());
    var _ =
        BulkProducer.run(
            trial.client().settings(),
            TOPIC,
            LIMIT_SECONDS,
            4 * trial.sizes().rawRecords(BulkProducer.RECORD_BYTES));
    int seconds = trial.sizes().fixedRateSeconds();
    int records = seconds * PacedProducer.PER_SECOND;
    Workers.run(
        List.of(
            () ->
                PacedProducer.run(trial.client().settings(), TOPIC, NodesTrial.PARTITIONS, records)
                    .report(trial, "after the load, 5000/s of 1000 B", 0),
            () ->
                PlainWriter.run(trial.turn().scratch(), seconds)
                    .report(trial, "after the load, a plain program's fsync", 0)));
  }
}
