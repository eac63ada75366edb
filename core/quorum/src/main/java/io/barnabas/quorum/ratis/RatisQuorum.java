package io.barnabas.quorum.ratis;

import io.barnabas.quorum.CommitListener;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.MembershipException;
import io.barnabas.quorum.NotAppendedException;
import io.barnabas.quorum.NotLeadingException;
import io.barnabas.quorum.Quorum;
import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.StoredEntries;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisTuning;
import io.barnabas.quorum.ratis.group.CommitReporter;
import io.barnabas.quorum.ratis.group.Proposals;
import io.barnabas.quorum.ratis.group.RaftNode;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.group.ReplicationProgress;
import io.barnabas.quorum.ratis.group.StoredGroup;
import io.barnabas.quorum.ratis.rpc.MembershipMessage;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Claim;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Comparison;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.transport.LeadershipCheck;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.quorum.ratis.transport.PortTraffic;
import io.barnabas.quorum.ratis.transport.RaftRequestAdmission;
import io.barnabas.quorum.ratis.transport.RatisGlobals;
import io.barnabas.quorum.ratis.transport.Recipient;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A quorum of several nodes, implemented with Apache Ratis. After {@link #open} the node listens
 * and looks for its cluster; after {@link #start} it replicates. A node that is not a voter joins
 * as an observer by a request to the leader.
 */
public final class RatisQuorum implements Quorum {
  private static final long CLOSE_TIMEOUT_NANOS = 10_000_000_000L;

  private final World world;
  private final RatisOptions options;
  private final QuorumMember self;
  private final MembershipRpc rpc;
  private final QuorumSupervisor supervisor;
  private final LeadershipCheck check;
  private final ReadIndex readIndex;
  private final ConflictingMembers conflicts;
  private final Proposals proposals;
  private final Monitor closing;

  // Set while opening, before other threads see this.
  private @Nullable RaftNode node;
  private @Nullable MemberChanges members;
  private @Nullable ReplicationProgress progress;

  private volatile @Nullable RatisGroup group;
  private volatile boolean closed;

  private RatisQuorum(World world, RatisOptions options) {
    this.world = world;
    this.options = options;
    self = options.self();
    rpc = new MembershipRpc(world.clock(), options);
    proposals = new Proposals(world.clock(), RatisGroup.MAX_OPEN_PROPOSALS);
    closing = world.threads().newMonitor();
    supervisor = new QuorumSupervisor(world, options, self, rpc, new Bootstrap(options, self, rpc));
    check = new LeadershipCheck(world.clock());
    readIndex = new ReadIndex(self, rpc, check);
    conflicts = new ConflictingMembers(world.clock(), readIndex);
  }

  /**
   * Binds the quorum's port and starts to determine this node's cluster in the background; {@link
   * #bootstrapped} gives the result. Nothing is written before the port is bound.
   *
   * @throws IOException with a message for the operator: the port is in use, a certificate is not
   *     usable, or the directory is another node's or another cluster's
   */
  public static RatisQuorum open(World world, RatisOptions options) throws IOException {
    RatisQuorum quorum = new RatisQuorum(world, options);
    try {
      quorum.listen();
    } catch (IOException | RuntimeException e) {
      quorum.rpc.close();
      throw e;
    }
    quorum.supervisor.start();
    return quorum;
  }

  /**
   * Returns whether the directory has a cluster file, which names its cluster. The file is written
   * before {@link #bootstrapped} completes, so a directory that later lacks it has lost the node's
   * votes and entries.
   */
  public static boolean hasClusterFile(Path directory) {
    return ClusterFile.isIn(directory);
  }

  /**
   * Returns the snapshot and entries in the metadata directory of a stopped node, or empty if it
   * has no Raft log.
   */
  public static Optional<StoredEntries> readStoredEntries(Path directory) throws IOException {
    RatisGlobals.configure();
    Optional<ClusterFile> known = ClusterFile.read(directory);
    return known.isPresent() && known.get().hasRaftFiles(directory)
        ? Optional.of(StoredGroup.read(known.get(), directory, RatisTuning.defaults()))
        : Optional.empty();
  }

  /**
   * Marks a metadata directory as a copy from a backup, so that it is compared with the other
   * voters' before it is used. The mark is cleared atomically when the node re-bootstraps the
   * cluster or rejoins it. Does nothing if the directory belongs to no cluster.
   */
  public static void declareRestored(Path directory) throws IOException {
    ClusterFile.declareRestored(directory);
  }

  /**
   * Returns whether the metadata directory is still marked as a copy from a backup that has not
   * been compared with the other voters'.
   */
  public static boolean isRestored(Path directory) throws IOException {
    return ClusterFile.read(directory).filter(ClusterFile::restored).isPresent();
  }

  /**
   * Moves the metadata files of a formerly standalone node into the quorum's set-aside folder, once
   * the quorum has their state.
   *
   * @param former the folder of those files; nothing happens if it does not exist
   * @param directory the quorum's directory
   */
  public static void setAside(Path former, Path directory) throws IOException {
    ClusterFile.setAside(former, directory);
  }

  private void listen() throws IOException {
    supervisor.loadStoredState();
    RaftRequestAdmission gate = new RaftRequestAdmission(world);
    PortTraffic traffic = new PortTraffic(world.counters());
    RaftNode listening =
        RaftNode.listen(
            world.clock(),
            options,
            self,
            traffic.withTrafficCounters(
                MembershipRpc.service(
                    new Recipient(
                        PeerNames.peerId(self),
                        () -> node().hasVoterRole(),
                        () -> node().termAfterPendingVote(),
                        snapshot -> node().followSenderOf(snapshot),
                        () -> node().hasUnflushedEntries(),
                        snapshot -> node().prepareForSnapshot(snapshot),
                        () -> node().isCommitEntryDue()),
                    new MembershipRpc.Responses(this::respond, this::respondToReadIndex),
                    gate)),
            gate,
            check,
            () -> existingGroup().newStateMachine());
    node = listening;
    progress =
        new ReplicationProgress(
            listening,
            self,
            rpc.addresses(),
            world.clock(),
            options.tuning().electionTimeoutMaxMs());
    members = new MemberChanges(world, listening, progress, this::existingGroup);
  }

  RatisGroup existingGroup() {
    RatisGroup current = group;
    if (current == null) {
      throw new IllegalStateException("Not started");
    }
    return current;
  }

  /**
   * Returns a future of the cluster's id, which completes once this node belongs to a cluster. It
   * fails with an {@link IOException}, whose message is for the operator, if the node cannot join
   * or the quorum is closed first.
   */
  public CompletableFuture<UUID> bootstrapped() {
    return supervisor.cluster().thenApply(ClusterFile::clusterId);
  }

  /** Returns the cluster's id. Throws if {@link #bootstrapped} has not completed yet. */
  public UUID clusterId() {
    ClusterFile cluster = supervisor.cluster().getNow(null);
    if (cluster == null) {
      throw new IllegalStateException("This node does not belong to a cluster yet");
    }
    return cluster.clusterId();
  }

  /**
   * Blocks until this node belongs to a cluster, then starts Raft and delivers the committed
   * entries to the listener.
   */
  @Override
  public void start(CommitListener listener) throws IOException {
    ClusterFile cluster = awaitCluster();
    RaftNode listening = node();
    RatisGroup started =
        new RatisGroup(world, options, listening, cluster, new CommitReporter(listener), proposals);
    group = started;
    supervisor.startAndSupervise(started, progress());
  }

  private ClusterFile awaitCluster() throws IOException {
    if (group != null) {
      throw new IllegalStateException("Started before");
    }
    try {
      return supervisor.cluster().join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw e;
    }
  }

  public RaftNode node() {
    RaftNode listening = node;
    if (listening == null) {
      throw new IllegalStateException("Not open");
    }
    return listening;
  }

  /** Whether the end of the leader's process would be noticed at once. */
  boolean watchesLeader() {
    return supervisor.watchesLeader();
  }

  private MemberChanges members() {
    MemberChanges current = members;
    if (current == null) {
      throw new IllegalStateException("Not open");
    }
    return current;
  }

  private ReplicationProgress progress() {
    ReplicationProgress current = progress;
    if (current == null) {
      throw new IllegalStateException("Not open");
    }
    return current;
  }

  @Override
  public CompletableFuture<Boolean> propose(long expectedIndex, byte[] entry) {
    RatisGroup current = group;
    if (current == null || closed) {
      return CompletableFuture.failedFuture(new IOException("The quorum is not running"));
    }
    if (entry.length > options.tuning().maxEntryBytes()) {
      return CompletableFuture.failedFuture(
          new NotAppendedException(
              "An entry of %s bytes; at most %s"
                  .formatted(entry.length, options.tuning().maxEntryBytes())));
    }
    return current.propose(expectedIndex, entry);
  }

  @Override
  public CompletableFuture<Long> readIndex() {
    RatisGroup current = group;
    if (current == null || closed) {
      return CompletableFuture.failedFuture(new IOException("The quorum is not running"));
    }
    return readIndex.requestCommittedIndex(current);
  }

  @Override
  public Leadership leadership() {
    RatisGroup current = group;
    return current == null ? Leadership.NONE : current.leadership();
  }

  @Override
  public QuorumStatus status() {
    RatisGroup current = group;
    if (current == null) {
      return progress().status(Leadership.NONE, null, 0);
    }
    Leadership leadership = current.leadership();
    return progress()
        .status(leadership, current.machine(), current.index())
        .withConflicting(conflicts.conflictingNodeIds(leadership.epoch()));
  }

  @Override
  public CompletableFuture<Void> addVoter(QuorumMember member) {
    return runMembershipChange(() -> members().addVoter(member));
  }

  @Override
  public CompletableFuture<Void> removeVoter(int nodeId, UUID directoryId) {
    return runMembershipChange(() -> removeVoterNow(nodeId, directoryId));
  }

  private interface Change {
    void make() throws IOException;
  }

  private CompletableFuture<Void> runMembershipChange(Change change) {
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    RatisGroup current = group;
    if (current == null || closed || !node().isReadyLeader()) {
      outcome.completeExceptionally(new NotLeadingException("This node does not lead the quorum"));
      return outcome;
    }
    world
        .threads()
        .startPlatform(
            "barnabas-quorum-members",
            () -> {
              try {
                change.make();
                outcome.complete(null);
              } catch (IOException | RuntimeException e) {
                outcome.completeExceptionally(e);
              }
            });
    return outcome;
  }

  @Override
  public boolean transferLeadership() {
    RatisGroup running = group;
    return running == null || running.transferLeadership();
  }

  /**
   * Removes a voter and blocks until that is committed. To remove itself, the leader first
   * transfers its leadership and then sends the request to its successor.
   */
  private void removeVoterNow(int nodeId, UUID directoryId) throws IOException {
    if (nodeId != self.nodeId() || !directoryId.equals(self.directoryId())) {
      members().removeVoter(nodeId, directoryId);
      return;
    }
    if (!node().isReadyLeader()) {
      throw new NotLeadingException("This node does not lead the quorum");
    }
    members().requireRemovableVoter(nodeId, directoryId);
    if (!existingGroup().transferLeadership()) {
      throw new MembershipException(
          MembershipException.Reason.NOT_NOW, "No other voter is ready to lead");
    }
    supervisor.askLeaderToRemove(self);
  }

  /**
   * Executes a membership request from another node and builds the response. Runs on a gRPC thread,
   * which may block.
   */
  private Response respond(MembershipQuery query) {
    supervisor.onMembershipRequest(query);
    String refusal = "";
    if (query.kind() != MembershipMessage.Kind.GREET) {
      refusal = executeMembershipRequest(query);
    }
    Response response =
        supervisor.buildMembershipResponse(
            group,
            node == null ? null : node.configuration(),
            query.clusterId().isPresent(),
            refusal);
    if (query.kind() != MembershipMessage.Kind.REMOVE) {
      rpc.addresses().recordAddressFromRequest(query.member(), response.voters());
    }
    return query
        .claim()
        .map(claim -> response.withComparison(compare(query, claim)))
        .orElse(response);
  }

  private Comparison compare(MembershipQuery query, Claim claim) {
    try {
      return conflicts.compare(groupOf(query), query.member().nodeId(), claim);
    } catch (IOException e) {
      QuorumLogger.LOG.debug("The log is not compared, and the member asks again", e);
      return Comparison.NONE;
    }
  }

  private CompletableFuture<Long> respondToReadIndex(MembershipQuery query) {
    try {
      return readIndex.confirmCommittedIndexAsLeader(groupOf(query));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Returns the running Raft group for a request. Throws if it is not running, or if the request
   * comes from another cluster or another generation of this one.
   */
  private RatisGroup groupOf(MembershipQuery query) throws IOException {
    ClusterFile cluster = supervisor.cluster().getNow(null);
    RatisGroup running = group;
    if (cluster == null || running == null || closed) {
      throw new IOException("Not running yet");
    }
    if (!query.clusterId().equals(Optional.of(cluster.clusterId()))) {
      throw new IOException("Another cluster");
    }
    if (!query.generation().equals(Optional.of(cluster.generation()))) {
      throw new IOException(
          "The cluster was re-bootstrapped; restart the requesting node with this release");
    }
    return running;
  }

  private String executeMembershipRequest(MembershipQuery query) {
    try {
      groupOf(query);
      switch (query.kind()) {
        case GREET -> {}
        case HERE -> node().reconnectTo(query.member());
        case JOIN -> members().join(query.member(), query.vote(), query.invited());
        case REMOVE -> removeVoterIfPresent(query.member());
      }
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /**
   * Removes a voter at another node's request. A missing voter is not an error, because an earlier
   * attempt may have succeeded and its response been lost.
   */
  private void removeVoterIfPresent(QuorumMember voter) throws IOException {
    try {
      members().removeVoter(voter.nodeId(), voter.directoryId());
    } catch (MembershipException e) {
      if (e.reason() != MembershipException.Reason.VOTER_NOT_FOUND) {
        throw e;
      }
    }
  }

  /**
   * Stops the quorum on this node. Gives pending proposals a short time, transfers the leadership
   * if this node leads, and waits at most ten seconds in all.
   */
  @Override
  public void close() throws IOException {
    closing.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
    } finally {
      closing.unlock();
    }
    boolean[] done = new boolean[1];
    world.threads().startPlatform("barnabas-quorum-close", () -> closeAll(done));
    long deadlineNanos = world.clock().nanoTime() + CLOSE_TIMEOUT_NANOS;
    closing.lock();
    try {
      while (!done[0]) {
        if (!closing.awaitUntil(deadlineNanos)) {
          break;
        }
      }
    } finally {
      closing.unlock();
    }
    RatisGroup current = group;
    if (current != null) {
      current.stopCallsAndReporting();
    }
    proposals.failAllAndClose(new IOException("The quorum is closed"));
  }

  private void closeAll(boolean[] done) {
    try {
      supervisor.close();
      RatisGroup current = group;
      if (current != null) {
        current.stop();
      }
      node().close();
      rpc.close();
    } catch (IOException | RuntimeException e) {
      QuorumLogger.LOG.warn("Closing the quorum: {}", e.toString());
    } finally {
      closing.update(() -> done[0] = true);
    }
  }
}
