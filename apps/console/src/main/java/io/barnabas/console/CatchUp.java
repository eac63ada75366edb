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
 * Decides for the {@code /in-sync} probe whether a node has caught up since it last stopped
 * serving, so that a rolling restart may continue. Never blocks. Thread-safe.
 *
 * <p>A replica that was seen in the ISR counts as caught up until the node stops serving again. A
 * failing leader can drop all its followers from the ISR, and a readiness probe must not turn that
 * into an outage of all those nodes.
 */
final class CatchUp {
  private final NodeSettings settings;

  /**
   * This node's replicas that have not been seen in the ISR yet. The optional is empty before the
   * first check after a reset.
   */
  private final AtomicReference<Optional<List<TopicIdPartition>>> pending =
      new AtomicReference<>(Optional.empty());

  CatchUp(NodeSettings settings) {
    this.settings = settings;
  }

  /**
   * Forgets which replicas have caught up. It is called while the node does not serve clients,
   * because its replicas then fall behind.
   */
  void resetProgress() {
    pending.set(Optional.empty());
  }

  /** Returns a sentence that says why the node has not caught up yet, or empty if it has. */
  Optional<String> reasonNotCaughtUp(NodeParts parts) {
    List<TopicIdPartition> behind = replicasNotYetInIsr(parts.controller().image());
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

  /**
   * Returns this node's replicas that have not rejoined the ISR yet. Partitions without a leader
   * are left out until they have one, because they wait for another node.
   */
  List<TopicIdPartition> replicasNotYetInIsr(ClusterImage image) {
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

  /**
   * Returns whether this node has a replica of the partition that is not in the ISR. A replica that
   * a reassignment is adding does not count, because acks=all does not need it yet.
   */
  private boolean isOutOfSync(PartitionImage partition) {
    int self = settings.nodeId();
    return partition.replicas().contains(self)
        && !partition.addingReplicas().contains(self)
        && !partition.isr().contains(self);
  }

  /**
   * Returns whether this controller has a new data directory and is not a voter again yet. A node
   * always knows its own progress, so a voter with its ID and no known progress is its former
   * directory. A spare controller is not among the voters at all.
   */
  static boolean awaitsVote(QuorumStatus quorum, int nodeId) {
    return quorum.voters().stream()
        .anyMatch(voter -> voter.member().nodeId() == nodeId && voter.lastContactMs() < 0);
  }
}
