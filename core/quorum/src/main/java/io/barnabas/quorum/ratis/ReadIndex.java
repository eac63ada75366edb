package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.Kind;
import io.barnabas.quorum.ratis.rpc.MembershipMessage.MembershipQuery;
import io.barnabas.quorum.ratis.rpc.MembershipRpc;
import io.barnabas.quorum.ratis.transport.LeadershipCheck;
import io.barnabas.quorum.ratis.transport.PeerNames;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Finds the index of the last entry that was committed before a request, as Raft's ReadIndex does.
 * A leader first asks the voters whether it still leads. Other members ask the leader.
 */
final class ReadIndex {
  private static final long ASK_TIMEOUT_MS = 3_000;

  private final QuorumMember self;
  private final MembershipRpc rpc;
  private final LeadershipCheck check;

  ReadIndex(QuorumMember self, MembershipRpc rpc, LeadershipCheck check) {
    this.self = self;
    this.rpc = rpc;
    this.check = check;
  }

  /**
   * Returns the index of the last entry committed before this call. A follower or observer requests
   * it from the leader. Fails with an {@link IOException} if no leader responds.
   */
  CompletableFuture<Long> requestCommittedIndex(RatisGroup group) {
    RaftServer.Division division = group.node().division();
    if (division == null || division.getInfo().isLeader()) {
      return confirmCommittedIndexAsLeader(group);
    }
    RaftPeerId id = division.getInfo().getLeaderId();
    RaftPeer leader = id == null ? null : division.getRaftConf().getPeer(id, RaftPeerRole.FOLLOWER);
    if (leader == null) {
      return CompletableFuture.failedFuture(new IOException("No leader of the quorum is known"));
    }
    QuorumMember asked = rpc.addresses().withCurrentAddress(PeerNames.member(leader));
    return rpc.readIndex(
            asked.host(),
            asked.port(),
            MembershipQuery.of(Kind.GREET, group.cluster(), self),
            ASK_TIMEOUT_MS)
        .exceptionallyCompose(failure ->
            // A leader of release 0.1 does not support this request, so fall back to Ratis's own
            // read.
            MembershipRpc.isUnknownCall(failure)
                ? group.appliedIndex()
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Has a majority confirm this node's leadership, and then returns the index of the last committed
   * entry. Fails if this node is not the leader.
   */
  CompletableFuture<Long> confirmCommittedIndexAsLeader(RatisGroup group) {
    RaftServer.Division division = group.node().division();
    if (division == null || !division.getInfo().isLeader()) {
      return CompletableFuture.failedFuture(new IOException("This node does not lead the quorum"));
    }
    // If another node had been elected before the confirmation, a majority would follow that node
    // instead. So after the confirmation, this node has everything that was committed before the
    // request.
    return check.confirmLeadership(division).thenCompose(none -> group.appliedIndex());
  }
}
