package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Response;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.storage.LogEnd;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Detects at once that the leader's process has ended, whereas Raft alone waits for an election
 * timeout. Each voter keeps a gRPC call to the leader open. When the call breaks and no process
 * listens at the leader's address, one voter starts an election immediately. That is the voter with
 * the longest log, since it would not vote for the others; ties go to the lowest id. The other
 * voters keep to Raft's timeout, because a lost election makes all voters wait again. A leader that
 * this node could never reach is not considered dead.
 *
 * <p>The early election needs a majority like any other. It skips the pre-vote, so reads must not
 * rely on a leader's lease. Only the supervisor's thread may use this class, except for the
 * callbacks of the calls.
 */
final class LeaderWatch {
  private static final long REACHABLE_TIMEOUT_MS = 500;

  private static final int MAX_ATTEMPTS = 10;

  /**
   * The delay before the watch call is reopened after it broke although the leader may still be
   * running.
   */
  private static final long AGAIN_NANOS = 1_000_000_000L;

  private final QuorumMember self;
  private final MembershipRpc rpc;
  private final Clock clock;
  private final long responseTimeoutMs;

  private enum End {
    NONE,
    /** No process listens at the leader's address. */
    GONE,
    /** The call to the leader broke, but the leader may still be running. */
    BROKEN
  }

  /** One leader in one term, and the call to it. */
  private static final class Watched {
    private final RaftPeerId leader;
    private final long term;
    private MembershipRpc.@Nullable Watch call;

    /**
     * Whether a watch call to this leader was ever open. A leader that was never reached is not
     * considered dead.
     */
    private volatile boolean reached;

    private volatile End end = End.NONE;
    private volatile long endNanos;

    /**
     * Completes with whether this node should start the early election, or null if the other voters
     * have not been queried yet.
     */
    private @Nullable CompletableFuture<Boolean> first;

    /**
     * Whether this node has already started an early election because this leader's process ended.
     */
    private boolean stood;

    Watched(RaftPeerId leader, long term, boolean reached) {
      this.leader = leader;
      this.term = term;
      this.reached = reached;
    }
  }

  private volatile @Nullable Watched watched;

  /**
   * Creates a watch that is not connected to any leader yet.
   *
   * @param responseTimeoutMs another voter that does not respond within this time is not expected
   *     to start an election
   */
  LeaderWatch(QuorumMember self, MembershipRpc rpc, Clock clock, long responseTimeoutMs) {
    this.self = self;
    this.rpc = rpc;
    this.clock = clock;
    this.responseTimeoutMs = responseTimeoutMs;
  }

  /**
   * Keeps a watch call open to the current leader, and starts an early election if the leader's
   * process has ended and this node is the best candidate. The supervisor calls this periodically
   * and after each event in the Raft group.
   */
  void checkLeaderProcess(RatisGroup kept, RaftServer.Division division) {
    RaftPeerId leader = division.getInfo().getLeaderId();
    long term = division.getInfo().getCurrentTerm();
    boolean stands = division.getInfo().getCurrentRole() == RaftPeerRole.FOLLOWER;
    Watched now = watched;
    if (leader == null || !stands || leader.equals(kept.node().id())) {
      cancelWatch();
      return;
    }
    if (now == null || !now.leader.equals(leader) || now.term != term) {
      cancelWatch();
      openWatchCall(kept, division, new Watched(leader, term, false));
      return;
    }
    if (now.end == End.BROKEN && clock.nanoTime() - now.endNanos >= AGAIN_NANOS) {
      openWatchCall(kept, division, new Watched(leader, term, now.reached));
    } else if (now.end == End.GONE && !now.stood && isBestCandidate(kept, division, now)) {
      now.stood = true;
      QuorumLogger.LOG.info("Node {} leads no more: it has ended", PeerNames.nodeId(leader));
      kept.submitRatisCall(() -> startElectionNow(division, leader));
    }
  }

  private void openWatchCall(RatisGroup kept, RaftServer.Division division, Watched begun) {
    var peer = division.getRaftConf().getPeer(begun.leader, RaftPeerRole.FOLLOWER);
    if (peer == null) {
      return;
    }
    QuorumMember member = rpc.addresses().withCurrentAddress(PeerNames.member(peer));
    begun.call =
        rpc.watch(
            member.host(),
            member.port(),
            wasOpen -> {
              if (wasOpen || begun.reached) {
                begun.reached = true;
                checkReachable(kept, begun, member, 1);
              } else {
                recordWatchEnd(kept, begun, End.BROKEN);
              }
            });
    watched = begun;
  }

  private void recordWatchEnd(RatisGroup kept, Watched watched, End end) {
    watched.endNanos = clock.nanoTime();
    watched.end = end;
    kept.wakeSupervisor();
  }

