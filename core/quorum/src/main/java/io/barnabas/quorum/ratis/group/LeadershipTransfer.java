package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumLogger;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;

/** Lets another voter lead: the one whose log ends last, or else the next. */
final class LeadershipTransfer {
  private static final long TIMEOUT_MS = 1_000;

  private final RaftNode node;
  private final ClientId clientId;
  private final LongSupplier callIds;

  LeadershipTransfer(RaftNode node, ClientId clientId, LongSupplier callIds) {
    this.node = node;
    this.clientId = clientId;
    this.callIds = callIds;
  }

  /** Waits for each of the others in turn. Whether this node does not lead now. */
  boolean carryOut() {
    RaftServer.Division division = node.division();
    if (division == null) {
      return true;
    }
    List<RaftPeer> others =
        division.getRaftConf().getCurrentPeers().stream()
            .filter(peer -> !peer.getId().equals(node.id()))
            .sorted(
                Comparator.comparingLong(
                        (RaftPeer peer) -> ReplicationProgress.matchIndex(division, peer.getId()))
                    .reversed())
            .toList();
    for (RaftPeer next : others) {
      if (!division.getInfo().isLeader() || isTakenOver(division, next.getId())) {
        return true;
      }
    }
    return !division.getInfo().isLeader();
  }

  private boolean isTakenOver(RaftServer.Division division, RaftPeerId next) {
    try {
      return division
          .getRaftServer()
          .transferLeadershipAsync(
              new TransferLeadershipRequest(
                  clientId,
                  node.id(),
                  division.getGroup().getGroupId(),
                  callIds.getAsLong(),
                  next,
                  TIMEOUT_MS))
          .join()
          .isSuccess();
    } catch (IOException | RuntimeException e) {
      QuorumLogger.LOG.info("Not handed over to {}: {}", next, e.getMessage());
      return false;
    }
  }
}
