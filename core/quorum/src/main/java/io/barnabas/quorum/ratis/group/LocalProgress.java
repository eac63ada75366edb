package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumStatus;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.Clock;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Reads this node's vote from Ratis, and measures the node's lag. Safe for use by any thread. */
final class LocalProgress {
  private final Clock clock;

  /** The last time at which this node is known to have applied all committed entries. */
  private final AtomicLong caughtUpNanos;

  LocalProgress(Clock clock) {
    this.clock = clock;
    caughtUpNanos = new AtomicLong(clock.nanoTime());
  }

  /**
   * Updates the time at which this node was last caught up with the leader. Must be called
   * periodically.
   */
  void updateCaughtUpTime(RaftServer.Division division) {
    DivisionInfo info = division.getInfo();
    if (info.isLeaderReady()) {
      recordCaughtUp(0);
      return;
    }
    RoleInfoProto role = info.getRoleInfoProto();
    if (role.getFollowerInfo().getLeaderInfo().hasId()
        && info.getLeaderId() != null
        && hasAppliedAll(division)) {
      recordCaughtUp(role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs());
    }
  }

  /**
   * Returns whether this node has applied the highest commit index of any member. Each request from
   * the leader carries those indexes.
   */
  private static boolean hasAppliedAll(RaftServer.Division division) {
    long committed = -1;
    for (CommitInfoProto member : division.getCommitInfos()) {
      committed = Math.max(committed, member.getCommitIndex());
    }
    return division.getInfo().getLastAppliedIndex() >= committed;
  }

  private void recordCaughtUp(long agoMs) {
    long atNanos = clock.nanoTime() - TimeUnit.MILLISECONDS.toNanos(agoMs);
    caughtUpNanos.accumulateAndGet(atNanos, (known, next) -> next - known > 0 ? next : known);
  }

  /**
   * Returns this node's current vote and lag. Never waits.
   *
   * @param division null before the Raft group has started
   */
  QuorumStatus.Own currentVoteAndLag(RaftServer.@Nullable Division division) {
    if (division == null) {
      return new QuorumStatus.Own(OptionalInt.empty(), lagMs());
    }
    updateCaughtUpTime(division);
    return new QuorumStatus.Own(vote(division), division.getInfo().isLeaderReady() ? 0 : lagMs());
  }

  private long lagMs() {
    long knownNanos = caughtUpNanos.get();
    return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - knownNanos);
  }

  /**
   * Returns the id of the node that this node voted for in its current term, or empty if none. This
   * does not touch the disk, because Ratis keeps the vote in memory.
   */
  private static OptionalInt vote(RaftServer.Division division) {
    try {
      RaftPeerId vote = division.getRaftLog().loadMetadata().getVotedFor();
      return vote.toString().isEmpty()
          ? OptionalInt.empty()
          : OptionalInt.of(PeerNames.nodeId(vote));
    } catch (IOException e) {
      throw new IllegalStateException("The group has begun without its vote", e);
    }
  }
}
