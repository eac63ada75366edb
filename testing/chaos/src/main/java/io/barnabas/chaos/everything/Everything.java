package io.barnabas.chaos.everything;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.clients.ClientThreads;
import io.barnabas.chaos.clients.ConsumerGroup;
import io.barnabas.chaos.clients.ShrinkingTopic;
import io.barnabas.chaos.clients.Workload;
import io.barnabas.chaos.clients.Writer;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.Configs;
import io.barnabas.harness.Offsets;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The features beside a run with transactions and queues. The first and the last of the run's
 * topics are tiered, and all are mirrored. Further topics, which only the balancer moves, have an
 * idempotent producer and a consumer group, compaction and a mirror, and retention. For one thread.
 */
public final class Everything {
  private static final String PLAIN = "plain";
  private static final String COMPACTED = "compacted";
  private static final String TRIMMED = "trimmed";

  /** The further topics that the run must create. */
  public static final List<String> TOPICS = List.of(PLAIN, COMPACTED, TRIMMED);

  private static final int PER_SECOND = 10;
  private static final int LONG_RUN_SECONDS = 900;

  private final Workload work;
  private final Admin admin;
  private final Tally tally = new Tally();
  private final Workload plain;
  private final ConsumerGroup group;
  private final ShrinkingTopic compacted;
  private final ShrinkingTopic trimmed;
  private final Bucket bucket;
  private final Mirrors mirrors;
  private final ScratchTopic scratch;
  private final Errands errands;
  private final VerdictWatch verdicts;

  public Everything(ClusterProcess cluster, Surroundings around, Workload work, Admin admin) {

    this.work = work;
    this.admin = admin;
    Shell shell = new Shell(around, cluster.bootstrapServers());
    plain = work.beside(PLAIN);
    group = new ConsumerGroup(plain);
    compacted = new ShrinkingTopic(work, COMPACTED, ShrinkingTopic.Policy.COMPACT);
    trimmed = new ShrinkingTopic(work, TRIMMED, ShrinkingTopic.Policy.DELETE);
    List<String> topics = work.parts().topics();
    bucket = new Bucket(around, work, List.of(topics.getFirst(), topics.getLast()));
    mirrors = new Mirrors(around, work, shell);
    scratch = new ScratchTopic(cluster, admin, bucket, tally);
    var subjects = new Errands.Subjects(bucket, mirrors, trimmed, scratch);
    errands = new Errands(admin, work, subjects, tally);
    verdicts = new VerdictWatch(cluster, shell, work, tally);
  }

  /** Before the load. The topics exist. */
  public void prepare() throws IOException, InterruptedException, ExecutionException {
    for (String topic : bucket.tiered()) {
      Configs.set(admin, ConfigResource.Type.TOPIC, topic, Bucket.TIERED_SETTINGS);
    }
    Configs.set(admin, ConfigResource.Type.TOPIC, TRIMMED, Bucket.TIERED_SETTINGS);
    compacted.configure(admin);
    trimmed.configure(admin);
    mirrors.create(COMPACTED);
  }

  /** Starts the clients, the operator and the watch. */
  public void start(ClientThreads clients) {
    clients.start(compacted);
    clients.start(trimmed);
    clients.start(new Writer(mirrors.atSecond(), 0, PER_SECOND));
    clients.start(new Writer(plain, 0, PER_SECOND));
    group.start();
    clients.start(errands);
    clients.start(verdicts);
  }

  /** A check that waits for the cluster, and fails by an exception. */
  private interface Check {
    void run() throws IOException, InterruptedException, ExecutionException;
  }

  /**
   * After the run's final reading, while the cluster runs.
   *
   * @param ends the high watermarks of the run's topics
   */
  public void finish(Map<TopicPartition, Long> ends) throws InterruptedException {
    // First, so that the last backup before the restore has these changes.
    check(errands::tidyUp);
    check(this::finishPlain);
    check(() -> tally.add("records removed by compaction", compacted.check(work.clients())));
    check(() -> tally.add("records removed by retention or trims", trimmed.check(work.clients())));
    check(() -> mirrors.promoteInbound(admin, tally));
    check(() -> mirrors.promoteStandby(admin, tally));
    check(() -> work.checkOnlyMarkersFollow(ends));
    check(() ->
        tally.add(
            "records that the standby lacks by compaction",
            compacted.check(mirrors.atSecond().clients())));
    check(() -> bucket.awaitRest(admin, scratch.dueForSweep()));
    verdicts.awaitWell();
  }

  private void finishPlain() throws IOException, InterruptedException, ExecutionException {
    Map<TopicPartition, Long> ends = Offsets.of(admin, List.of(PLAIN), OffsetSpec.latest());
    plain.readFinally(ends, IsolationLevel.READ_UNCOMMITTED);
    tally.add("records of the consumer group", plain.parts().sum(PartitionHistory::finalCount));
    group.finish(admin, ends);
  }

  /** After the cluster has stopped. */
  public void restore() throws InterruptedException {
    check(() -> tally.add("records restored from the bucket", bucket.restore()));
  }

  /** In a long run, a count of 0 means that a check had nothing to look at. */
  public void requireCoverage(int seconds) {
    if (seconds >= LONG_RUN_SECONDS) {
      tally.counts().entrySet().stream()
          .filter(count -> count.getValue() == 0)
          .forEach(count -> work.findings().add(AnomalyKind.NOT_WELL, "none: " + count.getKey()));
    }
  }

  private void check(Check check) throws InterruptedException {
    try {
      check.run();
    } catch (IOException | ExecutionException | KafkaException e) {
      work.findings().add(AnomalyKind.NOT_WELL, e.getMessage() + ": " + e.getCause());
    }
  }

  /** The topic of the idempotent producer, whose replicas' files are still to be checked. */
  public Workload plain() {
    return plain;
  }

  public boolean isTiered(String topic) {
    return bucket.tiered().contains(topic);
  }

  /** Ends the clients that outlive the others. */
  public void stopGroup() throws InterruptedException {
    group.stop();
  }

  /** The numbers for the report, by name. */
  public Map<String, Long> figures() {
    return tally.counts();
  }
}
