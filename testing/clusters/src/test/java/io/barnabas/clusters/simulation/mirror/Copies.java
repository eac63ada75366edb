package io.barnabas.clusters.simulation.mirror;

import static java.util.Objects.requireNonNull;

import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.replica.Replica;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/** The {@link MirroredPartition}s of all topics that the source has had. */
final class Copies {
  private final Simulation source;
  private final MirrorTarget target;
  private final Map<Part, MirroredPartition> partitions = new LinkedHashMap<>();

  Copies(Simulation source, MirrorTarget target) {
    this.source = source;
    this.target = target;
    source.nodes().onEntry((_, after, _) -> notePartitions(after));
  }

  private void notePartitions(ClusterImage image) {
    for (String name : target.topics()) {
      for (TopicImage topic : image.topicByName(name).stream().toList()) {
        for (int number = 0; number < topic.partitions().size(); number++) {
          var id = new TopicIdPartition(topic.id(), number, name);
          partitions.computeIfAbsent(
              new Part(topic.id(), number), _ -> new MirroredPartition(id, source, target));
        }
      }
    }
  }

  /** The partitions of the present copy of a topic. */
  List<MirroredPartition> of(String topic) {
    return target.copy(topic).stream()
        .flatMap(copy ->
            target.partitions(topic).stream().map(it -> new Part(copy.sourceId(), it.partition())))
        .map(part -> requireNonNull(partitions.get(part)))
        .toList();
  }

  /** Begins to read the replicas that have changed. Returns whether none has. */
  boolean look() {
    return List.copyOf(partitions.values()).stream().filter(it -> !it.look()).toList().isEmpty();
  }

  /** Those of which records were seen at the mirror. */
  Set<String> topics() {
    return partitions.values().stream()
        .filter(MirroredPartition::hasCopies)
        .map(it -> it.name().topic())
        .collect(Collectors.toSet());
  }

  /** Notes what the source has in the end, also in the store. */
  void readSource() {
    for (MirroredPartition partition : partitions.values()) {
      partition.readSource();
    }
  }

  void awaitSettled() {
    partitions.values().forEach(MirroredPartition::readAllAgain);
    target.await(
        "all replicas of the mirror agree, and no transaction is open",
        () ->
            target.topics().stream()
                    .flatMap(it -> target.partitions(it).stream())
                    .allMatch(this::isSettled)
                && look());
  }

  private boolean isSettled(TopicPartition partition) {
    Collection<Replica> replicas = target.replicas(partition).values();
    long end = replicas.stream().mapToLong(Replica::highWatermark).max().orElse(0);
    return replicas.size() == target.assigned(partition).size()
        && replicas.stream()
            .allMatch(it -> it.view().logEndOffset() == end && it.lastStableOffset() == end);
  }

  void check() {
    for (MirroredPartition partition : partitions.values()) {
      partition.checkPrefixes();
      source.count("copies checked", partition.copiesSeen());
    }
  }
}
