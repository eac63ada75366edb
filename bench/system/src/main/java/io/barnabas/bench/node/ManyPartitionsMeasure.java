package io.barnabas.bench.node;

import io.barnabas.bench.client.FirstRecord;
import io.barnabas.bench.client.Served;
import io.barnabas.bench.meter.ProcessUsage;
import io.barnabas.bench.trial.NodeMeasure;
import io.barnabas.bench.trial.Trial;
import io.barnabas.harness.BrokerProcess;
import java.io.IOException;
import java.util.Map;

/**
 * Very many partitions on one node, a record in each: how long they take to make, what they cost
 * when idle, and how soon the last of them is served after a restart.
 */
public final class ManyPartitionsMeasure implements NodeMeasure {
  /** As many as Apache Kafka makes in one request. */
  private static final int PER_TOPIC = 1_000;

  /** Until nothing is closed or tidied up any more. */
  private static final int IDLE_SECONDS = 12;

  private static final int STOP_LIMIT_SECONDS = 300;

  @Override
  public String name() {
    return "many-partitions";
  }

  @Override
  public void run(Trial trial) throws Exception {
    int topics = Math.ceilDiv(trial.sizes().veryManyPartitions(), PER_TOPIC);
    String kind = topics * PER_TOPIC + " partitions: ";
    FirstRecord.createAndAwait(trial.client(), "first");
    ProcessUsage before = idle(trial);
    int filesBefore = ProcessUsage.openFiles(trial.broker().pid());
    long beganNanos = System.nanoTime();
    for (int i = 0; i < topics; i++) {
      trial.createTopic("many-" + i, PER_TOPIC, Map.of());
    }
    trial.add(kind + "created, and a record written to each, s", secondsSince(beganNanos));
    double grownKiB = (idle(trial).residentMiB() - before.residentMiB()) * 1024;
    trial.add(kind + "more memory (RSS) for each, KiB", grownKiB / (topics * PER_TOPIC));
    int opened = ProcessUsage.openFiles(trial.broker().pid()) - filesBefore;
    trial.add(kind + "more open files when idle", opened);
    double cpuBeforeSeconds = ProcessUsage.of(trial.broker().pid()).cpuSeconds();
    double cpuSeconds = idle(trial).cpuSeconds() - cpuBeforeSeconds;
    trial.add(kind + "CPU when idle, % of a processor", 100 * cpuSeconds / IDLE_SECONDS);
    restarts(trial, topics, kind);
  }

  private static void restarts(Trial trial, int topics, String kind) throws Exception {
    BrokerProcess broker = trial.broker();
    long toldNanos = System.nanoTime();
    if (!broker.stop(STOP_LIMIT_SECONDS)) {
      throw new IOException("the broker did not stop in " + STOP_LIMIT_SECONDS + " s");
    }
    trial.add(kind + "stopped (SIGTERM) in, s", secondsSince(toldNanos));
    broker.restart();
    awaitAll(trial, topics, kind + "restart after SIGTERM");
    broker.kill();
    broker.restart();
    awaitAll(trial, topics, kind + "restart after SIGKILL");
  }

  private static void awaitAll(Trial trial, int topics, String figure) throws Exception {
    for (int i = 0; i < topics; i++) {
      Served.await(trial.client(), "many-" + i, PER_TOPIC);
    }
    trial.add(figure + " to the last one served, s", secondsSince(trial.broker().launchedNanos()));
  }

  private static ProcessUsage idle(Trial trial) throws Exception {
    Thread.sleep(IDLE_SECONDS * 1_000L);
    return ProcessUsage.of(trial.broker().pid());
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
