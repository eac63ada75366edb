package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.Bootstrap.Round;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisOptions.Voter;
import io.barnabas.quorum.ratis.group.NewGroup;
import io.barnabas.quorum.ratis.group.RaftNode;
import io.barnabas.quorum.ratis.group.StoredGroup;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Claim;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.Generation;
import io.barnabas.quorum.ratis.storage.LogEnd;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides how a node that starts with an existing metadata directory returns to its quorum. It
 * needs a majority to vote or follow anyway, so it first waits for a majority's responses. If they
 * show that the cluster was re-bootstrapped without it, it sets its own files aside and joins as a
 * new member.
 *
 * <p>Voters whose directories are copies from a backup may have lost votes and entries, and two
 * older copies could outvote the newest. So they do not vote. If enough other voters are intact,
 * they join those as new members. Otherwise the voter with the newest entries re-bootstraps the
 * cluster, once every voter has responded.
 *
 * <p>Only the supervisor's thread may use this class, except for {@link #storedLogEnd} and {@link
 * #voters}.
 */
final class Rejoin {
  private static final long ASK_TIMEOUT_MS = 8_000;

  /**
   * How long a starting voter waits for a response from its former address, to detect a running
   * copy of itself. A voter that has moved from a powered-off machine starts this much later.
   */
  private static final long TWIN_TIMEOUT_MS = 2_000;

  private final RatisOptions options;
  private final QuorumMember self;
  private final MembershipRpc rpc;
  private final Bootstrap bootstrap;
  private final ConflictCheck conflict;

  /**
   * The Raft files read at startup. Empty if the directory has none, or if it is a restored copy
   * whose files are corrupt.
   */
  private volatile Optional<StoredGroup> stored = Optional.empty();

  Rejoin(
      Clock clock,
      RatisOptions options,
      QuorumMember self,
      MembershipRpc rpc,
      Bootstrap bootstrap) {
    this.options = options;
    this.self = self;
    this.rpc = rpc;
    this.bootstrap = bootstrap;
    conflict = new ConflictCheck(clock);
  }

  /**
   * Reads and checks the Raft log in the directory, and sets stale files aside. This must happen
   * before other nodes can query this node's log end, or they could mistake an older copy for the
   * newest.
   */
  void loadStoredLog(ClusterFile own) throws IOException {
    if (!own.hasRaftFiles(options.directory())) {
      return;
    }
    Path group = own.raftDirectory(options.directory());
    try {
      StoredGroup read = StoredGroup.read(own, options.directory(), options.tuning());
      if (own.begun() && !own.restored()) {
        if (read.setStaleSegmentsAside(options.directory())) {
          read = StoredGroup.read(own, options.directory(), options.tuning());
        }
        read.checkUsable(group);
        if (read.setDoubtfulSnapshotAside()) {
          read = StoredGroup.read(own, options.directory(), options.tuning());
          read.checkUsable(group);
        }
        read.purgeOvertakenSegment();
      }
      stored = Optional.of(read);
    } catch (FileSystemException e) {
      throw e;
    } catch (IOException e) {
      if (!own.restored()) {
        throw RaftNode.withRemedy(e, group);
      }
      QuorumLogger.LOG.warn("{}. This node needs the other controllers' metadata", e.getMessage());
    }
  }

  /** Returns the term and index of the last Raft entry that was on disk at startup. */
  LogEnd storedLogEnd() {
    return stored.map(StoredGroup::logEnd).orElse(LogEnd.NONE);
  }

  /** Returns the voters according to this node's stored Raft log, or else its cluster file. */
  List<QuorumMember> voters(ClusterFile own) {
    // Until the new Raft group has started, the stored log still belongs to the previous
    // generation.
    return own.begun() ? stored.map(StoredGroup::voters).orElse(own.voters()) : own.voters();
  }

