package io.barnabas.admin.cluster;

import io.barnabas.admin.topics.PartitionOffsets;
import io.barnabas.admin.topics.TieringView;
import io.barnabas.admin.topics.TopicSummary;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;

/**
 * The state of a cluster, as one of its nodes reports it.
 *
 * @param reassigning how many partitions are being reassigned; empty if no active controller has
 *     responded
 * @param copying how many partitions have only new replicas outside their ISR
 * @param losses the record losses that no operator has accepted
 * @param unsupportedSchemaRecords how many records of {@code _schemas} are not served in full. They
 *     do not make the cluster unhealthy, because a mirror's copy cannot be changed
 * @param late the brokers that did not report all of their state in time
 * @param failedHandshakes by broker, why TLS or the authentication with it failed
 */
public record ClusterView(
    String clusterId,
    List<Topic> topics,
    OptionalInt reassigning,
    QuorumView quorum,
    OptionalInt activeController,
    List<Member> members,
    long copying,
    Optional<BalancerView> balancer,
    Optional<TieringView> tiering,
    ClusterTasks tasks,
    RecordLosses losses,
    long unsupportedSchemaRecords,
    List<Integer> late,
    Map<Integer, String> failedHandshakes) {
  public ClusterView {
    topics = List.copyOf(topics);
    members = List.copyOf(members);
    late = List.copyOf(late);
    failedHandshakes = Map.copyOf(failedHandshakes);
  }

  record Topic(String name, boolean isInternal, List<TopicPartitionInfo> partitions) {
    Topic {
      partitions = List.copyOf(partitions);
    }

    private TopicPartition id(TopicPartitionInfo partition) {
      return new TopicPartition(name, partition.partition());
    }

    /**
     * Returns a copy in which the given partitions have no leader. For clients, a leader that does
     * not serve its partition is the same as none.
     */
    private Topic withoutLeadersOf(Set<TopicPartition> unserved) {
      return new Topic(
          name,
          isInternal,
          partitions.stream()
              .map(it ->
                  unserved.contains(id(it))
                      ? new TopicPartitionInfo(it.partition(), null, it.replicas(), it.isr())
                      : it)
              .toList());
    }
  }

  /**
   * One broker or voter of the cluster.
   *
   * @param address where clients reach the node, as host:port; "-" if it is not a broker
   * @param disks empty if the node does not respond
   * @param lag how many entries of the metadata log the node lacks; empty if that is unknown
   */
  public record Member(
      int id,
      String address,
      Optional<String> rack,
      boolean isBroker,
      boolean isController,
      boolean isActiveController,
      State state,
      long leads,
      long replicas,
      Optional<BrokerDisks> disks,
      OptionalLong lag) {
    public List<String> roles() {
      List<String> roles = new ArrayList<>();
      if (isBroker) {
        roles.add("broker");
      }
      if (isController) {
        roles.add("controller");
      }
      return roles;
    }

    public enum State {
      /** The node responds and is not fenced. */
      OK,
      /** The controller has fenced the broker, because it is down or has not caught up yet. */
      FENCED,
      /**
       * The node does not respond. The cluster may not have noticed yet, or only this machine
       * cannot reach the node.
       */
      SILENT
    }
  }

  /** Reads the cluster's state through one node, which must have finished starting. */
  static ClusterView read(NodeProbe node, QuorumView quorum) {
    DescribeClusterResponseData cluster = node.cluster();
    MetadataResponse metadata = node.topics();
    Map<Integer, Node> brokers = new HashMap<>();
    cluster
        .brokers()
        .forEach(each ->
            brokers.put(
                each.brokerId(),
                new Node(each.brokerId(), each.host(), each.port(), each.rack(), each.isFenced())));
    List<Topic> topics = new ArrayList<>();
    for (TopicMetadata topic : metadata.topicMetadata()) {
      topics.add(
          new Topic(
              topic.topic(),
              topic.isInternal(),
              topic.partitionMetadata().stream().map(each -> partition(each, brokers)).toList()));
    }
    boolean isTold = quorum.state() != QuorumView.State.UNTOLD || cluster.controllerId() < 0;
    OptionalInt active = isTold ? quorum.leader() : OptionalInt.of(cluster.controllerId());
    Optional<Map<TopicPartition, List<Integer>>> adding =
        active.isPresent() ? node.addingReplicas() : Optional.empty();
    // This request comes late, because a silent broker uses up the time until the deadline.
    Map<Integer, BrokerDisks> disks = node.disks(brokersNotKnownDown(brokers.values(), quorum));
    List<Node> responding =
        brokers.values().stream().filter(it -> disks.containsKey(it.id())).toList();
    // A leader refuses to serve only while it waits for a replica outside the ISR, so the query is
    // otherwise skipped.
    if (TopicSummary.underReplicated(partitions(topics)) > 0) {
      Set<TopicPartition> unserved = node.unservedPartitions(responding);
      topics.replaceAll(topic -> topic.withoutLeadersOf(unserved));
    }
    return new ClusterView(
        cluster.clusterId(),
        topics,
        adding.stream().mapToInt(Map::size).findFirst(),
        quorum,
        active,
        members(brokers, quorum, active, topics, disks),
        copying(topics, adding.orElse(Map.of())),
        active.isPresent()
            ? node.balancer(responding).map(it -> it.withoutReplacementOf(quorum.conflicting()))
            : Optional.empty(),
        active.isPresent() ? node.tiering(responding) : Optional.empty(),
        node.tasks(responding, quorum),
        node.losses(responding),
        node.unsupportedSchemaRecords(responding),
        node.lateBrokers(brokers.values()),
        node.failedHandshakes(brokers.values()));
  }

  private static long copying(List<Topic> topics, Map<TopicPartition, List<Integer>> adding) {
    long copying = 0;
    for (Topic topic : adding.isEmpty() ? List.<Topic>of() : topics) {
      for (TopicPartitionInfo each : topic.partitions()) {
        List<Integer> outside =
            each.replicas().stream().filter(it -> !each.isr().contains(it)).map(Node::id).toList();
        TopicPartition id = new TopicPartition(topic.name(), each.partition());
        if (!outside.isEmpty() && adding.getOrDefault(id, List.of()).containsAll(outside)) {
          copying++;
        }
      }
    }
    return copying;
  }

  /**
   * The brokers that are not known to be down. Without an active controller no broker gets fenced,
   * so the voters that the asked node cannot reach count as down.
   */
  static List<Node> brokersNotKnownDown(Collection<Node> brokers, QuorumView quorum) {
    return brokers.stream()
        .filter(each -> !each.isFenced())
        .filter(each -> quorum.leader().isPresent() || !quorum.isSilent(each.id()))
        .toList();
  }

  private static TopicPartitionInfo partition(
      PartitionMetadata partition, Map<Integer, Node> brokers) {
    return new TopicPartitionInfo(
        partition.partition(),
        partition.leaderId.map(id -> node(id, brokers)).orElse(null),
        partition.replicaIds.stream().map(id -> node(id, brokers)).toList(),
        partition.inSyncReplicaIds.stream().map(id -> node(id, brokers)).toList());
  }

  private static Node node(int id, Map<Integer, Node> brokers) {
    Node broker = brokers.get(id);
    return broker == null ? new Node(id, "", -1) : broker;
  }

  private static List<Member> members(
      Map<Integer, Node> brokers,
      QuorumView quorum,
      OptionalInt active,
      List<Topic> topics,
      Map<Integer, BrokerDisks> disks) {
    Set<Integer> ids = new TreeSet<>(brokers.keySet());
    quorum.voters().forEach(voter -> ids.add(voter.id()));
    List<TopicPartitionInfo> partitions = partitions(topics);
    List<Member> members = new ArrayList<>();
    for (int id : ids) {
      Optional<Node> broker = Optional.ofNullable(brokers.get(id));
      boolean isActive = active.isPresent() && active.getAsInt() == id;
      members.add(
          new Member(
              id,
              broker.map(node -> node.host() + ":" + node.port()).orElse("-"),
              broker.map(Node::rack),
              broker.isPresent(),
              quorum.voters().isEmpty() ? isActive : quorum.isVoter(id),
              isActive,
              state(id, broker, quorum, disks),
              partitions.stream().filter(partition -> isLedBy(partition, id)).count(),
              partitions.stream().filter(partition -> hasReplicaOn(partition, id)).count(),
              Optional.ofNullable(disks.get(id)),
              quorum.lag(id)));
    }
    members.sort(Comparator.comparingInt(Member::id));
    return members;
  }

  private static Member.State state(
      int id, Optional<Node> broker, QuorumView quorum, Map<Integer, BrokerDisks> disks) {
    if (broker.isPresent() && broker.get().isFenced()) {
      return Member.State.FENCED;
    }
    boolean isSilent = broker.isPresent() ? !disks.containsKey(id) : quorum.isSilent(id);
    return isSilent ? Member.State.SILENT : Member.State.OK;
  }

  private static boolean isLedBy(TopicPartitionInfo partition, int id) {
    Node leader = partition.leader();
    return leader != null && leader.id() == id;
  }

  private static boolean hasReplicaOn(TopicPartitionInfo partition, int id) {
    return partition.replicas().stream().anyMatch(node -> node.id() == id);
  }

  private static List<TopicPartitionInfo> partitions(Collection<Topic> topics) {
    return topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
  }

  public List<TopicPartitionInfo> partitions() {
    return partitions(topics);
  }

  public long withoutLeader() {
    return TopicSummary.withoutLeader(partitions());
  }

  /**
   * Returns the partitions that have no leader but a replica on a running broker, sorted by name.
   * They are the candidates for an unclean election.
   */
  List<TopicPartition> uncleanElectionCandidates() {
    List<Integer> running =
        members(Member.State.OK).stream().filter(Member::isBroker).map(Member::id).toList();
    return topics.stream()
        .flatMap(topic ->
            topic.partitions().stream()
                .filter(it -> it.leader() == null)
                .filter(it -> it.replicas().stream().map(Node::id).anyMatch(running::contains))
                .map(topic::id))
        .sorted(PartitionOffsets.ORDER)
        .toList();
  }

  /**
   * Whether, for each replica of a broker, there may be a running broker that could take it. During
   * a reassignment that cannot be ruled out, because its targets are already listed as replicas.
   */
  public boolean hasSpareBrokersFor(int node) {
    if (reassigning.orElse(0) > 0) {
      return true;
    }
    List<Integer> running =
        members.stream()
            .filter(it -> it.isBroker() && it.state() != Member.State.FENCED)
            .map(Member::id)
            .toList();
    return partitions().stream()
        .filter(partition -> hasReplicaOn(partition, node))
        .allMatch(partition -> running.stream().anyMatch(id -> !hasReplicaOn(partition, id)));
  }

  /**
   * Returns the number of under-replicated partitions. As in Kafka, a new replica that a
   * reassignment is still copying does not count.
   */
  public long underReplicated() {
    return TopicSummary.underReplicated(partitions()) - copying;
  }

  /**
   * How many partitions are led by a node that does not respond, as far as the asked node knows.
   */
  public long partitionsLedBySilentNodes() {
    return members.stream()
        .filter(member -> member.state() == Member.State.SILENT)
        .mapToLong(Member::leads)
        .sum();
  }

  /**
   * Returns the IDs of the voters that the queried node or this client cannot reach. Both views are
   * needed, because a frozen voter still accepts the queried node's connections.
   */
  public List<Integer> silentVoters() {
    List<Integer> silentHere = members(Member.State.SILENT).stream().map(Member::id).toList();
    return quorum.voters().stream()
        .filter(voter -> voter.isSilent() || silentHere.contains(voter.id()))
        .map(QuorumView.Controller::id)
        .toList();
  }

  List<Member> members(Member.State state) {
    return members.stream().filter(member -> member.state() == state).toList();
  }

  /**
   * Returns whether no problem is visible and every broker has reported in time. Late brokers are
   * ignored if none can be reached at its advertised address: this machine is then behind a port
   * mapping or a tunnel, and the brokers' heartbeats still show that they run.
   */
  boolean isHealthy() {
    boolean reachesAny = members.stream().anyMatch(member -> member.disks().isPresent());
    return showsNoProblem() && (late.isEmpty() || !reachesAny);
  }

  /**
   * Whether a controller is active, no broker is fenced, and no voter, leader or replica is
   * missing. On the nodes that respond, the disks, tiered storage and the background tasks work, no
   * certificate has expired, no handshake fails, and no loss of records waits to be accepted.
   */
  public boolean showsNoProblem() {
    return withoutLeader() == 0
        && underReplicated() == 0
        && members(Member.State.FENCED).isEmpty()
        && members.stream()
            .flatMap(member -> member.disks().stream())
            .allMatch(BrokerDisks::areUsable)
        && activeController.isPresent()
        && tiering.flatMap(TieringView::failure).isEmpty()
        && tasks.failing().isEmpty()
        && !tasks.hasExpiredCertificate()
        && failedHandshakes.isEmpty()
        && losses.isEmpty()
        && quorum.isComplete();
  }
}