  /**
   * Probes the leader's address after the watch call broke. Only a refused connection proves that
   * its process has ended. A connection that is opened while the process is ending breaks too, so
   * the probe is retried.
   */
  private void checkReachable(RatisGroup kept, Watched broken, QuorumMember member, int attempt) {
    var _ =
        rpc.sendRequest(member.host(), member.port(), greeting(kept), REACHABLE_TIMEOUT_MS)
            .whenComplete((response, failure) -> {
              if (failure == null) {
                recordWatchEnd(kept, broken, End.BROKEN);
              } else if (MembershipRpc.isRefusedConnection(failure)) {
                recordWatchEnd(kept, broken, End.GONE);
              } else if (attempt < MAX_ATTEMPTS && !MembershipRpc.isTimeout(failure)) {
                checkReachable(kept, broken, member, attempt + 1);
              } else {
                recordWatchEnd(kept, broken, End.BROKEN);
              }
            });
  }

  /**
   * Returns whether this node is the voter that should start the early election. Returns false
   * while the other voters' responses are outstanding.
   */
  private boolean isBestCandidate(RatisGroup kept, RaftServer.Division division, Watched gone) {
    CompletableFuture<Boolean> asked = gone.first;
    if (asked == null) {
      asked = compareWithOtherVoters(kept, division, gone.leader);
      gone.first = asked;
      var _ = asked.thenRun(kept::wakeSupervisor);
    }
    return asked.getNow(false);
  }

  private CompletableFuture<Boolean> compareWithOtherVoters(
      RatisGroup kept, RaftServer.Division division, RaftPeerId gone) {
    LogEnd own = LogEnd.of(division);
    CompletableFuture<Boolean> first = CompletableFuture.completedFuture(true);
    for (QuorumMember voter :
        rpc.addresses()
            .withCurrentAddress(PeerNames.members(division.getRaftConf().getCurrentPeers()))) {
      if (voter.nodeId() != self.nodeId() && !PeerNames.peerId(voter).equals(gone)) {
        CompletableFuture<Boolean> afterThis =
            rpc.sendRequest(voter.host(), voter.port(), greeting(kept), responseTimeoutMs)
                .handle((response, failure) -> !isBetterCandidate(voter, response, failure, own));
        first = first.thenCombine(afterThis, Boolean::logicalAnd);
      }
    }
    return first;
  }

  /**
   * Returns whether another voter has priority over this node for the early election, by a longer
   * log or else a lower id. An unreachable or late voter has none; a voter whose response was lost
   * counts as having an equal log.
   */
  private boolean isBetterCandidate(
      QuorumMember other, @Nullable Response response, @Nullable Throwable failure, LogEnd own) {
    if (failure != null
        && (MembershipRpc.isRefusedConnection(failure) || MembershipRpc.isTimeout(failure))) {
      return false;
    }
    int order = response == null ? 0 : response.logEnd().compareTo(own);
    return order > 0 || (order == 0 && other.nodeId() < self.nodeId());
  }

  private MembershipQuery greeting(RatisGroup kept) {
    return MembershipQuery.of(Kind.GREET, kept.cluster(), self);
  }

  /**
   * Starts an election on this node at once, by faking a leadership transfer from the former
   * leader. The request carries this node's own last entry, because Ratis accepts it only for its
   * own term.
   */
  static void startElectionNow(RaftServer.Division division, RaftPeerId leader) {
    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    try {
      var _ =
          division
              .getRaftServer()
              .startLeaderElection(
                  StartLeaderElectionRequestProto.newBuilder()
                      .setServerRequest(
                          RaftRpcRequestProto.newBuilder()
                              .setRequestorId(leader.toByteString())
                              .setReplyId(division.getId().toByteString())
                              .setRaftGroupId(
                                  ProtoUtils.toRaftGroupIdProtoBuilder(
                                      division.getGroup().getGroupId())))
                      .setLeaderLastEntry(
                          last == null ? TermIndexProto.getDefaultInstance() : last.toProto())
                      .build());
    } catch (IOException e) {
      QuorumLogger.LOG.info("The early election could not be started: {}", e.getMessage());
    }
  }

  /**
   * Returns whether a watch call to the leader is open, so that the end of its process would be
   * detected at once. Any thread may call this.
   */
  boolean isOpen() {
    Watched now = watched;
    return now != null && now.end == End.NONE && Objects.requireNonNull(now.call).isOpen();
  }

  void cancelWatch() {
    Watched now = watched;
    watched = null;
    if (now != null) {
      Objects.requireNonNull(now.call).cancel();
    }
  }
}
