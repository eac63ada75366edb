package io.barnabas.clusters.simulation.tiering;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.history.ClusterEvent;
import io.barnabas.reports.events.EventKind;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.state.Namespaces;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Compares a cluster's objects in the bucket with the remote segments that its leaders know. */
public final class StoredSegments {
  private static final long OBJECTS_PER_SEGMENT = 3;

  private final ClusterRun run;
  private final Nodes nodes;
  private final Set<Uuid> deleted = new HashSet<>();
  private final Set<Uuid> mayStay = new HashSet<>();

  /** Before the nodes start. */
  public StoredSegments(ClusterRun run) {
    this.run = run;
    nodes = run.nodes();
    nodes.onEntry(this::noteDeletions);
  }

  /** A deleted topic's objects may stay if the nodes that saw the deletion have stopped. */
  private void noteDeletions(ClusterImage before, ClusterImage after, List<ClusterEvent> events) {
    before.topics().keySet().stream()
        .filter(id -> !after.topics().containsKey(id))
        .forEach(deleted::add);
    if (events.stream().anyMatch(it -> it.kind() == EventKind.BROKER_REGISTERED)) {
      mayStay.addAll(deleted);
    }
  }

  /** As their leaders report them. */
  List<TieredPartition> states() {
    List<TieredPartition> all = new ArrayList<>();
    for (int id : nodes.running()) {
      nodes.parts(id).tiering().stream()
          .flatMap(stats -> stats.partitions().stream())
          .filter(it -> run.leader(it.topic(), it.partition()).equals(Optional.of(id)))
          .forEach(all::add);
    }
    return all;
  }

  /** One for each object of this cluster. A mirror may use the bucket too. */
  Stream<SegmentId> segments() {
    Optional<String> own = Namespaces.of(nodes.newest());
    return own.stream()
        .flatMap(
            name -> run.world().bucket().objects().subMap(name + "/", name + "0").keySet().stream())
        .flatMap(key -> SegmentId.parse(key).stream());
  }

  /** The sweep keeps an upload of records that an unclean election has replaced. */
  private boolean hasDueObjects() {
    Map<TopicPartition, Long> due = dueCounts();
    Map<TopicPartition, Long> found = new HashMap<>(objectCounts());
    found.replaceAll((partition, count) ->
        run.mayLack(partition.topic()) ? Math.min(count, due.getOrDefault(partition, 0L)) : count);
    found.values().removeIf(count -> count == 0);
    return found.equals(due);
  }

  private Map<TopicPartition, Long> dueCounts() {
    return states().stream()
        .filter(it -> it.remoteSegments() > 0)
        .collect(
            Collectors.groupingBy(
                it -> new TopicPartition(it.topic(), it.partition()),
                Collectors.summingLong(it -> OBJECTS_PER_SEGMENT * it.remoteSegments())));
  }

  private Map<TopicPartition, Long> objectCounts() {
    ClusterImage image = nodes.newest();
    return segments()
        .filter(it -> !mayStay.contains(it.topicId()))
        .collect(
            Collectors.groupingBy(
                it ->
                    new TopicPartition(
                        image.topicById(it.topicId()).map(TopicImage::name).orElse(""),
                        it.partition()),
                Collectors.counting()));
  }

  public void awaitNoOrphans() {
    run.await(
        "no orphan stays and no object is lost",
        this::hasDueObjects,
        () -> states() + " " + segments().distinct().toList());
  }
}
