package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.group.RaftNode;
import io.barnabas.quorum.ratis.group.ReplicationProgress;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.World;
import java.net.ConnectException;
import org.apache.ratis.server.RaftServer;

/**
 * Replaces the connections to a voter that announces its start or a hung Raft. After a refusal,
 * gRPC backs off even if the voter listens by then. And Ratis (3.3.0) keeps a connection that is
 * open but delivers nothing, also when Raft restarts at either end.
 */
record Reconnector(World world, RaftNode node, ReplicationProgress progress) {
  private static final long RESPONSE_NANOS = 5_000_000_000L;

  /** A leader's calls do not back off, so it keeps its connections unless they stay silent. */
  void announced(QuorumMember voter) {
    RaftServer.Division division = node.division();
    if (division == null) {
      return;
    }
    if (division.getInfo().isLeader()) {
      var _ = world.clock().schedule(RESPONSE_NANOS, () -> startCheck(voter));
    } else {
      reconnect(voter);
    }
  }

  /** Closing a silent connection takes seconds, which other timers must not wait for. */
  private void startCheck(QuorumMember voter) {
    if (node.gate().isOpen()) {
      world.threads().startPlatform("barnabas-reconnect", () -> reconnectIfSilent(voter));
    }
  }

  /** A node that leads no longer cannot tell, and reconnects. */
  private void reconnectIfSilent(QuorumMember voter) {
    try {
      if (!progress.isReachable(voter)) {
        QuorumLogger.LOG.info("Reconnecting to voter {}", voter.nodeId());
        reconnect(voter);
      }
    } catch (RuntimeException e) {
      // Raft may have stopped meanwhile. A voter that stays without a leader announces again.
      QuorumLogger.LOG.warn("Cannot reconnect to voter {}", voter.nodeId(), e);
    }
  }

  private void reconnect(QuorumMember voter) {
    node.server()
        .getServerRpc()
        .handleException(PeerNames.peerId(voter), new ConnectException("It has restarted"), true);
  }
}
