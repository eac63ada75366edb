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
 * Notices the end of the leader's process at once, while Raft alone waits for the leader's silence.
 * Each voter keeps a call to the leader open. When the call breaks and no process listens at the
 * leader's address, one voter stands for election without waiting. It is the voter with the longest
 * log, as it would not vote for the others; of equals, it is the one with the lowest id. The others
 * keep to Raft's time-out, since a lost election makes all voters wait anew. A leader that this
 * node could never reach is not judged.
 *
 * <p>The election comes early, but needs a majority as any other. It does not ask first whether
 * others hear the leader, so reads must not rely on a leader's lease. For the supervisor's thread,
 * except for the reports of calls.
 */
final class LeaderWatch {
  private static final long REACHABLE_TIMEOUT_MS = 500;

  private static final int MAX_ATTEMPTS = 10;

  /** A call that breaks though the leader is there is not made again at once. */
  private static final long AGAIN_NANOS = 1_000_000_000L;

  private final QuorumMember self;
  private final MembershipRpc rpc;
  private final Clock clock;
  private final long responseTimeoutMs;

  private enum End {
    NONE,
    /** No process listens at the leader's address. */
    GONE,
    /** The leader may be there. */
    BROKEN
  }

  /** One leader in one term, and the call to it. */
  private static final class Watched {
    private final RaftPeerId leader;
    private final long term;
    private MembershipRpc.@Nullable Watch call;

    /** Whether a call to it was ever open. */
    private volatile boolean reached;

    private volatile End end = End.NONE;
    private volatile long endNanos;

    /** Whether this node is the one to stand; not asked yet while it is null. */
    private @Nullable CompletableFuture<Boolean> first;

    /** Whether this node stood for election because the leader was gone. */
    private boolean stood;

    Watched(RaftPeerId leader, long term, boolean reached) {
      this.leader = leader;
      this.term = term;
      this.reached = reached;
    }
  }

  private volatile @Nullable Watched watched;

  /**
   * Watches no leader yet.
   *
   * @param responseTimeoutMs another voter that is silent for longer is not expected to stand
   */
  LeaderWatch(QuorumMember self, MembershipRpc rpc, Clock clock, long responseTimeoutMs) {
    this.self = self;
    this.rpc = rpc;
    this.clock = clock;
    this.responseTimeoutMs = responseTimeoutMs;
  }

  /** To be called every now and then, and whenever the group has news. */
  void look(RatisGroup kept, RaftServer.Division division) {
    RaftPeerId leader = division.getInfo().getLeaderId();
    long term = division.getInfo().getCurrentTerm();
    boolean stands = division.getInfo().getCurrentRole() == RaftPeerRole.FOLLOWER;
    Watched now = watched;
    if (leader == null || !stands || leader.equals(kept.node().id())) {
      end();
      return;
    }
    if (now == null || !now.leader.equals(leader) || now.term != term) {
      end();
      begin(kept, division, new Watched(leader, term, false));
      return;
    }
    if (now.end == End.BROKEN && clock.nanoTime() - now.endNanos >= AGAIN_NANOS) {
      begin(kept, division, new Watched(leader, term, now.reached));
    } else if (now.end == End.GONE && !now.stood && isFirst(kept, division, now)) {
      now.stood = true;
      QuorumLogger.LOG.info("Node {} leads no more: it has ended", PeerNames.nodeId(leader));
      kept.call(() -> stand(division, leader));
    }
  }

  private void begin(RatisGroup kept, RaftServer.Division division, Watched begun) {
    var peer = division.getRaftConf().getPeer(begun.leader, RaftPeerRole.FOLLOWER);
    if (peer == null) {
      return;
    }
    QuorumMember member = rpc.addresses().of(PeerNames.member(peer));
    begun.call =
        rpc.watch(
            member.host(),
            member.port(),
            wasOpen -> {
              if (wasOpen || begun.reached) {
                begun.reached = true;
                checkReachable(kept, begun, member, 1);
              } else {
                ended(kept, begun, End.BROKEN);
              }
            });
    watched = begun;
  }

  private void ended(RatisGroup kept, Watched watched, End end) {
    watched.endNanos = clock.nanoTime();
    watched.end = end;
    kept.wake();
  }

  /**
   * A connection that breaks says little if another one can be made. One that is made while the
   * process ends breaks as well, and is tried again.
   */
  private void checkReachable(RatisGroup kept, Watched broken, QuorumMember member, int attempt) {
    var _ =
        rpc.ask(member.host(), member.port(), greeting(kept), REACHABLE_TIMEOUT_MS)
            .whenComplete((response, failure) -> {
              if (failure == null) {
                ended(kept, broken, End.BROKEN);
              } else if (MembershipRpc.isRefusedConnection(failure)) {
                ended(kept, broken, End.GONE);
              } else if (attempt < MAX_ATTEMPTS && !MembershipRpc.isLate(failure)) {
                checkReachable(kept, broken, member, attempt + 1);
              } else {
                ended(kept, broken, End.BROKEN);
              }
            });
  }

  /** Whether no other voter goes before this node; not as long as that is not known. */
  private boolean isFirst(RatisGroup kept, RaftServer.Division division, Watched gone) {
    CompletableFuture<Boolean> asked = gone.first;
    if (asked == null) {
      asked = askOthers(kept, division, gone.leader);
      gone.first = asked;
      var _ = asked.thenRun(kept::wake);
    }
    return asked.getNow(false);
  }

  private CompletableFuture<Boolean> askOthers(
      RatisGroup kept, RaftServer.Division division, RaftPeerId gone) {
    LogEnd own = LogEnd.of(division);
    CompletableFuture<Boolean> first = CompletableFuture.completedFuture(true);
    for (QuorumMember voter :
        rpc.addresses().of(PeerNames.members(division.getRaftConf().getCurrentPeers()))) {
      if (voter.nodeId() != self.nodeId() && !PeerNames.peerId(voter).equals(gone)) {
        CompletableFuture<Boolean> afterThis =
            rpc.ask(voter.host(), voter.port(), greeting(kept), responseTimeoutMs)
                .handle((response, failure) -> !goesFirst(voter, response, failure, own));
        first = first.thenCombine(afterThis, Boolean::logicalAnd);
      }
    }
    return first;
  }

  /** A voter whose response is lost counts as if its log ended where this node's does. */
  private boolean goesFirst(
      QuorumMember other, @Nullable Response response, @Nullable Throwable failure, LogEnd own) {
    if (failure != null
        && (MembershipRpc.isRefusedConnection(failure) || MembershipRpc.isLate(failure))) {
      return false;
    }
    int order = response == null ? 0 : response.logEnd().compareTo(own);
    return order > 0 || (order == 0 && other.nodeId() < self.nodeId());
  }

  private MembershipQuery greeting(RatisGroup kept) {
    return MembershipQuery.of(Kind.GREET, kept.cluster(), self);
  }

  /** As if the leader had handed over to this node, which Ratis believes only of its own term. */
  static void stand(RaftServer.Division division, RaftPeerId leader) {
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
      QuorumLogger.LOG.info("Not elected early: {}", e.getMessage());
    }
  }

  /** Whether a call to the leader is open, so that its end would be noticed. For any thread. */
  boolean isOpen() {
    Watched now = watched;
    return now != null && now.end == End.NONE && Objects.requireNonNull(now.call).isOpen();
  }

  void end() {
    Watched now = watched;
    watched = null;
    if (now != null) {
      Objects.requireNonNull(now.call).cancel();
    }
  }
}
