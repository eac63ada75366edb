package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.storage.SnapshotFiles;
import io.barnabas.quorum.ratis.transport.PeerNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * The state machine to which Ratis applies its committed log. It accepts an entry only if the
 * entry's expected index equals the number of entries accepted so far, delivers it to the listener,
 * and drops all other entries. That number is the quorum's own index, and is stored in snapshots.
 * Each start of the Raft group has a new instance.
 */
final class QuorumStateMachine extends BaseStateMachine {
  /**
   * The number of recent mappings from Raft index to quorum index that are kept for reporting other
   * members' progress.
   */
  private static final int MAX_INDEX_MAPPINGS = 4096;

  /**
   * Receives the state machine's events other than committed entries. It may be called while Ratis
   * holds its locks.
   */
  interface Events {
    /** Called when a node was elected in the given term, or when this node starts to follow it. */
    void leaderChanged(RaftPeerId leader, long term);

    /** Called when this node has lost the quorum's leadership. */
    void deposed();

    /**
     * Called when a Raft configuration entry was applied, so the quorum's members may have changed.
     */
    void configurationChanged();

    /**
     * Called when enough bytes were applied since the last snapshot that another snapshot should be
     * taken.
     *
     * @param responded must be run once the snapshot is taken or has failed
     */
    void snapshotDue(Runnable responded);

    /**
     * Called when Ratis cannot or must not continue, because the disk is full or has failed, or an
     * entry or snapshot could not be applied.
     */
    void failed(IOException cause);
  }

  private final ClientId ownCalls;
  private final int nodeId;
  private final CommitReporter reporter;
  private final Proposals proposals;
  private final Events events;
  private final SnapshotPolicy snapshotsDue;
  private final SnapshotFiles storage = new SnapshotFiles();

  /**
   * The last Raft configuration entry that was applied since this state machine started, if any.
   */
  private volatile Optional<LogEntryProto> members = Optional.empty();

  /**
   * Ratis's handle for this node's group. It is set before Ratis reports any leader, which can
   * happen before the group's start returns.
   */
  private volatile RaftServer.@Nullable Division division;

  // Only the thread that applies entries uses the following fields.
  private long index;
  private int configurationTerm;

  /** Maps recent Raft indexes to the quorum's own entry indexes. Guarded by its own monitor. */
  private final TreeMap<Long, Long> quorumIndexByRaftIndex = new TreeMap<>();

  /**
   * The term in which this node last lost its leadership, or -1. It must not be reported as the
   * active controller for this or any earlier term.
   */
  private volatile long deposedTerm = -1;

  /**
   * The members after the last completed configuration change, or null if none was applied since
   * this state machine started.
   */
  private volatile @Nullable Settled committedMembers;

  /**
   * The quorum's voters and observers after a configuration change that is committed and complete.
   */
  record Settled(List<QuorumMember> voters, List<QuorumMember> listeners) {}

  QuorumStateMachine(
      ClientId ownCalls,
      int nodeId,
      CommitReporter reporter,
      Proposals proposals,
      Events events,
      int snapshotAfterBytes) {
    this.ownCalls = ownCalls;
    this.nodeId = nodeId;
    this.reporter = reporter;
    this.proposals = proposals;
    this.events = events;
    snapshotsDue = new SnapshotPolicy(snapshotAfterBytes);
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage raftStorage)
      throws IOException {
    super.initialize(server, groupId, raftStorage);
    division = server.getDivision(groupId);
    storage.init(raftStorage);
    loadLatestSnapshot();
    getLifeCycle().transition(LifeCycle.State.STARTING);
    getLifeCycle().transition(LifeCycle.State.RUNNING);
  }

