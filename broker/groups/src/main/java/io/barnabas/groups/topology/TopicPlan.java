package io.barnabas.groups.topology;

import io.barnabas.groups.topology.Topology.InternalTopic;
import io.barnabas.groups.topology.Topology.Subtopology;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/** Whether a cluster has the topics that a topology needs, and the tasks that follow from them. */
public sealed interface TopicPlan {
  /**
   * The limit for the number of tasks in a topology, which bounds the time and memory of one
   * assignment.
   */
  int MAX_TASKS = 50_000;

  /** The maximum number of topic names listed in a status message for the client. */
  int MAX_NAMED = 3;

  /**
   * The number of tasks of one subtopology.
   *
   * @param isStateful whether the tasks have changelog topics, and so get standby replicas
   */
  record Tasks(String subtopology, int count, boolean isStateful) {}

  /** All topics exist, with the right numbers of partitions. */
  record Ready(List<Tasks> tasks) implements TopicPlan {}

  /**
   * No task can run yet.
   *
   * @param detail a sentence for the application's log
   * @param toCreate the missing topics that the cluster creates, with their numbers of partitions
   */
  record NotReady(Status status, String detail, List<InternalTopic> toCreate)
      implements TopicPlan {}

  /**
   * Compares a topology with a cluster's topics.
   *
   * @throws StreamsInvalidTopologyException if a repartition topic would never get records
   */
  static TopicPlan of(Topology topology, ClusterImage image) {
    List<String> missing =
        topology.subtopologies().stream()
            .flatMap(part -> part.sources().stream())
            .filter(topic -> image.topicByName(topic).isEmpty())
            .distinct()
            .sorted()
            .toList();
    if (!missing.isEmpty()) {
      String detail = "Source topics %s are missing.".formatted(abbreviatedList(missing));
      return new NotReady(Status.MISSING_SOURCE_TOPICS, detail, List.of());
    }
    PartitionCounts counts = new PartitionCounts(topology, image);
    List<Tasks> tasks = new ArrayList<>();
    for (Subtopology part : topology.subtopologies()) {
      tasks.add(new Tasks(part.id(), counts.tasksOf(part), !part.changelogs().isEmpty()));
    }
    long all = tasks.stream().mapToLong(Tasks::count).sum();
    if (all > MAX_TASKS) {
      return incorrectlyPartitioned(
          "The topics make %s tasks, and the limit is %s.".formatted(all, MAX_TASKS));
    }
    Optional<SortedMap<String, Integer>> unequal = counts.firstCopartitionMismatch();
    if (unequal.isPresent()) {
      return incorrectlyPartitioned(
          "Joined topics must have equally many partitions, and these have not: %s."
              .formatted(abbreviatedList(unequal.get().entrySet())));
    }
    return checkInternalTopics(topology, image, counts)
        .orElseGet(() -> new Ready(List.copyOf(tasks)));
  }

  /**
   * Checks the topology's changelog and repartition topics. Returns a NotReady plan if any is
   * missing or has the wrong partition count, and otherwise empty.
   */
  private static Optional<TopicPlan> checkInternalTopics(
      Topology topology, ClusterImage image, PartitionCounts counts) {
    SortedMap<String, InternalTopic> toCreate = new TreeMap<>();
    for (Subtopology part : topology.subtopologies()) {
      for (InternalTopic topic : part.internalTopics()) {
        int needed = counts.requiredPartitions(topic.name());
        Optional<TopicImage> found = image.topicByName(topic.name());
        if (found.isEmpty()) {
          toCreate.put(
              topic.name(),
              new InternalTopic(topic.name(), needed, topic.replicas(), topic.configs()));
        } else if (found.get().partitions().size() != needed) {
          return Optional.of(
              incorrectlyPartitioned(
                  "The topic %s has %s partitions, and the application needs %s."
                      .formatted(topic.name(), found.get().partitions().size(), needed)));
        }
      }
    }
    String detail = "Internal topics are missing: " + abbreviatedList(toCreate.keySet());
    return toCreate.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new NotReady(Status.MISSING_INTERNAL_TOPICS, detail, List.copyOf(toCreate.values())));
  }

  private static TopicPlan incorrectlyPartitioned(String detail) {
    return new NotReady(Status.INCORRECTLY_PARTITIONED_TOPICS, detail, List.of());
  }

  /**
   * Formats the first few items as a comma-separated list for a message, followed by the number of
   * the rest.
   */
  static String abbreviatedList(Collection<?> things) {
    String first =
        things.stream().limit(MAX_NAMED).map(Object::toString).collect(Collectors.joining(", "));
    return things.size() <= MAX_NAMED
        ? first
        : "%s and %s more".formatted(first, things.size() - MAX_NAMED);
  }
}
