package io.barnabas.admin.cluster;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.cluster.ClusterView.Member;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/** Finds the reasons not to stop a node now. */
public final class StopCheck {
  private final ClusterView view;
  private final int node;
  private final Map<String, Integer> minInsyncReplicas;
  private final Harm harm;
  private final List<String> obstacles = new ArrayList<>();

  /** Whether a node may be stopped now, with a sentence for each reason why not. */
  public record Readiness(int node, boolean isReady, List<String> reasons) {}

  /** Which effects of a stop count as reasons against it. */
  public enum Harm {
    ANY,
    /**
     * Only harm that waiting would avoid counts: effects that the stop would not have once the
     * other nodes run and are in sync.
     */
    AVOIDABLE
  }

  private StopCheck(ClusterView view, int node, Map<String, Integer> minInsyncReplicas, Harm harm) {
    this.harm = harm;
    this.view = view;
    this.node = node;
    this.minInsyncReplicas = Map.copyOf(minInsyncReplicas);
  }

  /**
   * Checks whether a node can be stopped safely now, from the view of the probed node. It gives a
   * result even if other nodes are down.
   */
  public static Readiness read(NodeProbe asked, int node, Harm harm) {
    QuorumView quorum = asked.quorum();
    if (quorum.isStarting()) {
      return new Readiness(node, false, List.of(quorum.sentence()));
    }
    ClusterView view = ClusterView.read(asked, quorum);
    if (view.members().stream().noneMatch(each -> each.id() == node)) {
      throw new AdminException("The cluster has no node %s.".formatted(node));
    }
    List<String> topics = view.topics().stream().map(ClusterView.Topic::name).toList();
    List<String> reasons = obstacles(view, node, asked.minInsyncReplicas(topics), harm);
    return new Readiness(node, reasons.isEmpty(), reasons);
  }

  /**
   * One sentence for each reason not to stop a node now; none if it may be stopped.
   *
   * @param minInsyncReplicas the setting of each topic
   */
  static List<String> obstacles(
      ClusterView view, int node, Map<String, Integer> minInsyncReplicas, Harm harm) {
    StopCheck check = new StopCheck(view, node, minInsyncReplicas, harm);
    check.checkOtherNodes();
    check.checkPartitions();
    return List.copyOf(check.obstacles);
  }

  private void checkOtherNodes() {
    if (view.activeController().isEmpty()) {
      obstacles.add("No controller is active.");
    }
    List<Member> away =
        view.members().stream()
            .filter(each -> each.id() != node && each.state() != Member.State.OK)
            .toList();
    if (!away.isEmpty() && harm == Harm.ANY) {
      obstacles.add("The cluster is already missing %s.".formatted(ClusterAdvice.nodes(away)));
    }
    checkControllerMajority();
  }

  private void checkControllerMajority() {
    List<Member> all = view.members().stream().filter(Member::isController).toList();
    long left = all.stream().filter(each -> each.id() != node && isRunning(each)).count();
    int needed = all.size() / 2 + 1;
    if (all.stream().noneMatch(each -> each.id() == node)
        || left >= needed
        || (harm == Harm.AVOIDABLE && all.size() == needed && view.quorum().isComplete())) {
      return;
    }
    obstacles.add(
        all.size() == 1
            ? "It is the only controller."
            : "%s of the %s controllers must run, and only %s would."
                .formatted(needed, all.size(), left));
  }

  /**
   * Returns whether a controller is running. If there is an active controller, it must also report
   * that controller's metadata lag.
   */
  private boolean isRunning(Member controller) {
    return controller.state() == Member.State.OK
        && (view.quorum().state() != QuorumView.State.LED || controller.lag().isPresent());
  }

  private void checkPartitions() {
    List<String> unavailable = new ArrayList<>();
    List<String> refusing = new ArrayList<>();
    Set<Integer> notCounted = new HashSet<>(Set.of(node));
    if (harm == Harm.AVOIDABLE) {
      // A node that has just failed is still in the ISR.
      view.members(Member.State.SILENT).forEach(each -> notCounted.add(each.id()));
    }
    for (ClusterView.Topic topic : view.topics()) {
      int wanted = minInsyncReplicas.getOrDefault(topic.name(), 1);
      for (TopicPartitionInfo partition : topic.partitions()) {
        long left =
            partition.isr().stream().filter(each -> !notCounted.contains(each.id())).count();
        if (left < requiredOtherInSyncReplicas(partition, wanted)) {
          (left == 0 ? unavailable : refusing).add(topic.name() + "-" + partition.partition());
        }
      }
    }
    add(unavailable, "would have no leader, because no other replica is in the ISR");
    add(
        refusing,
        "would refuse producers with acks=all, because the ISR would be below min.insync.replicas");
  }

  /**
   * Returns how many in-sync replicas a partition must have on other nodes for the node to be
   * stopped; 0 if the stop does not affect the partition.
   */
  private int requiredOtherInSyncReplicas(TopicPartitionInfo partition, int wanted) {
    int replicas = partition.replicas().size();
    return switch (harm) {
      case ANY -> hasNode(partition.replicas()) ? Math.min(wanted, replicas) : 0;
      case AVOIDABLE -> hasNode(partition.isr()) ? Math.min(wanted, replicas - 1) : 0;
    };
  }

  private boolean hasNode(List<Node> brokers) {
    return brokers.stream().anyMatch(each -> each.id() == node);
  }

  private void add(List<String> partitions, String reason) {
    if (!partitions.isEmpty()) {
      obstacles.add(
          "%s (%s%s) %s."
              .formatted(
                  Amounts.count(partitions.size(), "partition"),
                  partitions.getFirst(),
                  partitions.size() > 1 ? " and others" : "",
                  reason));
    }
  }
}
