package io.barnabas.admin.cluster;

import io.barnabas.admin.AdminException;
import io.barnabas.metadata.cluster.IntendedVoters;
import io.barnabas.metadata.cluster.UpgradeProgress;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.node.TasksReport;
import io.barnabas.reports.tags.TaggedField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;

/**
 * The state of the controller quorum, as one node reports it.
 *
 * @param sentence the node's explanation of why there is no active controller; may be empty
 * @param epoch the quorum's leader epoch; -1 if there is none
 * @param intended the voters that the nodes' configuration files name
 * @param upgrade the progress of an upgrade, if the node reports it
 * @param tasks the active controller's background tasks, if one of them fails
 * @param conflicting the nodes that have committed metadata which the quorum lacks
 */
public record QuorumView(
    State state,
    String sentence,
    OptionalInt leader,
    int epoch,
    List<Controller> voters,
    List<Controller> observers,
    Optional<UpgradeProgress> upgrade,
    IntendedVoters intended,
    Optional<TasksReport> tasks,
    List<Integer> conflicting) {
  /**
   * A voter counts as silent if its last fetch is this much older than the newest fetch of any
   * voter.
   */
  private static final long SILENT_MS = 10_000;

  private static final int MIN_SAFE_VOTERS = 3;

  public enum State {
    /** A controller is active. */
    LED,
    /** The queried node has no active controller. */
    LEADERLESS,
    /** The node is starting, and belongs to a cluster. */
    STARTING,
    /** The node is starting, and has not joined any cluster yet. */
    NO_CLUSTER,
    /** The node does not respond in time. */
    UNKNOWN,
    /** The node's release does not support DescribeQuorum. */
    UNTOLD
  }

  /**
   * A voter or an observer of the quorum.
   *
   * @param address where controllers reach the node, if that is reported
   * @param end the end offset of the node's metadata log, if that is known
   * @param isSilent whether the queried node cannot reach it
   */
  public record Controller(int id, Optional<String> address, OptionalLong end, boolean isSilent) {}

  /** A view without data, for the states UNKNOWN and UNTOLD. */
  static QuorumView withoutData(State reason) {
    return new QuorumView(
        reason,
        "",
        OptionalInt.empty(),
        -1,
        List.of(),
        List.of(),
        Optional.empty(),
        IntendedVoters.UNKNOWN,
        Optional.empty(),
        List.of());
  }

  public QuorumView {
    voters = List.copyOf(voters);
    observers = List.copyOf(observers);
    conflicting = List.copyOf(conflicting);
  }

  static DescribeQuorumRequest.Builder request() {
    TopicPartition metadata = new TopicPartition(Topic.CLUSTER_METADATA_TOPIC_NAME, 0);
    return new DescribeQuorumRequest.Builder(DescribeQuorumRequest.singletonRequest(metadata));
  }

  /**
   * Converts a DescribeQuorum response.
   *
   * @throws AdminException if the ACLs do not let this client describe the cluster
   */
  static QuorumView of(DescribeQuorumResponseData response) {
    if (response.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
      throw new AdminException(
          "The ACLs do not let this user describe the cluster. Authenticate as another user with"
              + " --client-config.",
          Errors.CLUSTER_AUTHORIZATION_FAILED.exception());
    }
    if (response.topics().isEmpty() || response.topics().getFirst().partitions().isEmpty()) {
      return withoutData(State.UNKNOWN);
    }
    PartitionData partition = response.topics().getFirst().partitions().getFirst();
    State state = state(Errors.forCode(response.errorCode()), partition);
    Map<Integer, String> addresses = new HashMap<>();
    for (DescribeQuorumResponseData.Node node : response.nodes()) {
      for (Listener listener : node.listeners()) {
        addresses.putIfAbsent(node.nodeId(), listener.host() + ":" + listener.port());
      }
    }
    boolean isLed = state == State.LED;
    String message = response.errorMessage();
    return new QuorumView(
        state,
        message == null ? "" : message,
        isLed ? OptionalInt.of(partition.leaderId()) : OptionalInt.empty(),
        partition.leaderEpoch(),
        controllers(partition.currentVoters(), addresses, isLed),
        controllers(partition.observers(), addresses, isLed),
        UpgradeProgress.readFrom(response),
        IntendedVoters.readFrom(response),
        TaggedField.CONTROLLER_TASKS.find(response).map(json -> Json.read(json, TasksReport.class)),
        TaggedField.CONFLICTING_NODES.findInts(response));
  }

  private static State state(Errors error, PartitionData partition) {
    return switch (error) {
      case NONE ->
          partition.errorCode() == Errors.NONE.code() && partition.leaderId() >= 0
              ? State.LED
              : State.UNKNOWN;
      case NOT_CONTROLLER -> State.LEADERLESS;
      case BROKER_NOT_AVAILABLE -> partition.leaderEpoch() < 0 ? State.NO_CLUSTER : State.STARTING;
      default -> State.UNKNOWN;
    };
  }

  private static List<Controller> controllers(
      List<ReplicaState> replicas, Map<Integer, String> addresses, boolean isLed) {
    long newestMs = replicas.stream().mapToLong(ReplicaState::lastFetchTimestamp).max().orElse(-1);
    List<Controller> controllers = new ArrayList<>();
    for (ReplicaState replica : replicas) {
      controllers.add(
          new Controller(
              replica.replicaId(),
              Optional.ofNullable(addresses.get(replica.replicaId())),
              replica.logEndOffset() < 0
                  ? OptionalLong.empty()
                  : OptionalLong.of(replica.logEndOffset()),
              replica.lastFetchTimestamp() < 0
                  || (isLed && newestMs - replica.lastFetchTimestamp() > SILENT_MS)));
    }
    return controllers;
  }

  /** Whether the node is starting, and so knows no brokers and topics yet. */
  boolean isStarting() {
    return state == State.STARTING || state == State.NO_CLUSTER;
  }

  /** The voters that the node cannot reach. */
  List<Controller> silentVoters() {
    return voters.stream().filter(Controller::isSilent).toList();
  }

  /** Whether enough controllers can be reached to agree on an active one. */
  boolean hasMajority() {
    return voters.size() - silentVoters().size() > voters.size() / 2;
  }

  /** Whether this is a voter that the asked node cannot reach. */
  boolean isSilent(int id) {
    return silentVoters().stream().anyMatch(voter -> voter.id() == id);
  }

  /**
   * Returns the nodes that have the controller role but are not voters. Spare controllers, which an
   * odd-sized quorum does not need, are left out.
   */
  List<Integer> nonVotingControllers() {
    return intended.controllers().stream().filter(id -> !isVoter(id) && !isSpare(id)).toList();
  }

  /**
   * Returns whether a node is a spare controller: a running observer beside an odd number of at
   * least three voters, which one more voter would not make safer. The configuration may name one
   * more voter than there are, because a spare's own file lists the spare.
   */
  private boolean isSpare(int id) {
    return voters.size() >= MIN_SAFE_VOTERS
        && voters.size() % 2 == 1
        && intended.count() <= voters.size() + 1
        && observers.stream().anyMatch(observer -> observer.id() == id && !observer.isSilent());
  }

  /**
   * Returns whether the quorum has fewer voters than the active controller's configuration names,
   * unless a spare controller explains the difference.
   */
  boolean lacksVoters() {
    return voters.size() < intended.count()
        && intended.controllers().stream().noneMatch(this::isSpare);
  }

  /**
   * Returns whether the quorum has all configured voters, all of them respond, and no node has
   * metadata that conflicts with the quorum's.
   */
  boolean isComplete() {
    return nonVotingControllers().isEmpty()
        && !lacksVoters()
        && silentVoters().isEmpty()
        && conflicting.isEmpty();
  }

  boolean isVoter(int id) {
    return voters.stream().anyMatch(voter -> voter.id() == id);
  }

  /** How many entries of the cluster's metadata a node has not got yet, if that is known. */
  OptionalLong lag(int id) {
    OptionalLong newest = end(leader.orElse(-1));
    OptionalLong own = end(id);
    return newest.isPresent() && own.isPresent()
        ? OptionalLong.of(Math.max(0, newest.getAsLong() - own.getAsLong()))
        : OptionalLong.empty();
  }

  private OptionalLong end(int id) {
    return Stream.concat(voters.stream(), observers.stream())
        .filter(each -> each.id() == id)
        .map(Controller::end)
        .findFirst()
        .orElse(OptionalLong.empty());
  }
}
