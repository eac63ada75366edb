package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.group.PeerAddresses;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Claim;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.Generation;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Sends the supervisor's asynchronous requests to other nodes: whether they belong to the same
 * cluster, and whether they accept this node as a member. Only the supervisor's thread may use it,
 * and it collects the responses by calling again in later rounds.
 */
final class MembershipTasks {
  private static final long ASK_TIMEOUT_MS = 8_000;

  /**
   * How long a voter must fail to respond at its known address before its new address is accepted.
   */
  private static final long MOVE_TIMEOUT_MS = 3_000;

  private static final long AGAIN_NANOS = 1_000_000_000L;
  private static final long JOIN_AGAIN_NANOS = 100_000_000L;

  private final World world;
  private final RatisOptions options;
  private final QuorumMember self;
  private final MembershipRpc rpc;
  private final Bootstrap bootstrap;

  private @Nullable CompletableFuture<Map<RatisOptions.Voter, Response>> greetings;
  private long greetedNanos;
  private long remindedNanos;
  private @Nullable CompletableFuture<String> joining;
  private long askedToJoinNanos;

  /** Whether the leader accepted this node's last request for the vote to which it was invited. */
  private boolean granted;

  MembershipTasks(
      World world, RatisOptions options, QuorumMember self, MembershipRpc rpc, Bootstrap boot) {
    this.world = world;
    this.options = options;
    this.self = self;
    this.rpc = rpc;
    this.bootstrap = boot;
    long nowNanos = world.clock().nanoTime();
    greetedNanos = nowNanos;
    remindedNanos = nowNanos;
    askedToJoinNanos = nowNanos - JOIN_AGAIN_NANOS;
  }

  /**
   * Polls the voters to check whether they belong to another cluster, or to another generation of
   * this one. Call it while no leader is known, and always after a re-bootstrap, because the
   * earlier generation may still be running.
   *
   * @param led whether a leader is known
   * @param abandoned whether there has been no leader for longer than a controller's restart takes
   * @return a possible reason why there is no leader, or empty if the responses show none or are
   *     outstanding
   * @throws IOException if this node must stop, because most voters belong to another cluster or
   *     another generation has replaced its own
   */
  Optional<String> checkAgreement(ClusterFile cluster, boolean led, boolean abandoned)
      throws IOException {
    CompletableFuture<Map<RatisOptions.Voter, Response>> asked = greetings;
    long nowNanos = world.clock().nanoTime();
    if (asked == null) {
      if (nowNanos - greetedNanos >= AGAIN_NANOS) {
        greetedNanos = nowNanos;
        greetings =
            bootstrap
                .discovery()
                .queryControllers(
                    MembershipQuery.of(Kind.GREET, cluster, self),
                    bootstrap.discovery().configuredControllers());
      }
      return Optional.empty();
    }
    if (!asked.isDone()) {
      return Optional.empty();
    }
    greetings = null;
    Map<RatisOptions.Voter, Response> responses = asked.join();
    refuseIfOverruled(cluster, responses);
    if (abandoned) {
      refuseIfRebootstrapped(cluster, responses);
    }
    return led ? Optional.empty() : bootstrap.checkForOtherClusters(cluster, responses);
  }

  /**
   * Throws if an earlier generation of the cluster still runs with a majority, which overrules this
   * node's re-bootstrap. First marks the directory as an outdated copy, so that it stays overruled
   * while the other nodes are down.
   */
  private void refuseIfOverruled(ClusterFile cluster, Map<RatisOptions.Voter, Response> responses)
      throws IOException {
    Optional<Response> earlier = Bootstrap.findOverrulingController(cluster, responses.values());
    if (earlier.isPresent()) {
      ClusterFile.declareRestored(options.directory());
      throw new IOException(Rejoin.overruledBootstrapMessage(earlier.get().self().nodeId()));
    }
  }

  /**
   * Throws if a voter runs a later generation of this cluster. This node must then restart, because
   * entries that it has already applied may be missing from the new generation's state.
   */
  private static void refuseIfRebootstrapped(
      ClusterFile cluster, Map<RatisOptions.Voter, Response> responses) throws IOException {
    for (Response response : responses.values()) {
      if (response.clusterId().equals(Optional.of(cluster.clusterId()))
          && response.isSettled()
          && response.standing().orElseThrow().generation().isLaterThan(cluster.generation())) {
        throw new IOException(
            "The cluster was re-bootstrapped on node "
                + response.self().nodeId()
                + " while this node ran; start this one again, so that it joins");
      }
    }
  }

