package io.barnabas.groups.topology;

import io.barnabas.groups.topology.Topology.InternalTopic;
import io.barnabas.groups.topology.Topology.Subtopology;
import io.barnabas.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;

/**
 * Works out how many partitions each topic of a topology must have. Its source topics must exist.
 * For one thread.
 *
 * <ol>
 *   <li>A repartition topic has the number that the application demands. Otherwise it keeps the
 *       number that it has, if it exists: its records are spread by that.
 *   <li>A new one gets as many as the subtopology that writes it has tasks, or as the topics with
 *       which it is joined.
 *   <li>A changelog topic has one partition for each task of its subtopology.
 * </ol>
 */
final class PartitionCounts {
  private final Topology topology;
  private final Map<String, Integer> counts = new HashMap<>();

  /**
   * The required partition count of each changelog topic. It is separate from the input counts,
   * because a source topic may also be a changelog and must then satisfy both.
   */
  private final Map<String, Integer> changelogs = new HashMap<>();

  /**
   * The repartition topics whose partition count was derived, and may still be changed to match
   * co-partitioned topics.
   */
  private final Set<String> free = new HashSet<>();

  /**
   * Computes the required partition count of every topic in the topology.
   *
   * @throws StreamsInvalidTopologyException if no input determines the count of a repartition topic
   */
  PartitionCounts(Topology topology, ClusterImage image) {
    this.topology = topology;
    for (Subtopology part : topology.subtopologies()) {
      for (String input : part.inputs()) {
        image.topicByName(input).ifPresent(topic -> counts.put(input, topic.partitions().size()));
      }
    }
    for (Subtopology part : topology.subtopologies()) {
      for (InternalTopic topic : part.repartitioned()) {
        if (topic.partitions() > 0) {
          counts.put(topic.name(), topic.partitions());
        }
      }
    }
    deriveRepartitionCounts();
    copartitioned().forEach(this::alignCopartitioned);
    for (Subtopology part : topology.subtopologies()) {
      int tasks = tasksOf(part);
      part.changelogs().forEach(topic -> changelogs.merge(topic.name(), tasks, Math::max));
    }
  }

  /**
   * Derives the partition counts of new repartition topics from the task counts of the
   * subtopologies that write them.
   */
  private void deriveRepartitionCounts() {
    List<Subtopology> parts = topology.subtopologies();
    Map<String, List<Integer>> readers = new HashMap<>();
    NavigableSet<Integer> due = new TreeSet<>();
    for (int i = 0; i < parts.size(); i++) {
      for (String input : parts.get(i).inputs()) {
        if (counts.containsKey(input)) {
          due.add(i);
        } else {
          readers.computeIfAbsent(input, _ -> new ArrayList<>()).add(i);
        }
      }
    }
    Set<Integer> done = new HashSet<>();
    while (!due.isEmpty()) {
      int next = due.removeFirst();
      if (done.add(next)) {
        int tasks = tasksOf(parts.get(next));
        for (String sink : parts.get(next).sinks()) {
          if (readers.containsKey(sink) && free.add(sink)) {
            counts.put(sink, tasks);
            due.addAll(readers.get(sink));
          }
        }
      }
    }
    for (String topic : new TreeSet<>(readers.keySet())) {
      if (!free.contains(topic)) {
        throw new StreamsInvalidTopologyException(
            "No records of a source topic reach the repartition topic %s.".formatted(topic));
      }
    }
  }

  private List<SortedSet<String>> copartitioned() {
    return topology.subtopologies().stream()
        .flatMap(part -> part.copartitioned().stream())
        .toList();
  }

  /**
   * Gives the new repartition topics in a co-partitioned set the partition count of the set's fixed
   * topics, or the largest count if none is fixed.
   */
  private void alignCopartitioned(Set<String> joined) {
    boolean allFree = free.containsAll(joined);
    int count =
        joined.stream()
            .filter(topic -> allFree || !free.contains(topic))
            .mapToInt(this::of)
            .max()
            .orElse(0);
    for (String topic : joined) {
      if (free.remove(topic)) {
        counts.put(topic, count);
      }
    }
  }

  /** Returns the number of partitions that a repartition or changelog topic must have. */
  int requiredPartitions(String topic) {
    return changelogs.containsKey(topic) ? changelogs.get(topic) : of(topic);
  }

  /** Returns the partition count of an input topic. */
  private int of(String topic) {
    return Objects.requireNonNull(counts.get(topic), topic);
  }

  /**
   * Returns a subtopology's number of tasks, which is the largest partition count among its input
   * topics.
   */
  int tasksOf(Subtopology part) {
    return part.inputs().stream().mapToInt(topic -> counts.getOrDefault(topic, 0)).max().orElse(0);
  }

  /**
   * Returns the partition counts of the first co-partitioned set of topics whose counts differ, or
   * empty if all sets agree.
   */
  Optional<SortedMap<String, Integer>> firstCopartitionMismatch() {
    for (Set<String> joined : copartitioned()) {
      if (joined.stream().mapToInt(this::of).distinct().count() > 1) {
        SortedMap<String, Integer> numbers = new TreeMap<>();
        joined.forEach(topic -> numbers.put(topic, of(topic)));
        return Optional.of(numbers);
      }
    }
    return Optional.empty();
  }
}
