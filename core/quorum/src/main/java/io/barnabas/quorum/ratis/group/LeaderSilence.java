package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.Clock;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;

/**
 * For how long this node has heard nothing of a leader. Ratis does not tell of a leader that it has
 * not heard of since it started. For one thread.
 */
public final class LeaderSilence {
  /** A leader that runs sends many times within it. */
  public static final long FORGOTTEN_MS = 10_000;

  /** Longer than a controller takes to start again. */
  public static final long ABANDONED_MS = 60_000;

  /** If its former address still reaches this node, the node hears the leader within this time. */
  private static final long MOVED_MS = 1_000;

  private static final long MILLISECOND_NANOS = 1_000_000L;

  private final Clock clock;
  private OptionalLong leaderlessNanos = OptionalLong.empty();

  public LeaderSilence(Clock clock) {
    this.clock = clock;
  }

  /**
   * To be called in each round.
   *
   * @param led whether a leader is known
   */
  public void look(boolean led) {
    if (led) {
      leaderlessNanos = OptionalLong.empty();
    } else if (leaderlessNanos.isEmpty()) {
      leaderlessNanos = OptionalLong.of(clock.nanoTime());
    }
  }

  /** Whether no leader was known for so long. */
  public boolean isLeaderless(long ms) {
    return leaderlessNanos.isPresent()
        && clock.nanoTime() - leaderlessNanos.getAsLong() > ms * MILLISECOND_NANOS;
  }

  /**
   * Whether the leader sends nothing to this member without a vote. The quorum has dropped the
   * member then, or knows it at another address. A member that stopped between two roles is a
   * follower to Ratis, whose timer never makes it forget its leader.
   */
  public boolean isForgotten(RaftServer.Division division, QuorumMember self) {
    boolean listens = division.getInfo().getCurrentRole() == RaftPeerRole.LISTENER;
    return (listens || !PeerNames.contains(division.getRaftConf().getCurrentPeers(), self))
        && (isLeaderless(listens && hasMoved(division, self) ? MOVED_MS : FORGOTTEN_MS)
            || isSilent(division, FORGOTTEN_MS));
  }

  private static boolean hasMoved(RaftServer.Division division, QuorumMember self) {
    return PeerNames.members(division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER)).stream()
        .anyMatch(known -> PeerNames.same(known, self) && !known.equals(self));
  }

  /** Whether the last request of this member's own leader came so long ago. */
  static boolean isSilent(RaftServer.Division division, long ms) {
    return division
            .getInfo()
            .getRoleInfoProto()
            .getFollowerInfo()
            .getLeaderInfo()
            .getLastRpcElapsedTimeMs()
        > ms;
  }
}
