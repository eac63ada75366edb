package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumLogger;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Transfers the quorum's leadership to another voter, trying the voter with the longest log first.
 */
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

  /**
   * Tries to transfer the leadership to each other voter in turn, blocking up to a second for each.
   * Returns true if this node is not the leader afterwards.
   */
  boolean transferToBestVoter() {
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
      if (!division.getInfo().isLeader() || tryTransferTo(division, next.getId())) {
        return true;
      }
    }
    return !division.getInfo().isLeader();
  }

  boolean tryTransferTo(RaftServer.Division division, RaftPeerId next) {
    var request =
        new TransferLeadershipRequest(
            clientId,
            node.id(),
            division.getGroup().getGroupId(),
            callIds.getAsLong(),
            next,
            TIMEOUT_MS);
    try {
      return division.getRaftServer().transferLeadershipAsync(request).join().isSuccess();
    } catch (IOException | RuntimeException e) {
      QuorumLogger.LOG.info("Not handed over to {}: {}", next, e.getMessage());
      return false;
    } finally {
      clearPendingTransfer(division, request);
    }
  }

  /**
   * Clears a finished leadership transfer from Ratis's private state. Ratis (3.3.0) keeps a
   * transfer that fails at once, such as one to a stopped voter. The leader would then refuse every
   * entry and every other transfer until the next election, and none would come.
   */
  private static void clearPendingTransfer(
      RaftServer.Division division, TransferLeadershipRequest ended) {
    Object transfers = PrivateFields.read(division, "transferLeadership");
    @SuppressWarnings("unchecked") // The cast is safe, because only null is stored.
    var pending = (AtomicReference<@Nullable Object>) PrivateFields.read(transfers, "pending");
    Object transfer = pending.get();
    if (transfer != null && ended.equals(PrivateFields.read(transfer, "request"))) {
      pending.compareAndSet(transfer, null);
      // Another thread's transfer to the same voter waits for this one's outcome.
      ((Future<?>) PrivateFields.read(transfer, "replyFuture")).cancel(false);
    }
  }
}