  /**
   * Queries the other controllers once, and decides whether this node continues with its files,
   * joins as a new member, re-bootstraps, or waits.
   *
   * @param own the cluster file of this node's directory
   * @return the cluster that the node takes part in, already stored on disk; or the reason why it
   *     has to wait
   */
  Round tryRejoin(ClusterFile own) throws IOException {
    if (own.begun() && stored.isEmpty() && !own.restored()) {
      // The Raft log and vote are lost. Starting the group reports that error.
      return new Round(Optional.of(own), "");
    }
    Optional<Claim> claim =
        stored
            .filter(_ -> own.begun())
            .flatMap(StoredGroup::lastCommittedEntry)
            .map(conflict::buildClaim);
    Map<Voter, Response> responses = collectResponses(own, claim);
    if (claim.isPresent()) {
      boolean _ = conflict.recordComparison(claim.get(), responses.values());
    }
    Optional<String> disagreement = bootstrap.checkForOtherClusters(own, responses);
    List<Response> ours =
        responses.values().stream()
            .filter(response -> response.clusterId().equals(Optional.of(own.clusterId())))
            .filter(response -> response.standing().isPresent())
            .toList();
    Optional<Response> newest = Bootstrap.mostAuthoritativeResponse(ours);
    if (newest.isPresent() && !newest.get().belongsToGeneration(own.generation())) {
      Generation other = newest.get().standing().orElseThrow().generation();
      if (other.isLaterThan(own.generation()) && mayOverrule(newest.get(), own, ours)) {
        // A generation that has not started yet may never start, and leaving for it could cost the
        // current one its majority.
        return newest.get().isSettled() || own.restored()
            ? joinAsNewMember(own, other, ours)
            : waiting("node " + newest.get().self().nodeId() + " re-bootstraps the cluster");
      }
      if (!own.restored() && Bootstrap.findOverrulingController(own, ours).isPresent()) {
        // Mark the directory as outdated, so that this generation stays overruled while the other
        // nodes are down.
        ClusterFile.declareRestored(options.directory());
      }
      if (other.contradicts(own.generation())
          || (newest.get().isSettled() && own.generation().isLaterThan(other))) {
        return waiting(
            conflictingGenerationsMessage(own.generation(), other, newest.get().self().nodeId()));
      }
    }
    List<Response> peers =
        ours.stream().filter(a -> a.belongsToGeneration(own.generation())).toList();
    Optional<QuorumMember> twin = findRunningDuplicate(own, peers);
    if (twin.isPresent()) {
      if (!own.restored() && peers.stream().anyMatch(Response::leads)) {
        // The twin has been voting, so these files stay outdated even after it has stopped.
        ClusterFile.declareRestored(options.directory());
      }
      return waiting(
          ("node %s already runs at %s:%s, and this node has a copy of its disk; they could vote"
                  + " differently, so stop one of them")
              .formatted(self.nodeId(), twin.get().host(), twin.get().port()));
    }
    Round round = rejoinOwnGeneration(own, peers);
    return round.cluster().isEmpty() && disagreement.isPresent()
        ? waiting(disagreement.get())
        : round;
  }

  /**
   * Finds another process with this voter's ID and disk, at the address that the other controllers
   * have for the voter. Both could win the same election. The address in this node's own files does
   * not count, so that a copy of a whole cluster can run beside the original.
   */
  private Optional<QuorumMember> findRunningDuplicate(ClusterFile own, List<Response> peers) {
    boolean hasLeader = peers.stream().anyMatch(Response::leads);
    MembershipQuery greeting = MembershipQuery.of(Kind.GREET, own, self);
    return peers.stream()
        .filter(peer -> peer.leads() || !hasLeader)
        .flatMap(peer -> peer.voters().stream())
        .filter(this::isSelfElsewhere)
        .distinct()
        .flatMap(known ->
            rpc
                .sendRequest(known.host(), known.port(), greeting, TWIN_TIMEOUT_MS)
                .handle((response, _) -> Optional.ofNullable(response))
                .join()
                .stream())
        .map(Response::self)
        .filter(this::isSelfElsewhere)
        .findFirst();
  }

  private boolean isSelfElsewhere(QuorumMember member) {
    return PeerNames.isSameMember(member, self) && !member.equals(self);
  }

  /**
   * Returns whether another node's later generation may replace this node's own. It may not if this
   * node's generation has a running majority. A generation that is marked as a restored copy, as an
   * overruled one is, only replaces other restored copies.
   */
  private boolean mayOverrule(Response later, ClusterFile own, List<Response> ours) {
    return (own.restored() || !later.isRestored())
        && !Bootstrap.hasRunningMajority(own.generation(), ours, Optional.of(self));
  }

