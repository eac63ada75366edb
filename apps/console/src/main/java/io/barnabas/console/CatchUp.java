package io.barnabas.console;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.server.NodeParts;
import io.barnabas.settings.NodeSettings;
import java.util.Optional;

/**
 * Says whether a node has caught up since it was last away, so that the next node may stop. Never
 * waits. Thread-safe.
 *
 * <p>A node that has caught up stays so until it is away again. A leader's trouble can take all its
 * followers out of the ISR, and a readiness probe must not turn that into an outage of them all.
 */
final class CatchUp {
  private final NodeSettings settings;
  private volatile boolean isDone;

  CatchUp(NodeSettings settings) {
    this.settings = settings;
  }

  /** The node does not serve clients, and falls behind. */
  void beginAgain() {
    isDone = false;
  }

  /** What a node that serves clients still waits for; empty if it has caught up. */
  Optional<String> obstacle(NodeParts parts) {
    if (isDone) {
      return Optional.empty();
    }
    int behind = replicasBehind(parts.controller().image(), settings.nodeId());
    if (behind > 0) {
      return Optional.of("Replicas of this node that are not in the ISR yet: " + behind + ".");
    }
    if (settings.cluster().isController()
        && awaitsVote(parts.controller().quorumStatus(), settings.nodeId())) {
      return Optional.of("This controller has a new data directory, and is not a voter again yet.");
    }
    isDone = true;
    return Optional.empty();
  }

  /**
   * Leaves out partitions without a leader, which wait for another node, and replicas that a
   * reassignment adds, which acks=all does not need yet.
   */
  static int replicasBehind(ClusterImage image, int nodeId) {
    int behind = 0;
    for (TopicImage topic : image.topics().values()) {
      for (PartitionImage partition : topic.partitions().values()) {
        if (partition.leader() != PartitionImage.NO_LEADER
            && partition.replicas().contains(nodeId)
            && !partition.addingReplicas().contains(nodeId)
            && !partition.isr().contains(nodeId)) {
          behind++;
        }
      }
    }
    return behind;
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
