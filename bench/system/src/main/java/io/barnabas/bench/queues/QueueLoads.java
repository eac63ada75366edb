package io.barnabas.bench.queues;

import io.barnabas.bench.client.Latencies;
import io.barnabas.bench.trial.NodesTrial;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;

/** One share group on one partition drains a backlog, and then follows a steady producer. */
record QueueLoads(NodesTrial trial, QueueTopic topic, ShareConsumers consumers) {
  private static final int WARM_UP_PER_SECOND = 5_000;
  private static final List<Integer> GROUP_SIZES = List.of(1, 10, 100);
  private static final int PER_SECOND = 500;
  private static final int LEAST_BACKLOG_RECORDS = 50_000;

  static void run(NodesTrial trial) throws Exception {
    int seconds = trial.sizes().queueSeconds();
    try (Admin admin = trial.admin();
        QueueTopic topic = new QueueTopic(trial, List.of(ShareConsumers.GROUP));
        ShareConsumers consumers = new ShareConsumers(topic)) {
      QueueLoads loads = new QueueLoads(trial, topic, consumers);
      consumers.growTo(1, admin);
      // Many small requests get the code compiled soonest.
      topic.pace(3 * seconds * WARM_UP_PER_SECOND, WARM_UP_PER_SECOND);
      var _ = loads.warmUp(seconds);
      for (int size : GROUP_SIZES) {
        consumers.growTo(size, admin);
        String figure = "share group of " + size;
        int records = (int) (loads.warmUp(seconds / 2.0) * seconds);
        loads.backlog(figure + ", backlog", Math.max(LEAST_BACKLOG_RECORDS, records));
        loads.paced(figure + ", " + PER_SECOND + "/s", seconds * PER_SECOND);
      }
    }
  }

  /** Drains small backlogs. Returns the records per second, which size the measured one. */
  private double warmUp(double seconds) throws Exception {
    long beganNanos = System.nanoTime();
    long records = 0;
    double drainSeconds = 0;
    while (secondsSince(beganNanos) < seconds) {
      consumers.pause();
      topic.fill(LEAST_BACKLOG_RECORDS);
      long resumedNanos = System.nanoTime();
      records += consumers.drain();
      drainSeconds += secondsSince(resumedNanos);
    }
    return records / drainSeconds;
  }

  private void backlog(String figure, int records) throws Exception {
    consumers.pause();
    topic.fill(records);
    double cpuBefore = trial.cpuSeconds();
    long beganNanos = System.nanoTime();
    int drained = consumers.drain();
    double seconds = secondsSince(beganNanos);
    addCpu(figure, cpuBefore, drained);
    trial.add(figure + ": records/s", drained / seconds);
  }

  private void paced(String figure, int records) throws Exception {
    topic.pace(records / 4, PER_SECOND);
    var _ = consumers.drain();
    Latencies latencies = consumers.time(records);
    double cpuBefore = trial.cpuSeconds();
    topic.pace(records, PER_SECOND);
    var _ = consumers.drain();
    addCpu(figure, cpuBefore, records);
    latencies.report(trial, figure, 0);
  }

  private void addCpu(String figure, double beforeSeconds, int records) throws IOException {
    double spentSeconds = trial.cpuSeconds() - beforeSeconds;
    trial.add(figure + ": broker CPU s per million records", spentSeconds * 1e6 / records);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