  /**
   * Queries the other controllers. If a majority responds but has no leader, repeats the query with
   * a longer timeout, because a slow node may report a reason not to continue.
   */
  private Map<Voter, Response> collectResponses(ClusterFile own, Optional<Claim> claim) {
    MembershipQuery greeting = MembershipQuery.of(Kind.GREET, own, self);
    MembershipQuery query = claim.map(greeting::withClaim).orElse(greeting);
    List<Voter> others = otherControllers(own);
    Map<Voter, Response> responses = bootstrap.discovery().queryControllers(query, others).join();
    boolean mayGoOn =
        2 * (responses.size() + 1) > others.size() + 1
            && responses.values().stream().noneMatch(Response::leads);
    return mayGoOn && responses.size() < others.size()
        ? bootstrap.discovery().queryControllersWithLongTimeout(query, others).join()
        : responses;
  }

  /** Logs how the cluster that was found differs from what the directory said before. */
  static void logFound(Optional<ClusterFile> before, ClusterFile found) {
    if (before.isEmpty()) {
      QuorumLogger.LOG.info("This node has found its cluster");
    } else if (found.place() > before.get().place()) {
      QuorumLogger.LOG.warn(
          found.begun()
              ? "The cluster is re-bootstrapped with this node's metadata (generation {})"
              : "The cluster was re-bootstrapped, or went on, without this node (generation {}):"
                  + " what it had of the metadata is set aside, and it joins as a new member",
          found.generation().number());
    }
  }

  private static Round waiting(String obstacle) {
    return new Round(Optional.empty(), obstacle);
  }

  private static String conflictingGenerationsMessage(
      Generation own, Generation other, int otherNode) {
    return other.contradicts(own)
        ? "this cluster was re-bootstrapped on two nodes, this one and node "
            + otherNode
            + "; repeat ./barnabas cluster recover on the one that is to count"
        : overruledBootstrapMessage(otherNode);
  }

  /**
   * Returns the operator's message for a re-bootstrap that was a mistake, because the given node
   * still runs the earlier generation. It names both remedies.
   */
  static String overruledBootstrapMessage(int otherNode) {
    return "node "
        + otherNode
        + " runs with this cluster as it was before it was re-bootstrapped here; to go"
        + " on with that,"
        + " empty this node's data directory, so that it joins; to go on with what is here, stop"
        + " all controllers and repeat ./barnabas cluster recover on this node";
  }

  /**
   * Returns the other controllers to query: those in the settings, and any further voters in this
   * node's files.
   */
  private List<Voter> otherControllers(ClusterFile own) {
    Map<Integer, Voter> byNode = new LinkedHashMap<>();
    bootstrap
        .discovery()
        .configuredControllers()
        .forEach(voter -> byNode.put(voter.nodeId(), voter));
    rpc.addresses()
        .withCurrentAddress(voters(own))
        .forEach(voter -> byNode.putIfAbsent(voter.nodeId(), Voter.of(voter)));
    byNode.remove(self.nodeId());
    return List.copyOf(byNode.values());
  }

  /**
   * Decides whether this node continues with its files, joins as a new member, re-bootstraps, or
   * waits. All given responses come from nodes of this node's own generation.
   */
  private Round rejoinOwnGeneration(ClusterFile own, List<Response> responses) throws IOException {
    List<QuorumMember> voters = voters(own);
    boolean votes = PeerNames.isIn(voters, self);
    boolean restored = votes && own.restored();
    if (!own.begun() && !restored) {
      return continueWithOwnFiles(own);
    }
    long sound =
        responses.stream()
                .filter(
                    response -> PeerNames.isIn(voters, response.self()) && !response.isRestored())
                .count()
            + (votes && !restored ? 1 : 0);
    if (2 * sound > voters.size() || responses.stream().anyMatch(Response::leads)) {
      Optional<String> obstacle = conflict.conflictMessage();
      if (obstacle.isPresent() && !own.restored()) {
        return waiting(obstacle.get());
      }
      boolean isUnusable =
          restored || obstacle.isPresent() || stored.map(StoredGroup::lacksMembers).orElse(true);
      return isUnusable
          ? joinAsNewMember(own, own.generation(), responses)
          : continueWithOwnFiles(own);
    }
    List<Voter> silent =
        otherControllers(own).stream()
            .filter(each -> !hasResponded(each, voters, responses))
            .toList();
    if (!silent.isEmpty()) {
      return waitForMissingVoters(silent, restored);
    }
    return votes
        ? rebootstrapIfNewest(own, responses)
        : waiting("the controllers have not agreed yet whose metadata is the newest");
  }

  /**
   * Continues with the existing files, and clears their mark as a restored copy. An observer may do
   * so with a copy, because no commit or election depends on its files.
   */
  private Round continueWithOwnFiles(ClusterFile own) throws IOException {
    ClusterFile compared = own.asRestored(false);
    if (own.restored()) {
      compared.write(options.directory());
    }
    return new Round(Optional.of(compared), "");
  }

