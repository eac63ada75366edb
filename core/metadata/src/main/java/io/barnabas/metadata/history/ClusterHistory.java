package io.barnabas.metadata.history;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.RecordInput;
import io.barnabas.metadata.RecordOutput;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.reports.events.EventKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.pcollections.TreePMap;

/**
 * The events that a cluster remembers. The history is a function of the metadata log, so all nodes
 * have the same one. Immutable.
 *
 * <p>Each partition and each node has a {@link Timeline} with an equal share of a byte budget. So a
 * flapping partition displaces only its own events, and a failover takes little from each.
 */
public final class ClusterHistory {
  /** The empty history, which a cluster has below feature level {@link ReleaseLevels#HISTORY}. */
  public static final ClusterHistory EMPTY =
      new ClusterHistory(OptionalLong.empty(), 0, TreePMap.empty(), TreePMap.empty(), 0);

  /**
   * The byte budget of all partitions' timelines together. Events that explain the current state do
   * not count against it.
   */
  static final int PARTITIONS_BYTES = 4 << 20;

  static final int NODES_BYTES = 512 << 10;

  private static final int MAX_SHARE_BYTES = 8 << 10;

  /**
   * A timeline's share of the budget is rounded down to a multiple of this, so that only few new
   * topics cause all timelines to be trimmed.
   */
  private static final int SHARE_STEP_BYTES = 64;

  /** The maximum number of nodes whose events are kept after they have left the cluster. */
  static final int MAX_FORMER_NODES = 32;

  /**
   * The pseudo node ID of the timeline with the events of the active controller and the balancer.
   */
  private static final int ACTIVE_CONTROLLER = Cause.NO_NODE;

  private record Topic(String name, List<Timeline> partitions) {
    Topic within(int shareBytes) {
      return new Topic(name, partitions.stream().map(each -> each.trimmedTo(shareBytes)).toList());
    }
  }

  private final OptionalLong beganMs;
  private final long lastSequence;
  private final TreePMap<Integer, Timeline> nodes;
  private final TreePMap<Uuid, Topic> topics;

  /** The total number of partition timelines in all topics of this history. */
  private final int partitions;

  private ClusterHistory(
      OptionalLong beganMs,
      long lastSequence,
      TreePMap<Integer, Timeline> nodes,
      TreePMap<Uuid, Topic> topics,
      int partitions) {
    this.beganMs = beganMs;
    this.lastSequence = lastSequence;
    this.nodes = nodes;
    this.topics = topics;
    this.partitions = partitions;
  }

  /** Returns when the cluster began to keep a history; empty if it keeps none. */
  public OptionalLong beganMs() {
    return beganMs;
  }

  /** Returns the sequence number of the newest event; 0 if there has been none. */
  public long lastSequence() {
    return lastSequence;
  }

  /**
   * Returns the events of brokers, the active controller and the balancer, in no particular order.
   */
  public Stream<StoredEvent> nodeEvents() {
    return nodes.values().stream().flatMap(each -> each.events(Optional.empty()).stream());
  }

  /**
   * Returns the events of partitions. The events of each partition are ordered from oldest to
   * newest.
   *
   * @param topicNames selects the topics
   * @param partition selects one partition of each topic; empty for all
   */
  public Stream<StoredEvent> partitionEvents(Predicate<String> topicNames, OptionalInt partition) {
    return topics.entrySet().stream()
        .filter(topic -> topicNames.test(topic.getValue().name()))
        .flatMap(topic -> events(topic.getKey(), topic.getValue(), partition));
  }

  private static Stream<StoredEvent> events(Uuid id, Topic topic, OptionalInt partition) {
    return IntStream.range(0, topic.partitions().size())
        .filter(number -> partition.orElse(number) == number)
        .boxed()
        .flatMap(number ->
            topic
                .partitions()
                .get(number)
                .events(Optional.of(new TopicIdPartition(id, number, topic.name())))
                .stream());
  }

  /**
   * Returns this history with the events of one metadata log entry added, and without the topics
   * that the entry deleted.
   *
   * @param image the image after that entry
   */
  public ClusterHistory plus(DecisionEvents decision, ClusterImage image) {
    if (Features.release(image) < ReleaseLevels.HISTORY) {
      return EMPTY;
    }
    Change change = new Change(image);
    decision.events().forEach(change::add);
    decision.deletedTopics().forEach(change::forget);
    return change.result(beganMs.orElse(decision.timeMs()));
  }

  private static int share(int budgetBytes, int timelines) {
    int bytes = Math.min(MAX_SHARE_BYTES, budgetBytes / Math.max(1, timelines));
    return bytes - bytes % SHARE_STEP_BYTES;
  }

