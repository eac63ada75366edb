package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.NotAppendedException;
import io.barnabas.quorum.NotLeadingException;
import io.barnabas.quorum.QuorumDeclarations;
import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.group.Proposals.Proposal;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.transport.LeadershipCheck;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.Clock;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The cluster's running Raft group on this node: proposals, reads and the leader. */
public final class RatisGroup implements QuorumStateMachine.Events {
  private static final Logger LOG = QuorumLogger.LOG;

  /** The maximum number of proposals whose outcome is pending. Further proposals are refused. */
  public static final int MAX_OPEN_PROPOSALS = 16;

  private static final long SETTLE_NANOS = 2_000_000_000L;
  private static final long SNAPSHOT_TIMEOUT_MS = 60_000;

  private record Elected(RaftPeerId leader, long term) {}

  private final World world;
  private final RatisOptions options;
  private final RaftNode node;
  private final ClusterFile cluster;
  private final CommitReporter reporter;
  private final Proposals proposals;
  private final ClientId clientId = ClientId.randomId();
  private final RatisCallThread calls;
  private final GroupRestart restart;
  private final Monitor monitor;

  private volatile @Nullable QuorumStateMachine machine;
  private volatile @Nullable IOException failure;
  private volatile boolean restartDue;
  private volatile boolean lacksSpace;

  // Under the monitor.
  private @Nullable Elected elected;
  private boolean news;
  private boolean stopping;

  public RatisGroup(
      World world,
      RatisOptions options,
      RaftNode node,
      ClusterFile cluster,
      CommitReporter reporter,
      Proposals proposals) {
    this.world = world;
    this.options = options;
    this.node = node;
    this.cluster = cluster;
    this.reporter = reporter;
    this.proposals = proposals;
    calls = new RatisCallThread(world);
    restart = new GroupRestart(world, node, cluster);
    monitor = world.threads().newMonitor();
  }

  /**
   * Creates a new state machine and makes it the current one. Ratis calls this whenever the Raft
   * group starts.
   */
  public StateMachine newStateMachine() {
    QuorumStateMachine created =
        new QuorumStateMachine(
            clientId,
            options.nodeId(),
            reporter,
            proposals,
            this,
            options.tuning().snapshotAfterBytes());
    machine = created;
    return created;
  }

  /**
   * Starts the Raft group, and blocks until all entries that this node knows to be committed are
   * delivered to the listener.
   *
   * @param votes whether this node is a voter according to its files
   */
  public void start(boolean votes) throws IOException {
    node.startGroup(cluster, votes);
    RaftServer.Division division = Objects.requireNonNull(node.division());
    long committed = division.getRaftLog().getLastCommittedIndex();
    while (failure == null
        && committed > division.getInfo().getLastAppliedIndex()
        && division.getInfo().getLifeCycleState() != LifeCycle.State.CLOSED) {
      world.threads().sleep(1_000_000);
    }
    throwFailure();
    calls.start();
  }

  private void throwFailure() throws IOException {
    IOException cause = failure;
    if (cause != null) {
      throw cause;
    }
  }

  /**
   * Stops and starts the Raft group, for example after a change of this node's role, which Ratis
   * applies only at a start. If the old server hangs and still uses its files, the restart stays
   * incomplete and this must be called again.
   */
  public void restart() throws IOException {
    boolean hasStopped = restart.stop();
    // The thread that made the calls may hang in the former server, even if that has stopped.
    calls.start();
    restart.start(hasStopped);
  }

  /**
   * Returns whether the Raft group was stopped for a {@link #restart} and has not started again.
   */
  public boolean isRestarting() {
    return restart.isUnderWay();
  }

  /**
   * Stops the Raft group until {@link #resume}. The node has no leader meanwhile, so its broker
   * sends no heartbeats and is fenced, instead of serving with stale metadata.
   */
  public void suspend() throws IOException {
    boolean _ = restart.stop();
    monitor.runLocked(() -> elected = null);
    reporter.reportLeader(null, reporter.reportedLeadership().epoch());
  }

  /** Whether the group runs, and this node does not lead it. */
  public boolean isFollowing() {
    RaftServer.Division division = node.division();
    return division != null && division.getInfo().isAlive() && !division.getInfo().isLeader();
  }

  /** Whether a write has failed on a full disk since the group was last resumed. */
  public boolean lacksSpace() {
    return lacksSpace;
  }

  /**
   * Restarts a suspended Raft group. First rewrites and fsyncs the log's open segment, because its
   * last fsync may have failed.
   */
  public void resume() throws IOException {
    cluster.fsyncOpenSegment(options.directory());
    lacksSpace = false;
    restart();
  }

  /**
   * Queues an action for the dedicated thread that makes blocking calls into Ratis. A failure is
   * only logged.
   */
  public void submitRatisCall(Runnable call) {
    calls.add(call, cause -> LOG.info("Not done: {}", cause.getMessage()));
  }

