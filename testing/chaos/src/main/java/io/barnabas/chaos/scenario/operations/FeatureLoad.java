package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.clients.Ledger;
import io.barnabas.chaos.clients.NumberedProducer;
import io.barnabas.chaos.clients.QueueRun;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.chaos.scenario.mirror.Link;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.Offsets;
import io.barnabas.harness.SeaweedFs;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * A mirror, a tiered topic and a share group that work while a cluster's nodes are replaced. Each
 * has a topic with a producer of its own. For one thread.
 */
final class FeatureLoad implements AutoCloseable {
  /** The first level of barnabas.version that has all three. */
  static final int LEVEL = 2;

  private static final String MIRRORED = "mirrored";
  private static final String TIERED = "tiered";
  private static final String JOBS = "jobs";

  /** The topics that the cluster has for this load. */
  static final List<String> TOPICS =
      List.of(
          MIRRORED,
          TIERED,
          JOBS,
          QueueRun.DEAD_LETTERS,
          "__share_group_state",
          "__remote_segments");

  private static final int PARTITIONS = 2;
  private static final short REPLICAS = 3;
  private static final int PER_SECOND = 50;
  private static final int POLL_MS = 200;

  /** Records leave the disks within seconds, so each build reads what the other has uploaded. */
  private static final Map<String, String> TIERED_SETTINGS =
      Map.of("remote.storage.enable", "true", "segment.ms", "4000", "local.retention.ms", "1000");

  private final ClientAccess source;
  private final ClientAccess cluster;
  private final Report report;
  private final Link link;
  private final Admin admin;
  private final Ledger mirrored;
  private final Ledger tiered;
  private final Ledger jobs;
  private final QueueRun queue;
  private final List<NumberedProducer> producers = new ArrayList<>();

  /**
   * A load that has not begun.
   *
   * @param released its commands create and promote the mirror, whatever build the nodes run
   */
  FeatureLoad(
      ClientAccess source, ClientAccess cluster, Testbed released, Report report, long seed) {
    this.source = source;
    this.cluster = cluster;
    this.report = report;
    link = new Link(source, cluster, released, report);
    admin = link.atTarget();
    mirrored = new Ledger(MIRRORED, PARTITIONS, seed);
    tiered = new Ledger(TIERED, PARTITIONS, seed);
    jobs = new Ledger(JOBS, PARTITIONS, seed);
    queue = jobs.queue(cluster);
  }

  /** Of each node of the cluster. */
  static Map<String, String> settings(SeaweedFs store) {
    Map<String, String> settings = new HashMap<>(store.nodeSettings());
    settings.putAll(QueueRun.NODE_SETTINGS);
    settings.put("share.coordinator.state.topic.num.partitions", "3");
    settings.put("remote.log.metadata.topic.num.partitions", "3");
    settings.put("log.retention.check.interval.ms", "1000");
    return settings;
  }

  /** Returns when all three are at work. */
  void begin() throws IOException, InterruptedException, ExecutionException {
    source.createTopic(new NewTopic(MIRRORED, PARTITIONS, (short) 1));
    cluster.createTopic(new NewTopic(TIERED, PARTITIONS, REPLICAS).configs(TIERED_SETTINGS));
    cluster.createTopic(new NewTopic(JOBS, PARTITIONS, REPLICAS));
    cluster.createTopic(new NewTopic(QueueRun.DEAD_LETTERS, 1, REPLICAS));
    producers.add(mirrored.startProducer(source, PER_SECOND));
    producers.add(tiered.startProducer(cluster, PER_SECOND));
    producers.add(jobs.startProducer(cluster, PER_SECOND));
    link.create();
    queue.start(admin, IsolationLevel.READ_UNCOMMITTED);
    awaitProgress("the beginning");
  }

  /** Returns once new records have been copied, tiered and finished by the share group. */
  void awaitProgress(String step) throws IOException, InterruptedException, ExecutionException {
    for (NumberedProducer producer : producers) {
      producer.awaitProgress();
    }
    Map<TopicPartition, Long> tieredEnds = ends(TIERED);
    Map<TopicPartition, Long> jobsEnds = ends(JOBS);
    link.awaitCopy();
    Until.holds(
        step + ": the tiered records are only in the store",
        () -> {
          Thread.sleep(POLL_MS);
          var local = Offsets.of(admin, List.of(TIERED), OffsetSpec.earliestLocal());
          return tieredEnds.entrySet().stream()
              .allMatch(end -> local.getOrDefault(end.getKey(), -1L) >= end.getValue());
        });
    queue.awaitFinished(admin, jobsEnds);
  }

  /** Reads the copy and the tiered topic from offset 0, while all nodes run this build. */
  void readAll(String build) throws IOException {
    mirrored.readSoFar(cluster, "a reader at " + build);
    tiered.readSoFar(cluster, "a reader at " + build);
  }

  private Map<TopicPartition, Long> ends(String topic)
      throws InterruptedException, ExecutionException {
    return Offsets.of(admin, List.of(topic), OffsetSpec.latest());
  }

  /** The longest wait of a producer at the cluster since the last call. Any thread. */
  long takeLongestWaitMs() {
    return (long) Math.max(tiered.takeWaits().longestMs(), jobs.takeWaits().longestMs());
  }

  /** Ends the load, promotes the mirror, and checks all three topics and the share group. */
  void conclude() throws IOException, InterruptedException, ExecutionException {
    for (NumberedProducer producer : producers) {
      producer.finish();
    }
    link.command("promote", "--execute");
    link.compare();
    mirrored.conclude(cluster, report);
    tiered.conclude(cluster, report);
    jobs.readFinally(cluster);
    queue.finish(admin, ends(JOBS));
    report.tell("%n- %,d records in %s, for the share group", jobs.judge(report), JOBS);
  }

  @Override
  public void close() {
    link.close();
  }
}
