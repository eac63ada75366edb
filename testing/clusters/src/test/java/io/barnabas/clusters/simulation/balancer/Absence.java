package io.barnabas.clusters.simulation.balancer;

import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.BalancerImage.Mark;
import io.barnabas.metadata.BalancerImage.PartitionId;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.metadata.TopicImage;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** One node at a time stays away for so long that the balancer replaces it. */
final class Absence {
  /** An obstacle that lasts so long after the faults is not of their making. */
  private static final int LASTING_MS = 2_500;

  private final Simulation simulation;
  private final Nodes nodes;
  private int node = -1;
  private boolean isForGood;

  Absence(Simulation simulation) {
    this.simulation = simulation;
    nodes = simulation.nodes();
  }

  /** Returns false if a node is or was away already. */
  boolean begin(int id, boolean forGood) {
    if (node >= 0 || nodes.newest().broker(id).isEmpty()) {
      return false;
    }
    node = id;
    isForGood = forGood;
    nodes.retire(id);
    return true;
  }

  /** The node that is away, if any. */
  OptionalInt node() {
    return node < 0 || nodes.ids().contains(node) ? OptionalInt.empty() : OptionalInt.of(node);
  }

  /**
   * Waits until the node's replicas are replaced. Then the operator unregisters it, or it returns.
   * It also returns if the manual names an obstacle for each replica that is left.
   */
  void end(BooleanSupplier isVoteReplaced) {
    if (node().isEmpty()) {
      return;
    }
    long[] unhinderedNanos = {simulation.now()};
    simulation.await(
        "the balancer replaces a lost node",
        () -> {
          if (!isHindered(nodes.newest(), isVoteReplaced.getAsBoolean())) {
            unhinderedNanos[0] = simulation.now();
          }
          return (isReplaced() && isVoteReplaced.getAsBoolean())
              || simulation.now() - unhinderedNanos[0] > LASTING_MS * ClusterRun.MILLISECOND_NANOS;
        },
        () ->
            "%s: %s %s"
                .formatted(
                    node, nodes.newest().balancer(), partitionsOn(nodes.newest(), node).toList()));
    simulation.count(isReplaced() ? "nodes replaced" : "nodes awaited", 1);
    if (isForGood && isReplaced()) {
      nodes.injected(Fault.REMOVAL, node);
      var request = new UnregisterBrokerRequestData().setBrokerId(node);
      simulation.await(
          "the lost node is unregistered",
          () ->
              simulation.operator().ask(request, ApiMessage.class).isPresent()
                  && nodes.newest().broker(node).isEmpty());
    } else {
      nodes.readmit(node);
    }
  }

  private boolean isReplaced() {
    return !nodes.running().isEmpty() && partitionsOn(nodes.newest(), node).findAny().isEmpty();
  }

  static Stream<PartitionImage> partitionsOn(ClusterImage image, int node) {
    return image.topics().values().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .filter(partition -> partition.replicas().contains(node));
  }

  private boolean isHindered(ClusterImage image, boolean isVoteReplaced) {
    return image.balancer().has(Mark.Kind.MAINTENANCE, node)
        || nodes.quorum().leader().isEmpty()
        || (isVoteReplaced
            && image.topics().values().stream().allMatch(it -> staysRightly(image, it)));
  }

  /**
   * Whether each replica on the node lacks a leader or a target, or is reassigned by hand. The
   * leader of a tiered partition does not serve while its list of remote segments is offline.
   */
  private boolean staysRightly(ClusterImage image, TopicImage topic) {
    if (RemoteSegmentsTopic.generation(image, topic.id()).isPresent()
        && image.topicByName(RemoteSegmentsTopic.NAME).stream()
            .flatMap(lists -> lists.partitions().values().stream())
            .anyMatch(list -> list.leader() == PartitionImage.NO_LEADER)) {
      return true;
    }
    return topic.partitions().entrySet().stream()
        .filter(it -> it.getValue().replicas().contains(node))
        .allMatch(it ->
            it.getValue().leader() == PartitionImage.NO_LEADER
                || it.getValue().replicas().containsAll(nodes.ids())
                || (it.getValue().isReassigning()
                    && nodes.hasInjected(Fault.REASSIGNMENT)
                    && !image
                        .balancer()
                        .running()
                        .containsKey(new PartitionId(topic.id(), it.getKey()))));
  }
}