  /** Makes the supervisor restart the group on its own thread. */
  public void restartSoon() {
    restartDue = true;
    wakeSupervisor();
  }

  /** Schedules a restart of the Raft group after the given delay. The returned timer cancels it. */
  public Clock.Timer restartIn(long nanos) {
    return world.clock().schedule(nanos, this::restartSoon);
  }

  /** For how long the oldest proposal has waited for Ratis to take it into its log. */
  public long oldestProposalWaitNanos() {
    return proposals.waitingNanos();
  }

  /** Returns whether a restart of the Raft group was requested, and clears the request. */
  public boolean takeRestartRequest() {
    boolean due = restartDue;
    restartDue = false;
    return due;
  }

  public ClusterFile cluster() {
    return cluster;
  }

  public @Nullable QuorumStateMachine machine() {
    return machine;
  }

  public long index() {
    return reporter.index();
  }

  public Leadership leadership() {
    return reporter.reportedLeadership();
  }

  public @Nullable IOException failure() {
    return failure;
  }

  public RaftNode node() {
    return node;
  }

  public CompletableFuture<Boolean> propose(long expectedIndex, byte[] entry) {
    if (!reporter.reportedLeadership().active()) {
      return CompletableFuture.failedFuture(
          new NotLeadingException("This node does not lead the quorum"));
    }
    Proposal proposal;
    try {
      proposal = proposals.add(expectedIndex);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    if (proposal == null) {
      return CompletableFuture.failedFuture(
          new NotAppendedException("Too many entries wait for the quorum"));
    }
    Message message = Message.valueOf(QuorumStateMachine.encode(expectedIndex, entry));
    calls.add(
        () -> submit(proposal, message),
        cause ->
            proposals.failUnlessInRaftLog(
                proposal, new NotAppendedException(String.valueOf(cause.getMessage()))));
    return proposal.outcome();
  }

  private void submit(Proposal proposal, Message message) {
    var _ =
        request(proposal.callId(), RaftClientRequest.writeRequestType(), message)
            .whenComplete((reply, thrown) -> {
              Throwable refusal = thrown == null ? reply.getException() : thrown;
              if (refusal != null) {
                proposals.failUnlessInRaftLog(proposal, translateRejection(refusal));
              }
            });
  }

  private static IOException translateRejection(Throwable thrown) {
    Throwable cause = JavaUtils.unwrapCompletionException(thrown);
    if (cause instanceof ResourceUnavailableException) {
      return new NotAppendedException("Too many bytes are queued for the quorum");
    }
    return new NotLeadingException("This node does not lead the quorum: " + cause.getMessage());
  }

  /**
   * Returns the index of the last entry applied on this node, once it has applied everything that
   * the leader has committed. This relies on Ratis's possibly stale view of the leader, so a
   * linearizable read also needs a {@link LeadershipCheck}.
   */
  public CompletableFuture<Long> appliedIndex() {
    CompletableFuture<Long> index = new CompletableFuture<>();
    calls.add(() -> readAppliedIndex(index), index::completeExceptionally);
    return index;
  }

  private void readAppliedIndex(CompletableFuture<Long> index) {
    RaftServer.Division division = Objects.requireNonNull(node.division());
    // An only voter that has not applied the first entry of its term would respond with too low an
    // index.
    if (division.getInfo().isLeader() && !division.getInfo().isLeaderReady()) {
      index.completeExceptionally(new IOException("The leader is not ready yet"));
      return;
    }
    var _ =
        request(proposals.nextCallId(), RaftClientRequest.readRequestType(), Message.EMPTY)
            .whenComplete((reply, thrown) -> completeRead(index, reply, thrown));
  }

  private static void completeRead(
      CompletableFuture<Long> index, @Nullable RaftClientReply reply, @Nullable Throwable thrown) {
    if (reply != null && reply.isSuccess()) {
      index.complete(QuorumStateMachine.decodeIndex(reply.getMessage()));
      return;
    }
    Throwable cause = reply == null ? thrown : reply.getException();
    index.completeExceptionally(
        new IOException(
            "No leader of the quorum responds" + (cause == null ? "" : ": " + cause.getMessage()),
            cause));
  }

  private CompletableFuture<RaftClientReply> request(
      long callId, RaftClientRequest.Type type, Message message) {
    RaftServer.Division division = Objects.requireNonNull(node.division());
    try {
      return division
          .getRaftServer()
          .submitClientRequestAsync(
              RaftClientRequest.newBuilder()
                  .setClientId(clientId)
                  .setServerId(node.id())
                  .setGroupId(division.getGroup().getGroupId())
                  .setCallId(callId)
                  .setType(type)
                  .setMessage(message)
                  .build());
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void leaderChanged(RaftPeerId leader, long term) {
    wakeSupervisor(new Elected(leader, term));
  }

  @Override
  public void deposed() {
    wakeSupervisor(null);
  }

  /**
   * Requests a snapshot from Ratis because enough bytes were applied. Ratis's own trigger counts
   * only entries, whatever their size.
   */
  @Override
  public void snapshotDue(Runnable responded) {
    calls.add(
        () -> takeSnapshot(responded),
        cause -> {
          LOG.info("No snapshot: {}", cause.getMessage());
          responded.run();
        });
  }

  private void takeSnapshot(Runnable responded) {
    RaftServer.Division division = Objects.requireNonNull(node.division());
    var _ =
        division
            .getRaftServer()
            .snapshotManagementAsync(
                SnapshotManagementRequest.newCreate(
                    clientId,
                    node.id(),
                    division.getGroup().getGroupId(),
                    proposals.nextCallId(),
                    SNAPSHOT_TIMEOUT_MS,
                    1))
            .whenComplete((reply, thrown) -> {
              responded.run();
              Throwable cause = thrown == null ? reply.getException() : thrown;
              TaskStatus status = world.tasks().of(QuorumDeclarations.METADATA_SNAPSHOTS);
              if (cause == null) {
                status.succeeded();
              } else {
                status.failed(String.valueOf(cause.getMessage()));
                LOG.warn("No snapshot of the quorum's log: {}", cause.getMessage());
              }
            });
  }

  @Override
  public void configurationChanged() {
    wakeSupervisor(null);
  }

  /** Wakes the supervisor's thread, so that it checks the Raft group at once. */
  public void wakeSupervisor() {
    wakeSupervisor(null);
  }

  private void wakeSupervisor(@Nullable Elected leader) {
    monitor.lock();
    try {
      if (leader != null && (elected == null || leader.term() >= elected.term())) {
        elected = leader;
      }
      news = true;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Blocks until the leader or the members change or the supervisor is woken, but at most for the
   * given time.
   *
   * @return by how many nanoseconds it returns after the deadline; negative if before
   */
  public long awaitGroupEvent(long nanos) {
    long deadlineNanos = world.clock().nanoTime() + nanos;
    monitor.lock();
    try {
      while (!news && !stopping && monitor.awaitUntil(deadlineNanos)) {}
      news = false;
      return world.clock().nanoTime() - deadlineNanos;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Reports the latest leader change to the listener. Also polls Ratis for the absence of a leader,
   * which Ratis never announces.
   */
  public void reportLeaderToListener() {
    Elected last;
    monitor.lock();
    try {
      last = elected;
      elected = null;
    } finally {
      monitor.unlock();
    }
    if (last != null) {
      reporter.reportLeader(PeerNames.nodeId(last.leader()), Math.toIntExact(last.term()));
    }
    RaftServer.Division division = node.division();
    if (division != null) {
      int term = Math.toIntExact(division.getInfo().getCurrentTerm());
      if (division.getInfo().getLeaderId() == null) {
        reporter.reportLeader(null, term);
      }
    }
  }

  @Override
  public void failed(IOException cause) {
    if (DiskFullException.isCauseOf(cause)) {
      lacksSpace = true;
    } else {
      failure = cause;
    }
    wakeSupervisor(null);
  }

  /**
   * Fails the quorum permanently on this node: logs the cause, notifies the listener, and fails all
   * pending proposals. The supervisor calls this, without holding any of Ratis's locks.
   */
  public void failPermanently(IOException cause) {
    failure = cause;
    LOG.error("The quorum has failed on this node: {}", cause.getMessage());
    reporter.reportFailure(cause);
    proposals.failAllAndClose(cause);
  }

  /**
   * Transfers the leadership to another voter if this node leads. Returns true if this node is not
   * the leader afterwards.
   */
  public boolean transferLeadership() {
    return new LeadershipTransfer(node, clientId, proposals::nextCallId).transferToBestVoter();
  }

  /**
   * Prepares for shutdown: waits up to two seconds for pending proposals, and then transfers the
   * leadership if this node leads.
   */
  public void stop() {
    monitor.update(() -> stopping = true);
    calls.drainAndStop();
    long deadlineNanos = world.clock().nanoTime() + SETTLE_NANOS;
    while (reporter.reportedLeadership().active()
        && proposals.hasPending()
        && world.clock().nanoTime() < deadlineNanos) {
      world.threads().sleep(1_000_000);
    }
    if (!transferLeadership()) {
      LOG.info("Stopping without a successor in the quorum");
    }
  }

  /**
   * Stops all notifications to the listener, and fails the calls into Ratis that are still queued.
   */
  public void stopCallsAndReporting() {
    calls.failQueuedCalls();
    reporter.stopReporting();
  }
}
