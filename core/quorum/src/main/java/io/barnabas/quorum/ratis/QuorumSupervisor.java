package io.barnabas.quorum.ratis;

import io.barnabas.quorum.MembershipException;
import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.group.LeaderSilence;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.group.ReplicationProgress;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Comparison;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.rpc.MembershipStatus;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.LogEnd;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the thread that keeps this node in its cluster and its quorum. It restarts the Ratis server
 * if that hangs or the node's role has changed. It also notifies the listener of what Ratis does
 * not report: that there is no leader, and that Ratis has failed.
 */
final class QuorumSupervisor {
  private static final Logger LOG = QuorumLogger.LOG;

  private static final long ROUND_NANOS = 100_000_000L;

  /**
   * The maximum number of nodes whose first request wakes the supervisor. It is larger than any
   * number of voters.
   */
  private static final int MAX_REMEMBERED_REQUESTERS = 64;

  private static final long REMOVE_PATIENCE_NANOS = 10_000_000_000L;

  private final World world;
  private final RatisOptions options;
  private final QuorumMember self;
  private final MembershipRpc rpc;
  private final Bootstrap bootstrap;
  private final Rejoin returning;
  private final MembershipTasks tasks;
  private final LeaderWatch watch;
  private final EarlierCluster earlier;
  private final CompletableFuture<ClusterFile> cluster = new CompletableFuture<>();
  private final Monitor monitor;

  /**
   * The last known content of the cluster file. It is available before the node takes part in the
   * quorum, and empty if there is no such file.
   */
  private volatile Optional<ClusterFile> remembered = Optional.empty();

  // Under the monitor.
  private boolean closed;
  private boolean onMembershipRequest;
  private final Set<Integer> heardOf = new HashSet<>();
  private @Nullable RatisGroup group;
  private @Nullable ReplicationProgress progress;
  private @Nullable WorldThread thread;

  // Only the supervisor's thread uses the following fields.
  private final WaitWarnings obstacles;
  private final NamedVoters named;
  private final LeaderDisk disk = new LeaderDisk();
  private final ElectionBackoff backoff;
  private final ForgottenMembers forgotten = new ForgottenMembers();
  private final FullDisk fullDisk;
  private final ConflictCheck conflict;
  private boolean stoppedByOthers;
  private final LeaderSilence silence;
  private final HangCheck hangCheck;

  QuorumSupervisor(
      World world, RatisOptions options, QuorumMember self, MembershipRpc rpc, Bootstrap boot) {
    this.world = world;
    this.options = options;
    this.self = self;
    this.rpc = rpc;
    this.bootstrap = boot;
    returning = new Rejoin(world.clock(), options, self, rpc, bootstrap);
    tasks = new MembershipTasks(world, options, self, rpc, bootstrap);
    watch = new LeaderWatch(self, rpc, world.clock(), options.tuning().electionTimeoutMinMs());
    earlier = new EarlierCluster(world.clock(), options);
    obstacles = new WaitWarnings(world.clock());
    fullDisk = new FullDisk(world, options.directory());
    conflict = new ConflictCheck(world.clock());
    named = new NamedVoters(options);
    silence = new LeaderSilence(world.clock());
    backoff = new ElectionBackoff(options.tuning().electionTimeoutMinMs());
    hangCheck = new HangCheck(world.clock(), options.tuning().electionTimeoutMaxMs());
    monitor = world.threads().newMonitor();
  }

  /** Completes once the node belongs to a cluster. */
  CompletableFuture<ClusterFile> cluster() {
    return cluster;
  }

  /** Reads the cluster file and the Raft log. */
  void loadStoredState() throws IOException {
    remembered = bootstrap.readClusterFile();
    if (remembered.isPresent()) {
      returning.loadStoredLog(remembered.get());
    }
  }

  void start() {
    monitor.runLocked(
        () -> thread = world.threads().startPlatform("barnabas-quorum-supervisor", this::run));
  }

  /**
   * Starts the Raft group, waiting for disk space if necessary, and hands it to the supervisor's
   * thread for monitoring.
   */
  void startAndSupervise(RatisGroup kept, ReplicationProgress itsProgress) throws IOException {
    fullDisk.startGroupWhenSpaceAllows(
        kept, PeerNames.isIn(returning.voters(kept.cluster()), self), this::isClosed);
    monitor.update(() -> {
      group = kept;
      progress = itsProgress;
    });
  }

