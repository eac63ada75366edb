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
 * A node that starts with a directory of its cluster asks the others before it votes or follows. It
 * needs a majority for either, so it waits for a majority's responses. If they show that the
 * cluster was re-bootstrapped without it, it sets its own files aside and joins as a new member.
 *
 * <p>Voters whose directories are copies from a backup may have forgotten what they promised, and
 * two older copies would overrule the newest. So they do not vote: if enough others go on, they
 * join these as new members. Else the one with the newest entries re-bootstraps the cluster, once
 * each voter has responded. For the supervisor's thread, except {@link #end} and {@link #voters}.
 */
final class Rejoin {
  private static final long ASK_TIMEOUT_MS = 8_000;

  /** A voter that has moved from a machine which is off starts this much later. */
  private static final long TWIN_TIMEOUT_MS = 2_000;

  private final RatisOptions options;
  private final QuorumMember self;
  private final MembershipRpc rpc;
  private final Bootstrap bootstrap;
  private final ConflictCheck conflict;

  /** Nothing if Ratis has no files in the directory, or if those of a copy are corrupt. */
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
   * Reads how far the directory's log goes. Before the others can ask for that: they would take an
   * older copy for the newest.
   */
  void recall(ClusterFile own) throws IOException {
    if (!own.hasState(options.directory())) {
      return;
    }
    Path group = own.raftDirectory(options.directory());
    try {
      StoredGroup read = StoredGroup.read(own, options.directory(), options.tuning());
      if (own.begun() && !own.restored()) {
        if (read.setStaleSegmentsAside(options.directory())) {
          read = StoredGroup.read(own, options.directory(), options.tuning());
        }
        read.check(group);
        if (read.setDoubtfulSnapshotAside()) {
          read = StoredGroup.read(own, options.directory(), options.tuning());
          read.check(group);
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

  /** The last entry on disk. */
  LogEnd end() {
    return stored.map(StoredGroup::end).orElse(LogEnd.NONE);
  }

  /** The voters as far as this node's files say. */
  List<QuorumMember> voters(ClusterFile own) {
    // Before it begins, what is stored is of the bootstrap that it was in until now.
    return own.begun() ? stored.map(StoredGroup::voters).orElse(own.voters()) : own.voters();
  }

  /**
   * Asks the others once.
   *
   * @param own what the directory says
   * @return the cluster as the node takes part in it, on disk; or why it has to wait
   */
  Round ask(ClusterFile own) throws IOException {
    if (own.begun() && stored.isEmpty() && !own.restored()) {
      // The start refuses: what this node promised is gone.
      return new Round(Optional.of(own), "");
    }
    Optional<Claim> claim =
        stored.filter(_ -> own.begun()).flatMap(StoredGroup::committed).map(conflict::claim);
    Map<Voter, Response> responses = collectResponses(own, claim);
    if (claim.isPresent()) {
      boolean _ = conflict.note(claim.get(), responses.values());
    }
    Optional<String> disagreement = bootstrap.disagreement(own, responses);
    List<Response> ours =
        responses.values().stream()
            .filter(response -> response.clusterId().equals(Optional.of(own.clusterId())))
            .filter(response -> response.standing().isPresent())
            .toList();
    Optional<Response> newest = Bootstrap.newest(ours);
    if (newest.isPresent() && !newest.get().isOf(own.generation())) {
      Generation other = newest.get().standing().orElseThrow().generation();
      if (other.isLaterThan(own.generation()) && mayOverrule(newest.get(), own, ours)) {
        // One that only waits may never begin: this node would be missed where it was.
        return newest.get().isSettled() || own.restored()
            ? joinAnew(own, other, ours)
            : waiting("node " + newest.get().self().nodeId() + " re-bootstraps the cluster");
      }
      if (!own.restored() && Bootstrap.overruling(own, ours).isPresent()) {
        // This bootstrap stays overruled while the others are down.
        ClusterFile.declareRestored(options.directory());
      }
      if (other.contradicts(own.generation())
          || (newest.get().isSettled() && own.generation().isLaterThan(other))) {
        return waiting(twoBootstraps(own.generation(), other, newest.get().self().nodeId()));
      }
    }
    List<Response> peers = ours.stream().filter(a -> a.isOf(own.generation())).toList();
    Optional<QuorumMember> twin = runningTwin(own, peers);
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
    Round round = takePart(own, peers);
    return round.cluster().isEmpty() && disagreement.isPresent()
        ? waiting(disagreement.get())
        : round;
  }

  /**
   * Finds another process with this voter's ID and disk, at the address that the other controllers
   * have for the voter. Both could win the same election. The address in this node's own files does
   * not count, so that a copy of a whole cluster can run beside the original.
   */
  private Optional<QuorumMember> runningTwin(ClusterFile own, List<Response> peers) {
    boolean hasLeader = peers.stream().anyMatch(Response::leads);
    MembershipQuery greeting = MembershipQuery.of(Kind.GREET, own, self);
    return peers.stream()
        .filter(peer -> peer.leads() || !hasLeader)
        .flatMap(peer -> peer.voters().stream())
        .filter(this::isSelfElsewhere)
        .distinct()
        .flatMap(known ->
            rpc
                .ask(known.host(), known.port(), greeting, TWIN_TIMEOUT_MS)
                .handle((response, _) -> Optional.ofNullable(response))
                .join()
                .stream())
        .map(Response::self)
        .filter(this::isSelfElsewhere)
        .findFirst();
  }

  private boolean isSelfElsewhere(QuorumMember member) {
    return PeerNames.same(member, self) && !member.equals(self);
  }

  /** A bootstrap that was overruled itself is marked as a copy: these count among copies only. */
  private boolean mayOverrule(Response later, ClusterFile own, List<Response> ours) {
    return (own.restored() || !later.isRestored())
        && !Bootstrap.isServed(own.generation(), ours, Optional.of(self));
  }

  /** Before a majority goes on without a leader: a node that is slow may know that it must not. */
  private Map<Voter, Response> collectResponses(ClusterFile own, Optional<Claim> claim) {
    MembershipQuery greeting = MembershipQuery.of(Kind.GREET, own, self);
    MembershipQuery query = claim.map(greeting::with).orElse(greeting);
    List<Voter> others = controllers(own);
    Map<Voter, Response> responses = bootstrap.greetings().greet(query, others).join();
    boolean mayGoOn =
        2 * (responses.size() + 1) > others.size() + 1
            && responses.values().stream().noneMatch(Response::leads);
    return mayGoOn && responses.size() < others.size()
        ? bootstrap.greetings().greetPatiently(query, others).join()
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

  private static String twoBootstraps(Generation own, Generation other, int otherNode) {
    return other.contradicts(own)
        ? "this cluster was re-bootstrapped on two nodes, this one and node "
            + otherNode
            + "; repeat ./barnabas cluster recover on the one that is to count"
        : earlierOneServes(otherNode);
  }

  /** What is to be done about a bootstrap that was a mistake. */
  static String earlierOneServes(int otherNode) {
    return "node "
        + otherNode
        + " runs with this cluster as it was before it was re-bootstrapped here; to go"
        + " on with that,"
        + " empty this node's data directory, so that it joins; to go on with what is here, stop"
        + " all controllers and repeat ./barnabas cluster recover on this node";
  }

  /** Those of the settings, and others that vote as far as is known here. */
  private List<Voter> controllers(ClusterFile own) {
    Map<Integer, Voter> byNode = new LinkedHashMap<>();
    bootstrap.greetings().named().forEach(voter -> byNode.put(voter.nodeId(), voter));
    rpc.addresses()
        .of(voters(own))
        .forEach(voter -> byNode.putIfAbsent(voter.nodeId(), Voter.of(voter)));
    byNode.remove(self.nodeId());
    return List.copyOf(byNode.values());
  }

  /** All that responded belong to the same bootstrap. */
  private Round takePart(ClusterFile own, List<Response> responses) throws IOException {
    List<QuorumMember> voters = voters(own);
    boolean votes = PeerNames.isIn(voters, self);
    boolean restored = votes && own.restored();
    if (!own.begun() && !restored) {
      return goOn(own);
    }
    long sound =
        responses.stream()
                .filter(
                    response -> PeerNames.isIn(voters, response.self()) && !response.isRestored())
                .count()
            + (votes && !restored ? 1 : 0);
    if (2 * sound > voters.size() || responses.stream().anyMatch(Response::leads)) {
      Optional<String> obstacle = conflict.obstacle();
      if (obstacle.isPresent() && !own.restored()) {
        return waiting(obstacle.get());
      }
      boolean isUnusable =
          restored || obstacle.isPresent() || stored.map(StoredGroup::lacksMembers).orElse(true);
      return isUnusable ? joinAnew(own, own.generation(), responses) : goOn(own);
    }
    List<Voter> silent =
        controllers(own).stream().filter(each -> !isHeard(each, voters, responses)).toList();
    if (!silent.isEmpty()) {
      return missing(silent, restored);
    }
    return votes
        ? compareCopies(own, responses)
        : waiting("the controllers have not agreed yet whose metadata is the newest");
  }

  /** One without a vote has promised nothing: it may follow with a copy. */
  private Round goOn(ClusterFile own) throws IOException {
    ClusterFile compared = own.asRestored(false);
    if (own.restored()) {
      compared.write(options.directory());
    }
    return new Round(Optional.of(compared), "");
  }

  /** A voter counts with the disk that it voted with. */
  private static boolean isHeard(Voter each, List<QuorumMember> voters, List<Response> responses) {
    return responses.stream()
        .map(Response::self)
        .filter(member -> member.nodeId() == each.nodeId())
        .anyMatch(member ->
            PeerNames.isIn(voters, member)
                || voters.stream().noneMatch(voter -> voter.nodeId() == each.nodeId()));
  }

  private static Round missing(List<Voter> silent, boolean restored) {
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

  /** Every voter was heard, and too few of them can go on: the newest metadata counts. */
  private Round compareCopies(ClusterFile own, List<Response> responses) throws IOException {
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
                      + " empty their data directories, so that they found a cluster"));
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

  /** Of equal ones that of the lowest node counts. */
  private boolean isNewer(Response other) {
    int order = other.logEnd().compareTo(end());
    return order > 0 || (order == 0 && other.self().nodeId() < self.nodeId());
  }

  /**
   * Joins as one that has promised nothing. While its former vote counts there, it cannot: others
   * may rely on what it promised with files that are not here.
   */
  private Round joinAnew(ClusterFile own, Generation generation, List<Response> ours)
      throws IOException {
    Response member =
        ours.stream()
            .filter(response -> response.isOf(generation))
            .max(Comparator.comparing(Response::leads))
            .orElseThrow();
    if (!PeerNames.isIn(member.voters(), self)) {
      List<Integer> invited = new ArrayList<>(member.standing().orElseThrow().invited());
      if (own.invitesSelf() && !invited.contains(self.nodeId())) {
        invited.add(self.nodeId());
      }
      ClusterFile joining = own.joining(generation, member.voters(), invited);
      joining.write(options.directory());
      return new Round(Optional.of(joining), "");
    }
    if (!member.leads()) {
      return waiting("the voters that go on have no leader yet");
    }
    if (!own.invitesSelf()) {
      own.inviting(self.nodeId()).write(options.directory());
    }
    String refusal =
        rpc.ask(
                member.self().host(),
                member.self().port(),
                MembershipQuery.of(Kind.REMOVE, own, self).as(generation),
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
