package io.barnabas.bench.node;

import io.barnabas.bench.client.FirstRecord;
import io.barnabas.bench.client.PipelinedProducer;
import io.barnabas.bench.meter.ProcessUsage;
import io.barnabas.bench.trial.NodeMeasure;
import io.barnabas.bench.trial.Trial;
import java.util.Map;

/**
 * Time from the launch of the process to the first acknowledged record (Kafka's formatting of the
 * directory comes before and is not counted), and memory when idle.
 */
public final class StartMeasure implements NodeMeasure {
  private static final int PARTITIONS = 6;

  @Override
  public String name() {
    return "start";
  }

  @Override
  public void run(Trial trial) throws Exception {
    FirstRecord.createAndAwait(trial.client(), "first");
    trial.add("start in an empty directory to first acknowledged record, s", sinceLaunch(trial));
    idle(trial, "after the start");
    trial.createTopic("load", PARTITIONS, Map.of());
    long records = trial.sizes().rawRecords(1_000);
    PipelinedProducer.fill(trial.client(), "load", PARTITIONS, 1_000, 16_384, records);
    idle(trial, "after a load of " + trial.sizes().rawMiB() + " MiB");
    trial.broker().kill();
    trial.broker().restart();
    FirstRecord.awaitAcknowledged(trial.client(), "load", PARTITIONS);
    trial.add(
        "restart with data after SIGKILL to first acknowledged record, s", sinceLaunch(trial));
    trial.broker().stop();
    trial.broker().restart();
    FirstRecord.awaitAcknowledged(trial.client(), "load", PARTITIONS);
    trial.add(
        "restart with data after SIGTERM to first acknowledged record, s", sinceLaunch(trial));
  }

  private static double sinceLaunch(Trial trial) {
    return (System.nanoTime() - trial.broker().launchedNanos()) / 1e9;
  }

  private static void idle(Trial trial, String when) throws Exception {
    Thread.sleep(trial.sizes().idleSeconds() * 1_000L);
    double resident = ProcessUsage.of(trial.broker().pid()).residentMiB();
    trial.add("idle RSS " + when + ", MiB", resident);
  }
}
