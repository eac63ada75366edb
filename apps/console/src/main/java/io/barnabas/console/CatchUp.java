package io.barnabas.console;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.server.NodeParts;
import io.barnabas.settings.NodeSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Says whether a node has caught up since it was last away, so that the next node may stop. Never
 * waits. Thread-safe.
 *
 * <p>A replica that was seen in the ISR counts as caught up until the node is away again. A
 * leader's trouble can take all its followers out of the ISR, and a readiness probe must not turn
 * that into an outage of them all.
 */
final class CatchUp {
  private final NodeSettings settings;

  /** The replicas that were not seen in the ISR yet; empty before the first look. */
  private final AtomicReference<Optional<List<TopicIdPartition>>> pending =
      new AtomicReference<>(Optional.empty());

  CatchUp(NodeSettings settings) {
    this.settings = settings;
  }

  /** The node does not serve clients, and falls behind. */
  void beginAgain() {
    pending.set(Optional.empty());
  }

  /** What a node that serves clients still waits for; empty if it has caught up. */
  Optional<String> obstacle(NodeParts parts) {
    List<TopicIdPartition> behind = behind(parts.controller().image());
    if (!behind.isEmpty()) {
      return Optional.of(
          "Replicas of this node that are not in the ISR yet: %s, such as %s."
              .formatted(behind.size(), behind.getFirst().topicPartition()));
    }
    return settings.cluster().isController()
            && awaitsVote(parts.controller().quorumStatus(), settings.nodeId())
        ? Optional.of("This controller has a new data directory, and is not a voter again yet.")
        : Optional.empty();
  }

  /** A partition without a leader waits for another node, so it counts only once it has one. */
  List<TopicIdPartition> behind(ClusterImage image) {
    return pending
        .updateAndGet(known ->
            Optional.of(
                known
                    .map(List::stream)
                    .orElseGet(() -> partitions(image))
                    .filter(id -> find(image, id).filter(this::isOutOfSync).isPresent())
                    .toList()))
        .orElseThrow()
        .stream()
        .filter(id -> find(image, id).orElseThrow().leader() != PartitionImage.NO_LEADER)
        .toList();
  }

  private static Stream<TopicIdPartition> partitions(ClusterImage image) {
    return image.topics().values().stream()
        .flatMap(topic ->
            topic.partitions().keySet().stream()
                .map(number -> new TopicIdPartition(topic.id(), number, topic.name())));
  }

  private static Optional<PartitionImage> find(ClusterImage image, TopicIdPartition id) {
    return image.partition(id.topicId(), id.partition());
  }

  /** acks=all does not need a replica yet that a reassignment adds. */
  private boolean isOutOfSync(PartitionImage partition) {
    int self = settings.nodeId();
    return partition.replicas().contains(self)
        && !partition.addingReplicas().contains(self)
        && !partition.isr().contains(self);
  }

  /**
   * A node always knows its own progress. So a voter with its ID and no known progress is its
   * former data directory. A spare is no voter at all, and waits for nothing.
   */
  static boolean awaitsVote(QuorumStatus quorum, int nodeId) {
    return quorum.voters().stream()
        .anyMatch(voter -> voter.member().nodeId() == nodeId && voter.lastContactMs() < 0);
  }
}
