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
 * Requests to the other nodes that the supervisor does not wait for: whether they belong to the
 * same cluster, and whether they take this node as a member. For the supervisor's thread, which
 * calls again for the responses.
 */
final class MembershipTasks {
  private static final long ASK_TIMEOUT_MS = 8_000;

  /** A voter that is silent for so long at its address may take a new one. */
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

  /** Whether the leader said last that this node has the vote that it was promised. */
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
   * Whether the voters belong to another cluster, or to another bootstrap of this one. To be called
   * while no leader is known, and always in a later bootstrap: the earlier one may still be served.
   *
   * @param led whether a leader is known
   * @param abandoned whether there was no leader for so long that no controller is just being
   *     restarted
   * @return why it may be that there is no leader; nothing if nothing was heard that says so
   * @throws IOException if most of them do, so that this node is not where it should be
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
                .greetings()
                .greet(
                    MembershipQuery.of(Kind.GREET, cluster, self), bootstrap.greetings().named());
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
    return led ? Optional.empty() : bootstrap.disagreement(cluster, responses);
  }

  /**
   * Marks this bootstrap as overruled on disk, so that it stays overruled while the other nodes are
   * down.
   */
  private void refuseIfOverruled(ClusterFile cluster, Map<RatisOptions.Voter, Response> responses)
      throws IOException {
    Optional<Response> earlier = Bootstrap.overruling(cluster, responses.values());
    if (earlier.isPresent()) {
      ClusterFile.declareRestored(options.directory());
      throw new IOException(Rejoin.earlierOneServes(earlier.get().self().nodeId()));
    }
  }

  /** What this node has told its listener may not be in the new bootstrap's state. */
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
   * A voter tells all other members that it listens, as they may have called it in vain. A member
   * that is down needs no word: it finds this node when it starts. Only the leader calls members
   * without a vote, and it does not wait between its calls.
   */
  void tellMembers(ClusterFile cluster, RaftConfiguration members) {
    if (members.getPeer(PeerNames.peerId(self), RaftPeerRole.FOLLOWER) == null) {
      return;
    }
    MembershipQuery here = MembershipQuery.of(Kind.HERE, cluster, self);
    for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
      for (QuorumMember member :
          rpc.addresses().of(PeerNames.members(members.getCurrentPeers(role)))) {
        if (member.nodeId() != self.nodeId()) {
          var _ = rpc.ask(member.host(), member.port(), here, ASK_TIMEOUT_MS);
        }
      }
    }
  }

  /**
   * Asks every node that may lead to take this node as a member.
   *
   * @param invited whether it was promised a vote
   * @return why it was refused, once it was
   */
  Optional<String> join(
      ClusterFile cluster, @Nullable RaftConfiguration members, boolean vote, boolean invited) {
    CompletableFuture<String> asked = joining;
    long nowNanos = world.clock().nanoTime();
    if (asked == null) {
      if (nowNanos - askedToJoinNanos >= (granted ? AGAIN_NANOS : JOIN_AGAIN_NANOS)) {
        askedToJoinNanos = nowNanos;
        MembershipQuery follow = MembershipQuery.of(Kind.JOIN, cluster, self);
        joining = askLeader(members, vote ? follow.withVote(invited) : follow);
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

  /** Has this node send to the addresses at which the members are now. */
  void followAddresses(RatisGroup group) {
    RaftConfiguration members = Objects.requireNonNull(group.node().configuration());
    MembershipQuery greeting = MembershipQuery.of(Kind.GREET, group.cluster(), self);
    List<QuorumMember> voters = PeerNames.members(members.getCurrentPeers());
    rpc.addresses()
        .check(voters, voter -> rpc.ask(voter.host(), voter.port(), greeting, MOVE_TIMEOUT_MS));
    PeerAddresses.follow(world, group.node(), members, rpc.addresses().of(voters));
  }

  /**
   * Greets the bootstrap servers if there are more voters than these. With empty directories they
   * would not hear of this cluster otherwise, and bootstrap a second one. For the leader.
   */
  void remindBootstrapServers(ClusterFile cluster, RaftConfiguration members) {
    long nowNanos = world.clock().nanoTime();
    if (options.hasBootstrapServers()
        && options.voters().size() < members.getCurrentPeers().size()
        && nowNanos - remindedNanos >= AGAIN_NANOS) {
      remindedNanos = nowNanos;
      var _ = bootstrap.greetings().greet(MembershipQuery.of(Kind.GREET, cluster, self), List.of());
    }
  }

  /** What a node waits for while it asks to join. A member asks again when it hears no leader. */
  String waitsFor(RaftConfiguration members) {
    return PeerNames.contains(members.getCurrentPeers(RaftPeerRole.LISTENER), self)
        ? "Waiting for the active controller"
        : "Not a member of the quorum yet";
  }

  /**
   * Asks the other voters why this node, which is a voter, hears no leader.
   *
   * @return what is wrong; nothing if too few voters run, or if this node has no vote by now
   */
  CompletableFuture<Optional<String>> askForLeader(ClusterFile cluster, RaftConfiguration members) {
    return greetVoters(MembershipQuery.of(Kind.GREET, cluster, self), members)
        .thenApply(responses -> whyUnled(cluster.generation(), responses));
  }

  /** Asks whichever voter leads to compare its log with this node's. */
  CompletableFuture<Collection<Response>> askToCompare(RatisGroup group, Claim claim) {
    return greetVoters(
        MembershipQuery.of(Kind.GREET, group.cluster(), self).with(claim),
        group.node().configuration());
  }

  private CompletableFuture<Collection<Response>> greetVoters(
      MembershipQuery query, @Nullable RaftConfiguration members) {
    return bootstrap
        .greetings()
        .greet(
            query, possibleVoters(members).stream().map(RatisOptions.Voter::of).distinct().toList())
        .thenApply(Map::values);
  }

  private Optional<String> whyUnled(Generation generation, Collection<Response> responses) {
    Optional<Response> leader =
        responses.stream()
            .filter(response -> response.leads() && response.isOf(generation))
            .findFirst();
    if (leader.isPresent()) {
      return leader
          .filter(response -> PeerNames.isIn(response.voters(), self))
          .map(response ->
              "Node %s leads the controllers, but does not reach this node at %s:%s"
                  .formatted(response.self().nodeId(), self.host(), self.port()));
    }
    return Bootstrap.isServed(generation, responses, Optional.of(self))
        ? Optional.of("Most controllers run, but elect no leader")
        : Optional.empty();
  }

  /**
   * Asks every node that may lead. The response is empty as soon as one node has carried out the
   * request; otherwise it says why none has.
   */
  CompletableFuture<String> askLeader(@Nullable RaftConfiguration members, MembershipQuery query) {
    CompletableFuture<String> outcome = new CompletableFuture<>();
    Map<Integer, CompletableFuture<Optional<Response>>> asked = new LinkedHashMap<>();
    List<QuorumMember> voters = possibleVoters(members);
    for (QuorumMember voter : voters) {
      asked.computeIfAbsent(
          voter.nodeId(),
          id ->
              rpc.ask(voter.host(), voter.port(), query, ASK_TIMEOUT_MS)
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
                    refusal(asked.values()).orElseGet(() -> noneCanBeReached(voters))));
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

  private static String noneCanBeReached(List<QuorumMember> voters) {
    return voters.stream()
        .map(voter -> "%s@%s:%s".formatted(voter.nodeId(), voter.host(), voter.port()))
        .distinct()
        .collect(Collectors.joining(", ", "none of the controllers can be reached: ", ""));
  }

  private List<QuorumMember> possibleVoters(@Nullable RaftConfiguration members) {
    List<QuorumMember> voters = new ArrayList<>();
    if (members != null) {
      voters.addAll(rpc.addresses().of(PeerNames.members(members.getCurrentPeers())));
    }
    voters.addAll(bootstrap.greetings().namedMembers());
    voters.removeIf(voter -> voter.nodeId() == self.nodeId());
    return voters;
  }
}
