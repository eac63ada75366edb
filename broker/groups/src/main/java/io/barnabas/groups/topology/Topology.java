package io.barnabas.groups.topology;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.CopartitionGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;

/**
 * The parts of an application, and the topics that they read and write. Immutable. Two topologies
 * are equal whatever the order in which their clients have listed these.
 *
 * @param subtopologies in the order in which Kafka Streams numbers them
 * @param readers for each input topic, the id of the subtopology that reads it
 */
public record Topology(int epoch, List<Subtopology> subtopologies, Map<String, String> readers) {
  /**
   * The length limit of a subtopology ID, which every assignment repeats. Kafka Streams uses small
   * numbers.
   */
  private static final int MAX_ID_CHARACTERS = 32;

  private static final Comparator<Subtopology> ORDER =
      Comparator.<Subtopology>comparingInt(each -> each.id().length())
          .thenComparing(Subtopology::id);

  /**
   * A part that runs as one task for each partition of its input topics.
   *
   * @param sources the application's own input topics
   * @param repartitioned the input topics that other subtopologies write
   * @param sinks the input topics of other subtopologies that this one writes
   * @param changelogs the topics that hold its state
   * @param copartitioned sets of input topics that must have equally many partitions
   */
  public record Subtopology(
      String id,
      SortedSet<String> sources,
      List<InternalTopic> repartitioned,
      SortedSet<String> sinks,
      List<InternalTopic> changelogs,
      Set<SortedSet<String>> copartitioned) {
    public List<String> inputs() {
      return Stream.concat(sources.stream(), repartitioned.stream().map(InternalTopic::name))
          .toList();
    }

    public List<InternalTopic> internalTopics() {
      return Stream.concat(repartitioned.stream(), changelogs.stream()).toList();
    }
  }

  /**
   * A topic that the cluster creates for the application.
   *
   * @param partitions 0 if the number follows from other topics
   * @param replicas 0 or -1 for the cluster's default
   */
  public record InternalTopic(
      String name, int partitions, short replicas, SortedMap<String, String> configs) {}

  /**
   * Parses and validates the topology that a member has sent.
   *
   * @throws org.apache.kafka.common.errors.ApiException if it is invalid or unsupported
   */
  public static Topology of(StreamsGroupHeartbeatRequestData.Topology sent) {
    if (sent.epoch() < 0) {
      throw new StreamsInvalidTopologyException("A topology's epoch must not be negative.");
    }
    List<Subtopology> parts =
        sent.subtopologies().stream().map(Topology::subtopology).sorted(ORDER).toList();
    Set<String> ids = new HashSet<>();
    Map<String, String> readers = new HashMap<>();
    for (Subtopology part : parts) {
      if (!ids.add(part.id())) {
        throw new StreamsInvalidTopologyException(
            "The topology has the subtopology %s twice.".formatted(part.id()));
      }
      if (part.inputs().isEmpty()) {
        throw new StreamsInvalidTopologyException(
            "The subtopology %s reads no topic.".formatted(part.id()));
      }
      for (String topic : part.inputs()) {
        if (readers.put(topic, part.id()) != null) {
          throw new StreamsInvalidTopologyException(
              "The topology reads the topic %s twice.".formatted(topic));
        }
      }
    }
    Topology topology = new Topology(sent.epoch(), parts, Collections.unmodifiableMap(readers));
    for (String topic : topology.topics()) {
      if (!Topic.isValid(topic) || Topic.isInternal(topic)) {
        throw new StreamsInvalidTopologyException(
            "A topology cannot have a topic with the name %s.".formatted(topic));
      }
    }
    return topology;
  }

  private static Subtopology subtopology(StreamsGroupHeartbeatRequestData.Subtopology sent) {
    if (sent.subtopologyId().length() > MAX_ID_CHARACTERS) {
      throw new StreamsInvalidTopologyException(
          "The id of a subtopology may have %s characters at most.".formatted(MAX_ID_CHARACTERS));
    }
    if (!sent.sourceTopicRegex().isEmpty()) {
      throw new InvalidRequestException(
          "A streams group cannot read by a regular expression: use group.protocol=classic.");
    }
    for (TopicInfo changelog : sent.stateChangelogTopics()) {
      if (changelog.partitions() != 0) {
        throw new StreamsInvalidTopologyException(
            "The changelog topic %s must not have a number of partitions."
                .formatted(changelog.name()));
      }
    }
    Set<SortedSet<String>> copartitioned = new HashSet<>();
    sent.copartitionGroups().forEach(group -> copartitioned.add(topicsOf(group, sent)));
    return new Subtopology(
        sent.subtopologyId(),
        sorted(sent.sourceTopics()),
        internalTopics(sent.repartitionSourceTopics()),
        sorted(sent.repartitionSinkTopics()),
        internalTopics(sent.stateChangelogTopics()),
        Collections.unmodifiableSet(copartitioned));
  }

  private static SortedSet<String> topicsOf(
      CopartitionGroup group, StreamsGroupHeartbeatRequestData.Subtopology sent) {
    List<String> topics = new ArrayList<>();
    for (short index : group.sourceTopics()) {
      topics.add(at(index, sent.sourceTopics(), sent.subtopologyId()));
    }
    for (short index : group.repartitionSourceTopics()) {
      topics.add(at(index, sent.repartitionSourceTopics(), sent.subtopologyId()).name());
    }
    return sorted(topics);
  }

  private static <T> T at(int index, List<T> topics, String subtopology) {
    if (index < 0 || index >= topics.size()) {
      throw new StreamsInvalidTopologyException(
          "A copartition group of subtopology %s names no topic of it.".formatted(subtopology));
    }
    return topics.get(index);
  }

  private static List<InternalTopic> internalTopics(List<TopicInfo> sent) {
    SortedMap<String, InternalTopic> byName = new TreeMap<>();
    for (TopicInfo topic : sent) {
      if (topic.partitions() < 0) {
        throw new StreamsInvalidTopologyException(
            "The topic %s has a negative number of partitions.".formatted(topic.name()));
      }
      SortedMap<String, String> configs = new TreeMap<>();
      topic.topicConfigs().forEach(config -> configs.put(config.key(), config.value()));
      byName.put(
          topic.name(),
          new InternalTopic(
              topic.name(),
              topic.partitions(),
              topic.replicationFactor(),
              Collections.unmodifiableSortedMap(configs)));
    }
    return List.copyOf(byName.values());
  }

  private static SortedSet<String> sorted(List<String> names) {
    return Collections.unmodifiableSortedSet(new TreeSet<>(names));
  }

  public SortedSet<String> topics() {
    SortedSet<String> names = new TreeSet<>(readers.keySet());
    for (Subtopology part : subtopologies) {
      names.addAll(part.sinks());
      part.changelogs().forEach(topic -> names.add(topic.name()));
    }
    return names;
  }
}