  /**
   * Pauses the state machine and fsyncs a snapshot received from the leader. Ratis calls this,
   * holding a server lock, before it installs that snapshot.
   */
  @Override
  public void pause() {
    if (getLifeCycle().getCurrentState() == LifeCycle.State.RUNNING) {
      getLifeCycle().transition(LifeCycle.State.PAUSING);
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
    try {
      storage.fsyncReceived();
    } catch (IOException e) {
      events.failed(e);
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void reinitialize() throws IOException {
    try {
      storage.loadLatestSnapshot();
      loadLatestSnapshot();
      QuorumLogger.LOG.info("A snapshot was received that has all up to entry {}", index);
    } catch (IOException | RuntimeException e) {
      events.failed(new IOException("A snapshot that was received cannot be used", e));
      throw e;
    }
    if (getLifeCycle().getCurrentState() == LifeCycle.State.PAUSED) {
      getLifeCycle().transition(LifeCycle.State.STARTING);
      getLifeCycle().transition(LifeCycle.State.RUNNING);
    }
  }

  private void loadLatestSnapshot() throws IOException {
    var latest = storage.getLatestSnapshot();
    if (latest == null) {
      return;
    }
    SnapshotFiles.Content content = SnapshotFiles.read(latest.getFile().getPath());
    index = content.index();
    setLastAppliedTermIndex(latest.getTermIndex());
    recordIndexMapping(latest.getTermIndex().getIndex(), index);
    proposals.failProposalsCoveredBySnapshot(index);
    reporter.loadSnapshot(index, content.state());
  }

  @Override
  public long takeSnapshot() throws IOException {
    TermIndex applied = getLastAppliedTermIndex();
    if (index > reporter.index()) {
      throw new IOException("Entry %s has not been passed to the listener yet".formatted(index));
    }
    if (index < reporter.index()) {
      // Ratis was restarted and is still replaying, so the listener's state is ahead of this index.
      // No snapshot is taken.
      return -1;
    }
    byte[] state;
    try {
      state = reporter.snapshot();
    } catch (IllegalStateException e) {
      IOException cause = new IOException(e.getMessage(), e);
      events.failed(cause);
      throw cause;
    }
    Optional<LogEntryProto> last = members;
    if (last.isPresent()) {
      storage.persistMembersFile(last.get());
    }
    Path file = storage.write(applied, new SnapshotFiles.Content(index, state));
    snapshotsDue.onSnapshotTaken();
    QuorumLogger.LOG.info("Snapshot {} has all up to entry {}", file.getFileName(), index);
    return applied.getIndex();
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return storage;
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    proposals.markInRaftLog(transaction.getClientRequest().getCallId());
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto raftEntry = transaction.getLogEntry();
    try {
      apply(raftEntry.getIndex(), raftEntry.getStateMachineLogEntry());
    } catch (RuntimeException | Error e) {
      events.failed(new IOException("An entry could not be applied", e));
      throw e;
    }
    updateLastAppliedTermIndex(raftEntry.getTerm(), raftEntry.getIndex());
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  private void apply(long raftIndex, StateMachineLogEntryProto entry) {
    ByteString data = entry.getLogData();
    boolean taken = expectedIndex(data) == index;
    if (taken) {
      index++;
      reporter.deliverEntry(index, entry(data));
    }
    recordIndexMapping(raftIndex, index);
    if (snapshotsDue.addBytesAndCheckDue(data.size())) {
      events.snapshotDue(snapshotsDue::onSnapshotRequestEnded);
    }
    boolean own = ClientId.valueOf(entry.getClientId()).equals(ownCalls);
    proposals.completeAfterApply(own ? entry.getCallId() : 0, taken, index);
  }

  /** Encodes a proposal for the Raft log: its expected index as 8 bytes, followed by the entry. */
  static ByteString encode(long expectedIndex, byte[] entry) {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + entry.length);
    bytes.putLong(expectedIndex).put(entry).flip();
    return ByteString.copyFrom(bytes);
  }

  /**
   * Decodes the expected index from a proposal in the Raft log. It is the index of the last entry
   * on which the proposal was based.
   */
  static long expectedIndex(ByteString data) {
    return data.substring(0, Long.BYTES).asReadOnlyByteBuffer().getLong();
  }

  static byte[] entry(ByteString data) {
    return data.substring(Long.BYTES).toByteArray();
  }

  /**
   * Responds to a linearizable read with the index of the last delivered entry. Ratis calls this
   * once this node has applied everything that was committed when the read began.
   */
  @Override
  public CompletableFuture<Message> query(Message request) {
    return CompletableFuture.completedFuture(
        Message.valueOf(
            ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(reporter.index()).flip())));
  }

  static long decodeIndex(Message response) {
    return response.getContent().asReadOnlyByteBuffer().getLong();
  }

  private void recordIndexMapping(long raftIndex, long ownIndex) {
    synchronized (quorumIndexByRaftIndex) {
      quorumIndexByRaftIndex.put(raftIndex, ownIndex);
      if (quorumIndexByRaftIndex.size() > MAX_INDEX_MAPPINGS) {
        quorumIndexByRaftIndex.pollFirstEntry();
      }
    }
  }

  /**
   * Converts a Raft index to the quorum's own index of the last entry at or before it. Returns -1
   * if the Raft index is too old to be remembered.
   */
  long toQuorumIndex(long raftIndex) {
    synchronized (quorumIndexByRaftIndex) {
      Map.Entry<Long, Long> place = quorumIndexByRaftIndex.floorEntry(raftIndex);
      if (place != null) {
        return place.getValue();
      }
      return quorumIndexByRaftIndex.isEmpty() || quorumIndexByRaftIndex.firstEntry().getValue() <= 1
          ? 0
          : -1;
    }
  }

  @Nullable Settled committedMembers() {
    return committedMembers;
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    events.leaderChanged(leader, currentTerm());
  }

  private long currentTerm() {
    return Objects.requireNonNull(division).getInfo().getCurrentTerm();
  }

  @Override
  public void notifyNotLeader(java.util.Collection<TransactionContext> pending) {
    // The term may already have advanced. Using it is safe, because this node cannot be leading in
    // that term yet.
    deposedTerm = currentTerm();
    events.deposed();
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long raftIndex, RaftConfigurationProto configuration) {
    configurationTerm = Math.toIntExact(term);
    members =
        Optional.of(
            LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(raftIndex)
                .setConfigurationEntry(configuration)
                .build());
    if (configuration.getOldPeersCount() == 0) {
      committedMembers =
          new Settled(
              PeerNames.members(ProtoUtils.toRaftPeers(configuration.getPeersList())),
              PeerNames.members(ProtoUtils.toRaftPeers(configuration.getListenersList())));
    }
    events.configurationChanged();
  }

  /**
   * Reports this node as the active controller, unless it was deposed meanwhile. Ratis calls this
   * once the leader has applied the first entry of its term, and so all earlier entries.
   */
  @Override
  public void notifyLeaderReady() {
    if (configurationTerm > deposedTerm) {
      reporter.reportLeader(nodeId, configurationTerm);
      reporter.reportActive(nodeId, configurationTerm);
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
    events.failed(new IOException("The quorum's log could not be written", cause));
  }
}
