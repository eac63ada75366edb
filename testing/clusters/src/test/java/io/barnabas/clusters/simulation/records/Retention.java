package io.barnabas.clusters.simulation.records;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.History.Event;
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
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A topic keeps its records only for a while, or only some bytes of them. This checks that no
 * replica deletes more than the setting allows, and tells the history what was deleted.
 */
public final class Retention implements SimulatedFeature {
  private static final int LOOK_MS = 50;

  private final Simulation run;
  private final String topic;
  private final boolean isBySize;
  private final int limit;

  /** The other trims are the operator's. */
  private final Set<Trim> own = Collections.newSetFromMap(new IdentityHashMap<>());

  private record Place(Part part, int node) {}

  private record Extent(long startOffset, long endOffset, long sizeBytes) {}

  private final Map<Place, Extent> lastSeen = new HashMap<>();

  /**
   * The most that a replica has lost at its end, by its log start then. As in Kafka, the limit
   * bounds a log's size on disk, so those records have counted against it.
   */
  private final Map<Trim, Long> truncatedBytes = new HashMap<>();

  private Uuid id = Uuid.ZERO_UUID;
  private boolean isChecked;

  public Retention(Simulation run) {
    this.run = run;
    boolean isMain = !run.has(Compaction.NAME) && run.plan().has("retention of a", 50);
    topic = isMain ? SharedTopic.MAIN : SharedTopic.SPARSE;
    isBySize = run.plan().has("retention by size", 50);
    limit = isBySize ? 300 + run.below(3_700) : 300 + run.below(1_200);
    run.nodes().set("log.retention.check.interval.ms", "200");
    run.shared(topic).set("segment.ms", "250");
    run.shared(topic).set(isBySize ? "retention.bytes" : "retention.ms", Integer.toString(limit));
  }

  @Override
  public void prepare() {
    id = run.nodes().newest().topicByName(topic).orElseThrow().id();
    run.world()
        .threads()
        .startVirtual(
            "retention",
            () -> {
              while (!isChecked) {
                run.partitions(topic).forEach(this::look);
                run.sleep(LOOK_MS);
              }
            });
  }

  private void look(TopicPartition partition) {
    Part part = new Part(id, partition.partition());
    for (int node : run.nodes().running()) {
      Optional<Replica> replica = run.nodes().parts(node).replicas().get(partition);
      replica.ifPresent(it -> look(new Place(part, node), it));
    }
  }

  private void look(Place place, Replica replica) {
    LogView view = replica.view();
    Extent now = new Extent(view.logStartOffset(), view.logEndOffset(), replica.log().sizeBytes());
    Extent before = lastSeen.put(place, now);
    if (before != null
        && now.startOffset() == before.startOffset()
        && now.endOffset() < before.endOffset()) {
      long bytes = Math.max(0, before.sizeBytes() - now.sizeBytes());
      truncatedBytes.merge(new Trim(place.part(), now.startOffset()), bytes, Math::max);
    }
    see(place.part(), view.logStartOffset());
  }

  private void see(Part part, long start) {
    if (start <= run.history().trimmedTo(part)) {
      return;
    }
    if (!isBySize
        && !run.nodes().hasInjected(Fault.CLOCK_JUMP)
        && !run.mayLack(topic)
        && !run.history().hasOpenTrim(id)) {
      // A record's timestamp is no earlier than the beginning of its first send.
      long youngNanos = run.now() - (limit - 1) * ClusterRun.MILLISECOND_NANOS;
      for (Event event : run.history().events()) {
        if (event instanceof Send send
            && send.part().equals(part)
            && send.acks() == -1
            && send.beganNanos() > youngNanos
            && send.firstOffset() >= run.history().trimmedTo(part)
            && send.firstOffset() < start) {
          throw new AssertionError(
              "deleted too early: the log begins at %s, after %s".formatted(start, send));
        }
      }
    }
    Trim trim = new Trim(part, start);
    own.add(trim);
    run.history().add(trim);
  }

  private long trimmedByOperator(Part part) {
    return run.history().events().stream()
        .mapToLong(event ->
            event instanceof Trim trim && trim.part().equals(part) && !own.contains(trim)
                ? trim.offset()
                : 0)
        .max()
        .orElse(0);
  }

  @Override
  public Set<String> topicsAtWork() {
    return own.isEmpty() ? Set.of() : Set.of(topic);
  }

  @Override
  public void check() {
    isChecked = true;
    run.logs()
        .forEach((part, content) -> {
          if (part.topic().equals(id)) {
            check(part, content);
          }
        });
  }

  private void check(Part part, PartitionContent content) {
    see(part, content.start());
    long truncated = truncatedBytes.getOrDefault(new Trim(part, content.start()), 0L);
    if (isBySize
        && !run.mayLack(topic)
        && content.sizeBytes() + truncated < limit
        && content.start() > trimmedByOperator(part)) {
      throw new AssertionError(
          "lost records: %s of %s bytes are left".formatted(content.sizeBytes(), limit));
    }
  }
}