  /**
   * Returns whether the given controller has responded. A voter's response counts only if it still
   * has the directory id with which it is a voter.
   */
  private static boolean hasResponded(
      Voter each, List<QuorumMember> voters, List<Response> responses) {
    return responses.stream()
        .map(Response::self)
        .filter(member -> member.nodeId() == each.nodeId())
        .anyMatch(member ->
            PeerNames.isIn(voters, member)
                || voters.stream().noneMatch(voter -> voter.nodeId() == each.nodeId()));
  }

  private static Round waitForMissingVoters(List<Voter> silent, boolean restored) {
    String named = silent.stream().map(Voter::toString).collect(Collectors.joining(", "));
    if (restored) {
      return waiting(
          "this node's metadata is a copy from a backup, or others went on without it: of the"
              + " controllers, these did not tell theirs: "
              + named
              + "; start them with their data or a copy of it, or give them up with ./barnabas"
              + " cluster recover");
    }
    return new Round(
        Optional.empty(),
        "of its controllers, these are not ready yet: " + named,
        Optional.of(
            "of its controllers, these cannot be reached, or have lost their metadata: "
                + named
                + "; if their disks are lost, see ./barnabas cluster recover --help"));
  }

  /**
   * Re-bootstraps the cluster if this node has the newest metadata of all voters, and otherwise
   * waits for the node that has. Called when every voter has responded and too few of them have
   * intact files.
   */
  private Round rebootstrapIfNewest(ClusterFile own, List<Response> responses) throws IOException {
    Optional<Response> newer =
        responses.stream()
            .filter(
                response -> PeerNames.isIn(response.voters(), response.self()) && isNewer(response))
            .max(Comparator.comparing(Response::logEnd));
    if (newer.isEmpty()) {
      StoredGroup newest =
          stored.orElseThrow(() ->
              new IOException(
                  "None of the controllers has metadata that it can read; restore a backup, or"
                      + " empty their data directories, so that they start a new cluster"));
      return new Round(Optional.of(NewGroup.rebootstrap(options, own, newest)), "");
    }
    return waiting(
        "node "
            + newer.get().self().nodeId()
            + " has the newest metadata of all controllers"
            + (newer.get().isSettled()
                ? ": start it again, so that the cluster goes on with that"
                : ", and re-bootstraps the cluster"));
  }

  /**
   * Returns whether another node's Raft log is newer than this node's. Of equal logs, that of the
   * lower node id counts as newer.
   */
  private boolean isNewer(Response other) {
    int order = other.logEnd().compareTo(storedLogEnd());
    return order > 0 || (order == 0 && other.self().nodeId() < self.nodeId());
  }

  /**
   * Abandons this node's Raft files and joins the given generation as a new member. If the node is
   * still a voter there, it first requests its own removal, because other voters may rely on votes
   * and entries that its files no longer have.
   */
  private Round joinAsNewMember(ClusterFile own, Generation generation, List<Response> ours)
      throws IOException {
    Response member =
        ours.stream()
            .filter(response -> response.belongsToGeneration(generation))
            .max(Comparator.comparing(Response::leads))
            .orElseThrow();
    if (!PeerNames.isIn(member.voters(), self)) {
      List<Integer> invited = new ArrayList<>(member.standing().orElseThrow().invited());
      if (own.invitesSelf() && !invited.contains(self.nodeId())) {
        invited.add(self.nodeId());
      }
      ClusterFile joining = own.forJoiningGeneration(generation, member.voters(), invited);
      joining.write(options.directory());
      return new Round(Optional.of(joining), "");
    }
    if (!member.leads()) {
      return waiting("the voters that go on have no leader yet");
    }
    if (!own.invitesSelf()) {
      own.withInvited(self.nodeId()).write(options.directory());
    }
    String refusal =
        rpc.sendRequest(
                member.self().host(),
                member.self().port(),
                MembershipQuery.of(Kind.REMOVE, own, self).withGeneration(generation),
                ASK_TIMEOUT_MS)
            .handle((response, failure) ->
                failure == null ? response.refusal() : String.valueOf(failure.getMessage()))
            .join();
    return waiting(
        refusal.isEmpty()
            ? "this node joins again as a new member"
            : "the vote that this node had is still counted: " + refusal);
  }
}