  /**
   * Announces to all other members that this voter has started, so that they reconnect without
   * waiting for their backoff. A member that is down finds this node when it starts. Observers
   * announce nothing, because only the leader calls them, and it has no backoff.
   */
  void announceStartToMembers(ClusterFile cluster, RaftConfiguration members) {
    if (members.getPeer(PeerNames.peerId(self), RaftPeerRole.FOLLOWER) == null) {
      return;
    }
    MembershipQuery here = MembershipQuery.of(Kind.HERE, cluster, self);
    for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
      for (QuorumMember member :
          rpc.addresses().withCurrentAddress(PeerNames.members(members.getCurrentPeers(role)))) {
        if (member.nodeId() != self.nodeId()) {
          var _ = rpc.sendRequest(member.host(), member.port(), here, ASK_TIMEOUT_MS);
        }
      }
    }
  }

  /**
   * Sends a request to join the quorum to every possible leader, or collects the result of the
   * previous request. Never blocks.
   *
   * @param invited whether this node is entitled to a vote
   * @return the reason if the request was refused, and otherwise empty
   */
  Optional<String> pollJoinRequest(
      ClusterFile cluster, @Nullable RaftConfiguration members, boolean vote, boolean invited) {
    CompletableFuture<String> asked = joining;
    long nowNanos = world.clock().nanoTime();
    if (asked == null) {
      if (nowNanos - askedToJoinNanos >= (granted ? AGAIN_NANOS : JOIN_AGAIN_NANOS)) {
        askedToJoinNanos = nowNanos;
        MembershipQuery follow = MembershipQuery.of(Kind.JOIN, cluster, self);
        joining = sendToPossibleLeaders(members, vote ? follow.withVote(invited) : follow);
      }
      return Optional.empty();
    }
    if (!asked.isDone()) {
      return Optional.empty();
    }
    joining = null;
    askedToJoinNanos = nowNanos;
    String refusal = asked.join();
    boolean grantedBefore = granted;
    granted = vote && invited && refusal.isEmpty();
    return granted && grantedBefore
        ? Optional.of(
            "the active controller runs an older release, which does not make this node"
                + " a voter; upgrade"
                + " all controllers")
        : Optional.of(refusal).filter(text -> !text.isEmpty());
  }

  /**
   * Checks whether voters have moved to new addresses, and makes Ratis send to the members' current
   * addresses.
   */
  void refreshMemberAddresses(RatisGroup group) {
    RaftConfiguration members = Objects.requireNonNull(group.node().configuration());
    MembershipQuery greeting = MembershipQuery.of(Kind.GREET, group.cluster(), self);
    List<QuorumMember> voters = PeerNames.members(members.getCurrentPeers());
    rpc.addresses()
        .confirmMovedVoters(
            voters,
            voter -> rpc.sendRequest(voter.host(), voter.port(), greeting, MOVE_TIMEOUT_MS));
    PeerAddresses.updateMemberAddresses(
        world, group.node(), members, rpc.addresses().withCurrentAddress(voters));
  }

  /**
   * Sends a greeting to the bootstrap servers once a second if the quorum has more voters than
   * there are bootstrap servers. Otherwise, with empty directories, they would not learn of this
   * cluster and would bootstrap a second one. Only the leader calls this.
   */
  void greetBootstrapServersIfDue(ClusterFile cluster, RaftConfiguration members) {
    long nowNanos = world.clock().nanoTime();
    if (options.hasBootstrapServers()
        && options.voters().size() < members.getCurrentPeers().size()
        && nowNanos - remindedNanos >= AGAIN_NANOS) {
      remindedNanos = nowNanos;
      var _ =
          bootstrap
              .discovery()
              .queryControllers(MembershipQuery.of(Kind.GREET, cluster, self), List.of());
    }
  }

  /**
   * Returns the start of the log line for a node that is requesting to join. The node may already
   * be an observer, which repeats the request when it has lost contact with the leader.
   */
  String joinWaitMessage(RaftConfiguration members) {
    return PeerNames.contains(members.getCurrentPeers(RaftPeerRole.LISTENER), self)
        ? "Waiting for the active controller"
        : "Not a member of the quorum yet";
  }

  /**
   * Queries the other voters to find out why this voter has no contact with a leader.
   *
   * @return a description of the fault; empty if too few voters run, or if this node is no longer a
   *     voter
   */
  CompletableFuture<Optional<String>> diagnoseMissingLeader(
      ClusterFile cluster, RaftConfiguration members) {
    return greetVoters(MembershipQuery.of(Kind.GREET, cluster, self), members)
        .thenApply(responses -> explainMissingLeader(cluster.generation(), responses));
  }

  /**
   * Sends this node's last committed entry to all voters, so that the leader among them compares it
   * with its log. Returns their responses.
   */
  CompletableFuture<Collection<Response>> requestLogComparison(RatisGroup group, Claim claim) {
    return greetVoters(
        MembershipQuery.of(Kind.GREET, group.cluster(), self).withClaim(claim),
        group.node().configuration());
  }

  private CompletableFuture<Collection<Response>> greetVoters(
      MembershipQuery query, @Nullable RaftConfiguration members) {
    return bootstrap
        .discovery()
        .queryControllers(
            query, possibleVoters(members).stream().map(RatisOptions.Voter::of).distinct().toList())
        .thenApply(Map::values);
  }

  private Optional<String> explainMissingLeader(
      Generation generation, Collection<Response> responses) {
    Optional<Response> leader =
        responses.stream()
            .filter(response -> response.leads() && response.belongsToGeneration(generation))
            .findFirst();
    if (leader.isPresent()) {
      return leader
          .filter(response -> PeerNames.isIn(response.voters(), self))
          .map(response ->
              "Node %s leads the controllers, but does not reach this node at %s:%s"
                  .formatted(response.self().nodeId(), self.host(), self.port()));
    }
    return Bootstrap.hasRunningMajority(generation, responses, Optional.of(self))
        ? Optional.of("Most controllers run, but elect no leader")
        : Optional.empty();
  }

  /**
   * Sends a request to every node that may be the leader. The future completes with an empty string
   * as soon as one node has executed it, and otherwise with the reason why none did.
   */
  CompletableFuture<String> sendToPossibleLeaders(
      @Nullable RaftConfiguration members, MembershipQuery query) {
    CompletableFuture<String> outcome = new CompletableFuture<>();
    Map<Integer, CompletableFuture<Optional<Response>>> asked = new LinkedHashMap<>();
    List<QuorumMember> voters = possibleVoters(members);
    for (QuorumMember voter : voters) {
      asked.computeIfAbsent(
          voter.nodeId(),
          id ->
              rpc.sendRequest(voter.host(), voter.port(), query, ASK_TIMEOUT_MS)
                  .handle((response, failure) -> Optional.ofNullable(response)));
    }
    for (CompletableFuture<Optional<Response>> pending : asked.values()) {
      var _ =
          pending.thenAccept(response -> {
            if (response.isPresent() && response.get().refusal().isEmpty()) {
              outcome.complete("");
            }
          });
    }
    var _ =
        CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
            .thenRun(() ->
                outcome.complete(
                    refusal(asked.values())
                        .orElseGet(() -> unreachableControllersMessage(voters))));
    return outcome;
  }

  /** The leader's refusal if the leader responded, otherwise that of another node. */
  private static Optional<String> refusal(
      Iterable<CompletableFuture<Optional<Response>>> responses) {
    Optional<String> refusal = Optional.empty();
    for (CompletableFuture<Optional<Response>> pending : responses) {
      Optional<Response> response = pending.join();
      if (response.isPresent() && (refusal.isEmpty() || response.get().leads())) {
        refusal = response.map(Response::refusal);
      }
    }
    return refusal;
  }

  private static String unreachableControllersMessage(List<QuorumMember> voters) {
    return voters.stream()
        .map(voter -> "%s@%s:%s".formatted(voter.nodeId(), voter.host(), voter.port()))
        .distinct()
        .collect(Collectors.joining(", ", "none of the controllers can be reached: ", ""));
  }

  private List<QuorumMember> possibleVoters(@Nullable RaftConfiguration members) {
    List<QuorumMember> voters = new ArrayList<>();
    if (members != null) {
      voters.addAll(
          rpc.addresses().withCurrentAddress(PeerNames.members(members.getCurrentPeers())));
    }
    voters.addAll(bootstrap.discovery().configuredControllersAsMembers());
    voters.removeIf(voter -> voter.nodeId() == self.nodeId());
    return voters;
  }
}
