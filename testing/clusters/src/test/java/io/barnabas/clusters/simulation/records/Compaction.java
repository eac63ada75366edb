package io.barnabas.clusters.simulation.records;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.records.Producer.Task;
import java.io.IOException;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** The main topic is compacted on all its replicas, and in some seeds the internal topics too. */
public final class Compaction implements SimulatedFeature {
  public static final String NAME = "compaction";

  /** The age at which a segment is full. */
  public static final int SEGMENT_MS = 200;

  /** Every such seed compacts it. */
  public static final TopicPartition PARTITION = new TopicPartition(SharedTopic.MAIN, 0);

  private static final int ENOUGH_SEGMENTS = 20;

  private final Simulation run;
  private final Producer producer;

  public Compaction(Simulation run) {
    this.run = run;
    run.nodes().set("log.cleaner.backoff.ms", "100");
    run.nodes().set("log.cleaner.min.cleanable.ratio", "0");
    run.nodes().set("log.cleaner.delete.retention.ms", "100");
    SharedTopic topic = run.shared(SharedTopic.MAIN);
    topic.set("cleanup.policy", "compact");
    topic.set("segment.ms", Integer.toString(SEGMENT_MS));
    // A small index ends a segment whose age does not grow, because a clock has jumped.
    topic.set("segment.index.bytes", "96");
    topic.set("index.interval.bytes", "512");
    run.expectCompaction(topic.name());
    if (run.plan().has("compacted internal topics", 15)) {
      run.nodes().set("log.roll.ms", Integer.toString(2 * SEGMENT_MS));
      run.nodes()
          .onEntry((_, after, _) ->
              after.topicIds().keySet().stream()
                  .filter(name -> name.startsWith("__"))
                  .forEach(run::expectCompaction));
    }
    producer = new Producer(run, "keys", new Task(topic.name(), 0, -1, true, true), run::isOver);
    producer.pauseWhile(() -> run.nodes().isHealed() && replicas().allMatch(this::hasEnough));
  }

  private Stream<ReplicaFiles> replicas() {
    return run.assigned(PARTITION).stream().map(id -> ReplicaFiles.of(run.nodes(), id, PARTITION));
  }

  /** More segments would only keep a slow disk from the cleaner. */
  private boolean hasEnough(ReplicaFiles replica) {
    try {
      return replica.compactedEnd() > 0 || replica.segments().size() >= ENOUGH_SEGMENTS;
    } catch (IOException e) {
      // It is not there yet.
      return false;
    }
  }

  @Override
  public void start() {
    run.startClient("keys", producer);
  }

  @Override
  public Set<String> topicsAtWork() {
    return replicas().anyMatch(it -> it.compactedEnd() > 0) ? Set.of(SharedTopic.MAIN) : Set.of();
  }

  @Override
  public void awaitProgress() {
    BooleanSupplier hasCompacted = () -> replicas().allMatch(replica -> replica.compactedEnd() > 0);
    if (run.hasSlowFsyncs()) {
      // A replica that was copied again compacts dozens of segments, each with several fsyncs.
      run.awaitBriefly(ClusterRun.RECOVERY_MS, hasCompacted);
    }
    run.await(
        "all replicas have compacted",
        hasCompacted,
        () -> producer.state() + " " + run.partition(PARTITION));
  }
}
