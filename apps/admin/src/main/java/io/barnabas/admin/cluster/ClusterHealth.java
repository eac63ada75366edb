package io.barnabas.admin.cluster;

import io.barnabas.admin.topics.TieringView;
import io.barnabas.reports.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The result of {@code cluster status}: the health of a cluster and advice on it, as one node
 * reports it. A starting node reports only its quorum.
 *
 * @param view the details; empty if the node is starting
 * @param backupAgeMs the time since a running node last wrote a backup to the object store
 */
public record ClusterHealth(
    @Json.Ignore QuorumView quorumView,
    @Json.Ignore Optional<ClusterView> view,
    Optional<String> clusterId,
    boolean isHealthy,
    OptionalInt activeController,
    OptionalInt quorumEpoch,
    @Json.Inline Optional<UpgradeStatus> upgrade,
    Optional<Integer> topics,
    Optional<Integer> partitions,
    Optional<Long> withoutLeader,
    Optional<Long> underReplicated,
    OptionalInt reassigning,
    List<NodeHealth> nodes,
    String quorum,
    List<Voter> controllers,
    List<String> toDo,
    Optional<BalancerView> balancer,
    @Json.OmitEmpty Optional<TieringView> tiering,
    List<ClusterTasks.OnNode> failingTasks,
    List<RecordLosses.OnNode> unacceptedLosses,
    long unsupportedSchemaRecords,
    OptionalLong backupAgeMs,
    @Json.OmitEmpty Optional<List<Integer>> nodesWithKafkaFiles) {
  /** The state of one broker or voter, as it appears in the JSON of {@code cluster status}. */
  record NodeHealth(
      int node,
      String address,
      Optional<String> rack,
      List<String> roles,
      boolean isFenced,
      boolean answers,
      boolean isController,
      long leads,
      long replicas,
      Optional<Long> bytes,
      OptionalLong metadataLag) {
    private static NodeHealth of(ClusterView.Member it) {
      return new NodeHealth(
          it.id(),
          it.address(),
          it.rack(),
          it.roles(),
          it.state() == ClusterView.Member.State.FENCED,
          it.state() == ClusterView.Member.State.OK,
          it.isActiveController(),
          it.leads(),
          it.replicas(),
          it.disks().map(BrokerDisks::bytes),
          it.lag());
    }
  }

  record Voter(int node, Optional<String> address, boolean answers) {}

  public static ClusterHealth read(NodeProbe node) {
    QuorumView quorum = node.quorum();
    Optional<ClusterView> view =
        quorum.isStarting() ? Optional.empty() : Optional.of(ClusterView.read(node, quorum));
    ClusterTasks tasks = view.map(ClusterView::tasks).orElse(ClusterTasks.NONE);
    return new ClusterHealth(
        quorum,
        view,
        view.map(ClusterView::clusterId),
        view.filter(ClusterView::isHealthy).isPresent(),
        view.map(ClusterView::activeController).orElse(OptionalInt.empty()),
        view.isEmpty() || quorum.epoch() < 0 ? OptionalInt.empty() : OptionalInt.of(quorum.epoch()),
        view.map(_ -> UpgradeStatus.of(quorum.upgrade())),
        view.map(it -> it.topics().size()),
        view.map(it -> it.partitions().size()),
        view.map(ClusterView::withoutLeader),
        view.map(ClusterView::underReplicated),
        view.map(ClusterView::reassigning).orElse(OptionalInt.empty()),
        view.stream().flatMap(it -> it.members().stream()).map(NodeHealth::of).toList(),
        quorum.state().name().toLowerCase(Locale.ROOT).replace('_', ' '),
        quorum.voters().stream()
            .map(it -> new Voter(it.id(), it.address(), !it.isSilent()))
            .toList(),
        view.map(ClusterAdvice::of).orElseGet(() -> ClusterAdvice.of(quorum)),
        view.flatMap(ClusterView::balancer),
        view.flatMap(ClusterView::tiering),
        tasks.failing(),
        view.map(ClusterView::losses).orElse(RecordLosses.NONE).listed(),
        view.map(ClusterView::unsupportedSchemaRecords).orElse(0L),
        tasks.backupAgeMs(),
        Optional.of(tasks.withKafkaFiles()).filter(nodes -> !nodes.isEmpty()));
  }
}
