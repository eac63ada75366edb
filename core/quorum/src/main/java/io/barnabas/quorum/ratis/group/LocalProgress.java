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

  /** The last moment at which this node is known to have had all that was committed. */
  private final AtomicLong caughtUpNanos;

  LocalProgress(Clock clock) {
    this.clock = clock;
    caughtUpNanos = new AtomicLong(clock.nanoTime());
  }

  /** Notes whether this node has caught up. Must be called now and then. */
  void observe(RaftServer.Division division) {
    DivisionInfo info = division.getInfo();
    if (info.isLeaderReady()) {
      caughtUp(0);
      return;
    }
    RoleInfoProto role = info.getRoleInfoProto();
    if (role.getFollowerInfo().getLeaderInfo().hasId()
        && info.getLeaderId() != null
        && hasAppliedAll(division)) {
      caughtUp(role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs());
    }
  }

  /** Each request of the leader says how far the members have committed. */
  private static boolean hasAppliedAll(RaftServer.Division division) {
    long committed = -1;
    for (CommitInfoProto member : division.getCommitInfos()) {
      committed = Math.max(committed, member.getCommitIndex());
    }
    return division.getInfo().getLastAppliedIndex() >= committed;
  }

  private void caughtUp(long agoMs) {
    long atNanos = clock.nanoTime() - TimeUnit.MILLISECONDS.toNanos(agoMs);
    caughtUpNanos.accumulateAndGet(atNanos, (known, next) -> next - known > 0 ? next : known);
  }

  /**
   * The vote and the lag now. Never waits.
   *
   * @param division null before the group is begun
   */
  QuorumStatus.Own of(RaftServer.@Nullable Division division) {
    if (division == null) {
      return new QuorumStatus.Own(OptionalInt.empty(), lagMs());
    }
    observe(division);
    return new QuorumStatus.Own(vote(division), division.getInfo().isLeaderReady() ? 0 : lagMs());
  }

  private long lagMs() {
    long knownNanos = caughtUpNanos.get();
    return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - knownNanos);
  }

  /** Ratis reads the file of its vote when the group begins, and keeps the content in memory. */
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