  /** Whether the end of the leader's process would be noticed at once. */
  boolean watchesLeader() {
    return watch.isOpen();
  }

  void close() {
    WorldThread running;
    monitor.lock();
    try {
      closed = true;
      running = thread;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    cluster.completeExceptionally(new IOException("The quorum is closed"));
    rpc.close();
    if (running != null) {
      running.join();
    }
  }

  private boolean isClosed() {
    return monitor.locked(() -> closed);
  }

  private void run() {
    earlier.markPortOpen();
    findCluster();
    RatisGroup kept = awaitGroup();
    if (kept == null) {
      return;
    }
    tasks.announceStartToMembers(
        kept.cluster(), Objects.requireNonNull(kept.node().configuration()));
    try {
      while (!isClosed()) {
        try {
          runSupervisionRound(kept);
        } catch (IOException e) {
          if (!DiskFullException.isCauseOf(e)) {
            throw e;
          }
          kept.failed(e);
        }
      }
    } catch (IOException | RuntimeException e) {
      if (!isClosed()) {
        kept.failPermanently(e instanceof IOException failure ? failure : new IOException(e));
      }
    } finally {
      watch.cancelWatch();
      fullDisk.close();
    }
  }

  private void findCluster() {
    while (!cluster.isDone()) {
      try {
        remembered = bootstrap.readClusterFile();
        Bootstrap.Round round =
            remembered.isPresent()
                ? returning.tryRejoin(remembered.get())
                : bootstrap.discoverOrBootstrapCluster(earlier::objectionToNewCluster);
        if (round.cluster().isPresent()) {
          ClusterFile found = round.cluster().get();
          Rejoin.logFound(remembered, found);
          remembered = round.cluster();
          cluster.complete(found);
        } else {
          obstacles.logWaitReason("Waiting for the cluster", round);
          pause();
        }
      } catch (IOException | RuntimeException e) {
        cluster.completeExceptionally(e);
      }
    }
  }

  private void pause() {
    long deadlineNanos = world.clock().nanoTime() + ROUND_NANOS;
    monitor.lock();
    try {
      while (!closed && !onMembershipRequest && monitor.awaitUntil(deadlineNanos)) {}
      onMembershipRequest = false;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Records an incoming membership request. A node's first request shows that it has just started,
   * so the supervisor is woken to query it for its cluster at once.
   */
  void onMembershipRequest(MembershipQuery query) {
    earlier.recordRequest(query);
    monitor.lock();
    try {
      if (heardOf.size() < MAX_REMEMBERED_REQUESTERS && heardOf.add(query.member().nodeId())) {
        onMembershipRequest = true;
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
  }

  private @Nullable RatisGroup awaitGroup() {
    monitor.lock();
    try {
      while (group == null && !closed) {
        monitor.await();
      }
      return closed ? null : group;
    } finally {
      monitor.unlock();
    }
  }

  private void runSupervisionRound(RatisGroup kept) throws IOException {
    long lateNanos = kept.awaitGroupEvent(ROUND_NANOS);
    IOException failure = kept.failure();
    if (failure != null) {
      throw failure;
    }
    if (conflict.suspendIfLogConflicts(kept, claim -> tasks.requestLogComparison(kept, claim))
        || fullDisk.suspendWhileDiskFull(kept)) {
      watch.cancelWatch();
      return;
    }
    kept.reportLeaderToListener();
    RaftServer.Division division = kept.node().division();
    if (division == null || isClosed()) {
      return;
    }
    backoff.updateTimeoutFactor(kept, division, lateNanos, world.clock().nanoTime());
    if (progress != null) {
      progress.updateCaughtUpTimes();
      if (forgotten.stepDownIfMemberNotReplicated(kept, progress, division)) {
        // Skip the rest of the round, because after a restart the division belongs to the stopped
        // server.
        return;
      }
    }
    if (disk.isLeaderDiskHung(
        division, kept.node().electionTimeoutFactor(), world.clock().nanoTime())) {
      LOG.warn("The disk of this node, which leads the quorum, hangs: another one is to lead");
      kept.transferLeadership();
    }
    watch.checkLeaderProcess(kept, division);
    tasks.refreshMemberAddresses(kept);
    if (division.getInfo().isLeader()) {
      tasks.greetBootstrapServersIfDue(kept.cluster(), division.getRaftConf());
    }
    boolean led = kept.leadership().leaderId().isPresent();
    if (!led || kept.cluster().generation().number() > 0) {
      Optional<String> obstacle =
          tasks.checkAgreement(
              kept.cluster(), led, !led && silence.isLeaderlessFor(LeaderSilence.ABANDONED_MS));
      obstacle.ifPresent(text -> obstacles.logWaitReason("Waiting for a leader", text));
    }
    reconcileRole(kept, division);
  }

  private void reconcileRole(RatisGroup kept, RaftServer.Division division) throws IOException {
    RaftConfiguration members = division.getRaftConf();
    boolean follows = members.getPeer(kept.node().id(), RaftPeerRole.LISTENER) != null;
    boolean votes = members.getPeer(kept.node().id(), RaftPeerRole.FOLLOWER) != null;
    RaftPeerRole role = division.getInfo().getCurrentRole();
    boolean settled = members.getPreviousPeers().isEmpty();
    boolean led = kept.leadership().leaderId().isPresent();
    stoppedByOthers &= !led;
    silence.recordLeaderPresence(led);
    hangCheck.recordProgress(kept, division, led);
    if (kept.isRestarting()) {
      kept.restart();
    } else if (division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSED) {
      // Ratis shuts down a node that requests votes after it has been removed as a voter.
      LOG.info("The quorum's server was stopped by the others, and starts again");
      stoppedByOthers = true;
      kept.restart();
    } else if (kept.takeRestartRequest()) {
      LOG.info("A change of the quorum's members does not finish: Raft restarts on this node");
      kept.restart();
    } else if (settled
        && follows
        && !votes
        && (role != RaftPeerRole.LISTENER || kept.node().wasStartedAsVoter())) {
      LOG.info("This node is no longer a voter of the quorum, and is now an observer");
      kept.restart();
    } else if (settled && votes && kept.node().mayRestartAsVoter()) {
      LOG.info("This node is now a voter of the quorum");
      kept.restart();
    } else if (isRatisHung(kept, division, votes)) {
      kept.restart();
    } else if (silence.isLeaderlessFor(LeaderSilence.FORGOTTEN_MS)
        && kept.node().waitsForLeader()) {
      LOG.info("The quorum has no leader, so this node starts voting");
      kept.submitRatisCall(kept.node()::unblockVoting);
    } else if (stoppedByOthers
        || silence.isDroppedByLeader(division, self)
        || (!votes && (!follows || members.getLogEntryIndex() < 0))) {
      join(kept, members, false);
    } else if (follows && options.roles().isController() && isVoterWithOtherDirectory(members)) {
      join(kept, members, true);
    } else if (follows && isInvited()) {
      join(kept, members, true);
    } else if (settled && votes) {
      List<Integer> voters =
          PeerNames.members(members.getCurrentPeers()).stream().map(QuorumMember::nodeId).toList();
      clearFulfilledInvitations(led && kept.node().hasCurrentVote() ? voters : List.of());
      named.warnIfVotersDiffer(voters, invited());
    } else if (settled && options.roles().isController()) {
      named.logNotVoterOnce(self.nodeId());
    }
  }

  private boolean isInvited() {
    return options.roles().isController()
        && (options.roles().autoJoins() || invited().contains(self.nodeId()));
  }

  /**
   * Removes the nodes that have become voters from the invited nodes in the cluster file. So they
   * are not promoted again if an operator removes them later.
   */
  private void clearFulfilledInvitations(List<Integer> voters) throws IOException {
    if (invited().stream().anyMatch(voters::contains)) {
      ClusterFile accepted =
          ClusterFile.read(options.directory()).orElseThrow().withoutInvited(voters);
      accepted.write(options.directory());
      remembered = Optional.of(accepted);
    }
  }

  /** Returns the ids of the nodes that become voters as soon as they have joined. */
  private List<Integer> invited() {
    return remembered.map(ClusterFile::invited).orElse(List.of());
  }

  /**
   * Returns whether the Ratis server hangs and must be restarted, and logs the reason. An observer
   * is not restarted merely for lacking a leader; it requests to join again instead.
   */
  private boolean isRatisHung(RatisGroup kept, RaftServer.Division division, boolean votes) {
    Optional<String> reason =
        hangCheck.reasonToRestart(() ->
            votes
                ? tasks.diagnoseMissingLeader(kept.cluster(), division.getRaftConf())
                : CompletableFuture.completedFuture(Optional.empty()));
    reason.ifPresent(text -> LOG.warn("{}. Raft restarts on this node", text));
    return reason.isPresent();
  }

  private boolean isVoterWithOtherDirectory(RaftConfiguration members) {
    return PeerNames.members(members.getCurrentPeers()).stream()
        .anyMatch(voter -> voter.nodeId() == self.nodeId() && !PeerNames.isSameMember(voter, self));
  }

  private void join(RatisGroup kept, RaftConfiguration members, boolean vote) {
    tasks
        .pollJoinRequest(kept.cluster(), members, vote, isInvited())
        .ifPresent(refusal -> obstacles.logWaitReason(tasks.joinWaitMessage(members), refusal));
  }

  /**
   * Requests the new leader to remove a voter, after this node has transferred its leadership.
   * Retries for up to ten seconds while that leader is not ready.
   */
  void askLeaderToRemove(QuorumMember removed) throws IOException {
    MembershipQuery query = MembershipQuery.of(Kind.REMOVE, cluster.join(), removed);
    long deadlineNanos = world.clock().nanoTime() + REMOVE_PATIENCE_NANOS;
    while (true) {
      String refusal = tasks.sendToPossibleLeaders(members(), query).join();
      if (refusal.isEmpty()) {
        return;
      }
      if (isClosed() || world.clock().nanoTime() >= deadlineNanos) {
        throw new MembershipException(
            MembershipException.Reason.NOT_NOW,
            "This node handed over, but is still a voter: " + refusal);
      }
      pause();
    }
  }

  private @Nullable RaftConfiguration members() {
    monitor.lock();
    try {
      return group == null ? null : group.node().configuration();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Builds this node's response to a membership request, with its cluster, role, log end and known
   * members.
   *
   * @throws IllegalStateException while a formerly standalone node is about to bootstrap its
   *     quorum, when it must be reported neither as having a cluster nor as having none
   */
  Response buildMembershipResponse(
      @Nullable RatisGroup running,
      @Nullable RaftConfiguration members,
      boolean asksWithCluster,
      String refusal) {
    ClusterFile known = cluster.isCompletedExceptionally() ? null : cluster.getNow(null);
    boolean settled = known != null;
    if (known == null) {
      known = remembered.orElse(null);
    }
    Optional<UUID> clusterId = Optional.ofNullable(known).map(ClusterFile::clusterId);
    if (clusterId.isEmpty() && options.existingData().standaloneState().isPresent()) {
      if (!asksWithCluster) {
        throw new IllegalStateException("This node is about to found its cluster's quorum");
      }
      clusterId = options.clusterId();
    }
    List<QuorumMember> voters =
        known == null
            ? bootstrap.discovery().configuredControllersAsMembers()
            : returning.voters(known);
    List<QuorumMember> listeners = List.of();
    if (members != null) {
      voters = PeerNames.members(members.getCurrentPeers());
      listeners = PeerNames.members(members.getCurrentPeers(RaftPeerRole.LISTENER));
    }
    return new Response(
        clusterId,
        self,
        running != null && running.node().isReadyLeader(),
        running == null ? returning.storedLogEnd() : LogEnd.of(running.node().division()),
        rpc.addresses().withCurrentAddress(voters),
        listeners,
        known == null && refusal.isEmpty() ? objectionToNewCluster(asksWithCluster) : refusal,
        Optional.ofNullable(known)
            .map(file -> MembershipStatus.of(file, settled, remembered.orElse(file).invited())),
        Comparison.NONE);
  }

  /**
   * Returns this node's objection to bootstrapping a new cluster, or an empty string if it has
   * none. Brokers of a previous cluster are not mentioned to a requester that already has a
   * cluster, since it will not bootstrap one.
   */
  private String objectionToNewCluster(boolean asksWithCluster) {
    return earlier
        .objectionToNewCluster()
        .filter(_ -> !asksWithCluster)
        .orElseGet(bootstrap::objectionToNewCluster);
  }
}
