package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.config.RatisOptions;
import io.barnabas.quorum.ratis.config.RatisSettings;
import io.barnabas.quorum.ratis.storage.ClusterFile;
import io.barnabas.quorum.ratis.storage.SnapshotFiles;
import io.barnabas.quorum.ratis.storage.VoteFile;
import io.barnabas.quorum.ratis.transport.LeadershipCheck;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.quorum.ratis.transport.RaftChannels;
import io.barnabas.quorum.ratis.transport.RaftRequestAdmission;
import io.barnabas.quorum.ratis.transport.RatisGlobals;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Wraps this node's Ratis server and its single Raft group, which can be started, stopped and
 * restarted while the server keeps listening.
 */
public final class RaftNode {
  private final Clock clock;
  private final RatisOptions options;
  private final QuorumMember self;
  private final RaftPeerId id;
  private final RaftProperties properties;
  private final RaftServer server;
  private final RaftRequestAdmission gate;
  private volatile RaftServer.@Nullable Division division;

  /**
   * Whether the Raft group was started as a voter, so that it can start elections. This changes
   * only with a restart of the group.
   */
  private volatile boolean wasStartedAsVoter;

  private volatile int timeoutFactor = 1;

  /** The longest time that storing a vote has taken since this value was last read and reset. */
  private final AtomicLong voteNanos = new AtomicLong();

  private RaftNode(
      Clock clock,
      RatisOptions options,
      QuorumMember self,
      RaftProperties properties,
      RaftServer server,
      RaftRequestAdmission gate) {
    this.clock = clock;
    this.options = options;
    this.self = self;
    this.id = PeerNames.peerId(self);
    this.properties = properties;
    this.server = server;
    this.gate = gate;
  }

  /**
   * Starts the Ratis server on the quorum's port, without a Raft group yet.
   *
   * @param gate admits other servers' requests while the group runs
   * @param check receives the followers' responses
   * @throws IOException with a message for the operator, if the server cannot start
   */
  public static RaftNode listen(
      Clock clock,
      RatisOptions options,
      QuorumMember self,
      GrpcServices.Customizer services,
      RaftRequestAdmission gate,
      LeadershipCheck check,
      Supplier<StateMachine> stateMachines)
      throws IOException {
    RatisGlobals.configure();
    RaftProperties properties = RatisSettings.of(options);
    RaftServer server;
    try {
      server =
          RaftServer.newBuilder()
              .setServerId(PeerNames.peerId(self))
              .setProperties(properties)
              .setParameters(RatisSettings.parameters(options, services, check))
              .setStateMachineRegistry(group -> stateMachines.get())
              .build();
      RaftChannels.install(clock, server, options.streams());
    } catch (RuntimeException e) {
      throw new IOException("The quorum's server cannot be set up: " + e.getMessage(), e);
    }
    try {
      server.start();
    } catch (IOException | RuntimeException e) {
      server.close();
      throw new IOException(
          "The quorum cannot listen at port %s: %s".formatted(options.bindPort(), rootMessage(e)),
          e);
    }
    return new RaftNode(clock, options, self, properties, server, gate);
  }

