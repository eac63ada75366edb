package io.barnabas.clusters.simulation.records;

import static java.util.Objects.requireNonNull;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.History.Send;
import io.barnabas.clusters.simulation.History.Trim;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.log.LogView;
import io.barnabas.replica.Replica;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A topic keeps its records only for a while, or only some bytes of them. This tells the history
 * what the setting allows to be deleted, and checks that no replica deletes more.
 */
public final class Retention implements SimulatedFeature {
  private static final TopicPartition PARTITION = new TopicPartition(SharedTopic.SPARSE, 0);
  private static final int LOOK_MS = 100;

  private final Simulation run;
  private final boolean isBySize;
  private final int limit;

  /** The other trims are the operator's. */
  private final Set<Trim> allowed = Collections.newSetFromMap(new IdentityHashMap<>());

  private Part part = new Part(Uuid.ZERO_UUID, 0);
  private long highestStart;

  public Retention(Simulation run) {
    this.run = run;
    isBySize = run.plan().has("retention by size", 50);
    limit = isBySize ? 1_000 + run.below(3_000) : 300 + run.below(1_200);
    run.nodes().set("log.retention.check.interval.ms", "200");
    SharedTopic topic = run.shared(PARTITION.topic());
    topic.set("segment.ms", "250");
    topic.set(isBySize ? "retention.bytes" : "retention.ms", Integer.toString(limit));
  }

  @Override
  public void prepare() {
    part = new Part(run.nodes().newest().topicByName(PARTITION.topic()).orElseThrow().id(), 0);
    run.world()
        .threads()
        .startVirtual(
            "retention",
            () -> {
              while (run.logs().isEmpty()) {
                look();
                run.sleep(LOOK_MS);
              }
            });
  }

  private void look() {
    long end = 0;
    for (int id : run.nodes().running()) {
      Optional<LogView> view = run.nodes().parts(id).replicas().get(PARTITION).map(Replica::view);
      end = Math.max(end, view.map(LogView::logEndOffset).orElse(0L));
      highestStart = Math.max(highestStart, view.map(LogView::logStartOffset).orElse(0L));
    }
    Trim trim = new Trim(part, isBySize ? end : Math.min(end, firstYoungOffset()));
    allowed.add(trim);
    run.history().add(trim);
    if (highestStart > run.history().trimmedTo(part) && !run.mayLack(PARTITION.topic())) {
      throw new AssertionError(
          "deleted too early: a replica begins at %s, after %s".formatted(highestStart, trim));
    }
  }

  /** A record's timestamp is no earlier than the beginning of its first send. */
  private long firstYoungOffset() {
    long sinceNanos = run.now() - (limit - 1) * ClusterRun.MILLISECOND_NANOS;
    return run.history().events().stream()
        .filter(_ -> !run.nodes().hasInjected(Fault.CLOCK_JUMP) && !run.mayLack(PARTITION.topic()))
        .mapToLong(
            event ->
                event instanceof Send send
                        && send.part().equals(part)
                        && send.acks() == -1
                        && send.firstOffset() >= 0
                        && send.beganNanos() > sinceNanos
                    ? send.firstOffset()
                    : Long.MAX_VALUE)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private long trimmedByOperator() {
    return run.history().events().stream()
        .mapToLong(
            event ->
                event instanceof Trim trim && trim.part().equals(part) && !allowed.contains(trim)
                    ? trim.offset()
                    : 0)
        .max()
        .orElse(0);
  }

  @Override
  public Set<String> topicsAtWork() {
    return highestStart > trimmedByOperator() ? Set.of(PARTITION.topic()) : Set.of();
  }

  @Override
  public void check() {
    look();
    PartitionContent content = requireNonNull(run.logs().get(part));
    if (isBySize
        && !run.mayLack(PARTITION.topic())
        && content.sizeBytes() < limit
        && content.start() > trimmedByOperator()) {
      throw new AssertionError(
          "lost records: %s of %s bytes are left".formatted(content.sizeBytes(), limit));
    }
  }
}
