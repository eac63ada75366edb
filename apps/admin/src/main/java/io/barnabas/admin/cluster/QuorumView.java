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
 * The state of the controllers, as one node reports it.
 *
 * @param sentence why there is no active controller, in the node's own words; may be empty
 * @param epoch -1 if there is none
 * @param intended the voters that the nodes' files ask for
 * @param upgrade the progress of an upgrade, if the node reports it
 * @param tasks those of the active controller, if one of them fails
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
  /** A voter counts as silent if the active controller has not heard from it for this long. */
  private static final long SILENT_MS = 10_000;

  private static final int FEWEST_SAFE_VOTERS = 3;

  public enum State {
    /** A controller is active. */
    LED,
    /** The node knows of no active controller. */
    LEADERLESS,
    /** The node is starting, and belongs to a cluster. */
    STARTING,
    /** The node is starting, and belongs to none yet. */
    NO_CLUSTER,
    /** The node does not respond in time. */
    UNKNOWN,
    /** The node's release does not support the request. */
    UNTOLD
  }

  /**
   * A controller, or another node that follows the controllers' decisions.
   *
   * @param address where controllers reach it, if the node reports that
   * @param end how many entries of the metadata it has, if that is known
   * @param isSilent whether the node that was asked cannot reach it
   */
  public record Controller(int id, Optional<String> address, OptionalLong end, boolean isSilent) {}

  /** A view without data, for the states UNKNOWN and UNTOLD. */
  static QuorumView without(State reason) {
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
   * Reads a response.
   *
   * @throws AdminException if the ACLs do not let this client ask
   */
  static QuorumView of(DescribeQuorumResponseData response) {
    if (response.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
      throw new AdminException(
          "The ACLs do not let this user describe the cluster. Authenticate as another user with"
              + " --client-config.",
          Errors.CLUSTER_AUTHORIZATION_FAILED.exception());
    }
    if (response.topics().isEmpty() || response.topics().getFirst().partitions().isEmpty()) {
      return without(State.UNKNOWN);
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
  List<Controller> silent() {
    return voters.stream().filter(Controller::isSilent).toList();
  }

  /** Whether enough controllers can be reached to agree on an active one. */
  boolean hasMajority() {
    return voters.size() - silent().size() > voters.size() / 2;
  }

  /** Whether this is a voter that the asked node cannot reach. */
  boolean isSilent(int id) {
    return silent().stream().anyMatch(voter -> voter.id() == id);
  }

  /** The nodes with the controller role that are neither voters nor spares. */
  List<Integer> withoutVote() {
    return intended.controllers().stream().filter(id -> !isVoter(id) && !isSpare(id)).toList();
  }

  /**
   * Whether a controller runs beside a quorum that one more voter would not make safer, and that
   * has as many as the file asks for. A spare's own file names one more: the spare.
   */
  private boolean isSpare(int id) {
    return voters.size() >= FEWEST_SAFE_VOTERS
        && voters.size() % 2 == 1
        && intended.count() <= voters.size() + 1
        && observers.stream().anyMatch(observer -> observer.id() == id && !observer.isSilent());
  }

  /** Whether the quorum is smaller than the active controller's file says, spares apart. */
  boolean lacksVoters() {
    return voters.size() < intended.count()
        && intended.controllers().stream().noneMatch(this::isSpare);
  }

  /**
   * Whether the quorum has the voters that the nodes' files list, reaches them all, and contradicts
   * no node.
   */
  boolean isComplete() {
    return withoutVote().isEmpty() && !lacksVoters() && silent().isEmpty() && conflicting.isEmpty();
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