  /**
   * A mutable builder that applies the events of one entry to this history to produce the next one.
   */
  private final class Change {
    private final ClusterImage image;
    private final Map<Uuid, Topic> changedTopics = new HashMap<>();
    private TreePMap<Integer, Timeline> newNodes = nodes;
    private TreePMap<Uuid, Topic> newTopics = topics;
    private int newPartitions = partitions;
    private long sequence = lastSequence;

    Change(ClusterImage image) {
      this.image = image;
    }

    void add(ClusterEvent event) {
      sequence++;
      switch (event) {
        case ClusterEvent.OfNode each -> add(each);
        case ClusterEvent.OfPartition each -> add(each);
      }
    }

    private void add(ClusterEvent.OfNode event) {
      int node = event.kind() == EventKind.CONTROLLER_CHANGED ? ACTIVE_CONTROLLER : event.node();
      Timeline before = newNodes.getOrDefault(node, Timeline.EMPTY);
      newNodes =
          newNodes.plus(node, before.plus(sequence, event, share(NODES_BYTES, nodes.size())));
    }

    private void add(ClusterEvent.OfPartition event) {
      TopicIdPartition id = event.partition();
      List<Timeline> timelines =
          changedTopics.computeIfAbsent(id.topicId(), _ -> copy(id)).partitions();
      while (timelines.size() <= id.partition()) {
        timelines.add(Timeline.EMPTY);
        newPartitions++;
      }
      Timeline before = timelines.get(id.partition());
      timelines.set(
          id.partition(), before.plus(sequence, event, share(PARTITIONS_BYTES, partitions)));
    }

    private Topic copy(TopicIdPartition id) {
      Topic known = topics.get(id.topicId());
      return new Topic(id.topic(), new ArrayList<>(known == null ? List.of() : known.partitions()));
    }

    void forget(Uuid topicId) {
      Topic changed = changedTopics.remove(topicId);
      Topic known = changed == null ? topics.get(topicId) : changed;
      newPartitions -= known == null ? 0 : known.partitions().size();
      newTopics = newTopics.minus(topicId);
    }

    ClusterHistory result(long firstMs) {
      newTopics = newTopics.plusAll(changedTopics);
      int partitionShare = share(PARTITIONS_BYTES, newPartitions);
      if (partitionShare < share(PARTITIONS_BYTES, partitions)) {
        newTopics.forEach(
            (id, each) -> newTopics = newTopics.plus(id, each.within(partitionShare)));
      }
      if (newNodes.size() > nodes.size()) {
        forgetFormerNodes();
        int nodeShare = share(NODES_BYTES, newNodes.size());
        newNodes.forEach((id, each) -> newNodes = newNodes.plus(id, each.trimmedTo(nodeShare)));
      }
      return new ClusterHistory(
          OptionalLong.of(firstMs), sequence, newNodes, newTopics, newPartitions);
    }

    private void forgetFormerNodes() {
      newNodes =
          newNodes.minusAll(
              newNodes.entrySet().stream()
                  .filter(each -> each.getKey() != ACTIVE_CONTROLLER)
                  .filter(each -> !image.brokers().containsKey(each.getKey()))
                  .sorted(Comparator.comparingLong(each -> -each.getValue().lastSequence()))
                  .skip(MAX_FORMER_NODES)
                  .map(Map.Entry::getKey)
                  .toList());
    }
  }

  /** Serializes the history. The same history always yields the same bytes. */
  void write(RecordOutput out) {
    out.bool(beganMs.isPresent());
    beganMs.ifPresent(out::int64);
    out.int64(lastSequence);
    out.list(
        List.copyOf(nodes.entrySet()),
        (each, node) -> {
          each.count(node.getKey() + 1);
          node.getValue().write(each);
        });
    out.list(
        List.copyOf(topics.entrySet()),
        (each, topic) -> {
          each.uuid(topic.getKey());
          each.string(topic.getValue().name());
          each.list(topic.getValue().partitions(), (inner, timeline) -> timeline.write(inner));
        });
  }

  static ClusterHistory read(RecordInput in) {
    OptionalLong beganMs = in.bool() ? OptionalLong.of(in.int64()) : OptionalLong.empty();
    long lastSequence = in.int64();
    TreePMap<Integer, Timeline> nodes = TreePMap.empty();
    for (int left = in.count(); left > 0; left--) {
      nodes = nodes.plus(in.count() - 1, Timeline.read(in));
    }
    TreePMap<Uuid, Topic> topics = TreePMap.empty();
    for (int left = in.count(); left > 0; left--) {
      topics = topics.plus(in.uuid(), new Topic(in.string(), in.list(Timeline::read)));
    }
    int partitions = topics.values().stream().mapToInt(each -> each.partitions().size()).sum();
    return new ClusterHistory(beganMs, lastSequence, nodes, topics, partitions);
  }
}