  private static String rootMessage(Throwable failure) {
    String message = failure.toString();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      message = cause.getMessage() == null ? message : cause.getMessage();
    }
    return message;
  }

  public RaftServer server() {
    return server;
  }

  public RaftPeerId id() {
    return id;
  }

  /** Returns Ratis's handle for this node's Raft group, or null before the group's first start. */
  public RaftServer.@Nullable Division division() {
    return division;
  }

  /** Adds the remedy to an error that corrupt files of a group may have caused. */
  public static IOException withRemedy(Exception cause, Path group) {
    return new IOException(
        ("%s. If files in %s are corrupt or lost, run \"barnabas restore\" with this node's data"
                + " directories and start it: it sets these files aside, and gets the metadata"
                + " from the other controllers")
            .formatted(
                Objects.requireNonNullElse(cause.getMessage(), "The quorum cannot start"), group),
        cause);
  }

  /**
   * Starts the Raft group for the first time in this process, from its files on disk if it has any.
   *
   * @param votes whether this node is a voter according to its files
   */
  void startGroup(ClusterFile cluster, boolean votes) throws IOException {
    Path state = cluster.raftDirectory(options.directory());
    if (cluster.begun() && !cluster.hasRaftFiles(options.directory())) {
      throw new IOException(
          ("%s is gone, in which this node kept what it promised to the quorum; restore it as it"
                  + " was last, or empty the whole data directory %s, not only a part of it, so"
                  + " that the node joins as a new one")
              .formatted(state, options.directory().toAbsolutePath().getParent()));
    }
    cluster.setEarlierGenerationsAside(options.directory());
    cluster.restoreSnapshotDirectory(options.directory());
    cluster.fsyncOpenSegment(options.directory());
    Path storage = cluster.createStorageDirectory(options.directory());
    RatisSettings.setStorage(properties, storage);
    try {
      addGroupToServer(cluster, votes);
    } catch (IOException | IllegalStateException e) {
      throw withRemedy(e, state);
    }
    if (!cluster.begun()) {
      SnapshotFiles.fsyncDirectory(state);
      SnapshotFiles.fsyncDirectory(storage);
      cluster.asBegun().write(options.directory());
    }
  }

  private void addGroupToServer(ClusterFile cluster, boolean votes) throws IOException {
    RatisSettings.setElectionTimeouts(properties, options.tuning(), votes);
    wasStartedAsVoter = votes;
    RatisSettings.setFirstElectionTimeouts(properties, electionTimeoutFactor());
    RaftGroupId groupId = RaftGroupId.valueOf(cluster.generation().group());
    RaftGroup group = RaftGroup.valueOf(groupId, peers(cluster));
    await(
        server.groupManagementAsync(
            GroupManagementRequest.newAdd(ClientId.randomId(), id, 1, group, false)));
    RaftServer.Division begun = server.getDivision(groupId);
    division = begun;
    ElectionTimeouts.install(begun, this::electionTimeoutFactor);
    VoteFile.install(begun, clock, nanos -> voteNanos.accumulateAndGet(nanos, Math::max));
    gate.setUnflushedEntries(new UnflushedEntries(begun));
    gate.open();
  }

  /**
   * The group's first members. A node that is not among the voters must list itself as a listener.
   */
  private List<RaftPeer> peers(ClusterFile cluster) {
    List<RaftPeer> peers = new ArrayList<>();
    boolean voter = false;
    for (QuorumMember member : cluster.voters()) {
      peers.add(PeerNames.peer(member, RaftPeerRole.FOLLOWER));
      voter |= PeerNames.isSameMember(member, self);
    }
    if (!voter) {
      peers.add(PeerNames.peer(self, RaftPeerRole.LISTENER));
    }
    return peers;
  }

  /**
   * Stops the Raft group on this node and waits for its threads. Its files are kept, and the server
   * keeps listening.
   */
  void stop(ClusterFile cluster) throws IOException {
    prepareGroupStop();
    RaftGroupId groupId = RaftGroupId.valueOf(cluster.generation().group());
    await(
        server.groupManagementAsync(
            GroupManagementRequest.newRemove(ClientId.randomId(), id, 2, groupId, false, false)));
  }

  /**
   * Starts the Raft group again after a {@link #stop}. Fails while the previous instance still uses
   * its files.
   */
  void startGroupAgain(ClusterFile cluster, boolean votes) throws IOException {
    addGroupToServer(cluster, votes);
  }

  private static void await(CompletableFuture<RaftClientReply> reply) throws IOException {
    try {
      RaftClientReply done = reply.join();
      if (done.getException() != null) {
        throw done.getException();
      }
    } catch (CompletionException e) {
      Throwable cause = JavaUtils.unwrapCompletionException(e);
      while (cause instanceof CompletionException && cause.getCause() != null) {
        cause = cause.getCause();
      }
      if (cause instanceof RuntimeException runtime) {
        throw runtime;
      }
      throw new IOException("The quorum cannot start: " + rootMessage(cause), cause);
    }
  }

  /**
   * Opens a new connection to a member that has just started. After a refusal, gRPC pauses before
   * it connects again, even if the member listens by then. A leader's calls do not pause.
   */
  public void reconnectTo(QuorumMember started) {
    RaftServer.Division current = division;
    if (current != null && !current.getInfo().isLeader()) {
      server
          .getServerRpc()
          .handleException(
              PeerNames.peerId(started), new ConnectException("It did not listen before"), true);
    }
  }

  /**
   * Sets the factor by which the configured election timeouts are multiplied. It also applies after
   * a restart of the group.
   */
  public void stretchTimeouts(int factor) {
    if (factor != timeoutFactor) {
      timeoutFactor = factor;
      RatisSettings.setFirstElectionTimeouts(properties, electionTimeoutFactor());
    }
  }

  /**
   * Returns the factor by which the election timeouts are currently multiplied. It is 1 for an
   * observer, whose timeout is a day anyway.
   */
  public int electionTimeoutFactor() {
    return wasStartedAsVoter ? timeoutFactor : 1;
  }

  /** Returns the longest time that storing a vote has taken since the last call, and resets it. */
  public long takeMaxVoteWriteNanos() {
    return voteNanos.getAndSet(0);
  }

  /** Whether this node leads, and may propose. */
  public boolean isReadyLeader() {
    RaftServer.Division current = division;
    return current != null && current.getInfo().isLeader() && current.getInfo().isLeaderReady();
  }

  public RaftRequestAdmission gate() {
    return gate;
  }

  /** Returns whether the Raft group was started as a voter, so that it can start elections. */
  public boolean wasStartedAsVoter() {
    return wasStartedAsVoter;
  }

  /**
   * Returns whether a group that was started as an observer may restart as a voter now, after its
   * promotion. It waits until the promotion is committed, because an earlier restart would delay
   * that. But it restarts at once if the leader is silent, since the next election may need this
   * vote: until the restart Ratis refuses it, because its election timer never expires.
   */
  public boolean mayRestartAsVoter() {
    RaftServer.Division current = division;
    return current != null
        && !wasStartedAsVoter
        && (current.getRaftConf().getLogEntryIndex() <= current.getRaftLog().getLastCommittedIndex()
            || LeaderSilence.isLeaderSilentFor(current, options.tuning().electionTimeoutMaxMs()));
  }

  /**
   * Returns whether this node is a voter and has received all committed entries. A node that is
   * still catching up passes through older configurations, which may show a vote that it has since
   * lost.
   */
  public boolean hasCurrentVote() {
    RaftServer.Division current = division;
    if (current == null || !wasStartedAsVoter) {
      return false;
    }
    long nextIndex = current.getRaftLog().getNextIndex();
    return current.getCommitInfos().stream().allMatch(each -> each.getCommitIndex() < nextIndex)
        && hasVote();
  }

  /** Returns whether this node is a voter in the latest Raft configuration that it has received. */
  boolean hasVote() {
    RaftConfiguration members = configuration();
    return members != null && members.getPeer(id, RaftPeerRole.FOLLOWER) != null;
  }

  /**
   * Returns whether Ratis (3.3.0) refuses to vote on this node until a leader has contacted it.
   * That happens if the node stopped while it was being promoted. The other voters may need its
   * vote to elect any leader.
   */
  public boolean waitsForLeader() {
    RaftServer.Division current = division;
    return current != null
        && current.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
        && hasVote();
  }

  /**
   * Makes Ratis start voting when it is stuck waiting for a first contact from a leader. Sends it
   * an empty heartbeat that appears to come from another voter.
   */
  public void unblockVoting() {
    RaftServer.Division current = division;
    if (current == null) {
      return;
    }
    Optional<RaftPeer> other =
        current.getRaftConf().getCurrentPeers().stream()
            .filter(peer -> !peer.getId().equals(id))
            .findFirst();
    if (other.isPresent() && waitsForLeader()) {
      try {
        var _ = server.appendEntriesAsync(heartbeat(current, other.get().getId()));
      } catch (IOException e) {
        QuorumLogger.LOG.info("This node does not vote yet: {}", e.getMessage());
      }
    }
  }

  private AppendEntriesRequestProto heartbeat(RaftServer.Division to, RaftPeerId from) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(from.toByteString())
                .setReplyId(id.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(to.getGroup().getGroupId())))
        .setLeaderTerm(to.getInfo().getCurrentTerm())
        .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
        .build();
  }

  /**
   * Returns whether Ratis currently runs this node in a voter's role, as opposed to an observer's.
   */
  public boolean hasVoterRole() {
    RaftServer.Division current = division;
    return current != null && current.getInfo().getCurrentRole() != RaftPeerRole.LISTENER;
  }

  /**
   * Returns the current term of a Raft server that has started. It takes the server's lock, under
   * which a vote first compares the logs and only then raises the term.
   */
  public long termAfterPendingVote() {
    RaftServer.Division current = Objects.requireNonNull(division, "Raft has not started");
    synchronized (current) {
      return current.getInfo().getCurrentTerm();
    }
  }

  /**
   * Returns whether any entry is not fsynced yet. That includes the entries that this node appended
   * while it was the leader.
   */
  public boolean hasUnflushedEntries() {
    RaftServer.Division current = division;
    return current != null
        && (!new UnflushedEntries(current).isEmpty()
            || current.getRaftLog().getFlushIndex() < current.getRaftLog().getNextIndex() - 1);
  }

  /**
   * Makes this node follow a snapshot's sender, as {@link SnapshotOverlap#followSender} describes.
   * Returns false if that has failed, in which case the snapshot must be refused.
   */
  public boolean followSenderOf(InstallSnapshotRequestProto request) {
    RaftServer.Division current = division;
    try {
      if (current != null) {
        SnapshotOverlap.followSender(current, request);
      }
      return true;
    } catch (IOException e) {
      QuorumLogger.LOG.info("This node cannot take the leader's snapshot yet: {}", e.getMessage());
      return false;
    }
  }

  /** Prepares the log for a leader's snapshot, as {@link SnapshotOverlap#resolve} describes. */
  public InstallSnapshotRequestProto prepareForSnapshot(InstallSnapshotRequestProto request) {
    RaftServer.Division current = division;
    return current == null ? request : SnapshotOverlap.resolve(current, request);
  }

  /**
   * Returns whether the leader will still append an entry with the commit index to this node's log,
   * even if nothing more is proposed.
   */
  public boolean isCommitEntryDue() {
    RaftServer.Division current = division;
    return current != null && CommitEntries.isCommitEntryDue(current.getRaftLog());
  }

  public @Nullable RaftConfiguration configuration() {
    RaftServer.Division current = division;
    return current == null ? null : current.getRaftConf();
  }

  public void close() throws IOException {
    prepareGroupStop();
    server.close();
  }

  private void prepareGroupStop() {
    gate.close();
    RaftServer.Division current = division;
    if (current != null) {
      LogEvictor.stopEvictionThread(current);
    }
  }
}
