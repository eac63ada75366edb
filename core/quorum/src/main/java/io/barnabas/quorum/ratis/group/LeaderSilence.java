package io.barnabas.quorum.ratis.group;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.ratis.transport.PeerNames;
import io.barnabas.world.Clock;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;

/**
 * Measures how long this node has had no contact with a quorum leader. Ratis reports nothing about
 * a leader that it has not been contacted by since it started. Not thread-safe.
 */
public final class LeaderSilence {
  /**
   * The time without contact after which a member assumes that the leader has dropped it or that
   * there is none. A running leader sends many heartbeats within this time.
   */
  public static final long FORGOTTEN_MS = 10_000;

  /**
   * The time without a leader after which a normal controller restart can no longer be the cause.
   */
  public static final long ABANDONED_MS = 60_000;

  /**
   * How long an observer with a new address waits for the leader before it requests to join again.
   * If its former address still reaches it, a heartbeat arrives within this time.
   */
  private static final long MOVED_MS = 1_000;

  private static final long MILLISECOND_NANOS = 1_000_000L;

  private final Clock clock;
  private OptionalLong leaderlessNanos = OptionalLong.empty();

  public LeaderSilence(Clock clock) {
    this.clock = clock;
  }

  /**
   * Starts or resets the measurement of the time without a leader. The supervisor calls this in
   * each round.
   *
   * @param led whether a leader is known
   */
  public void recordLeaderPresence(boolean led) {
    if (led) {
      leaderlessNanos = OptionalLong.empty();
    } else if (leaderlessNanos.isEmpty()) {
      leaderlessNanos = OptionalLong.of(clock.nanoTime());
    }
  }

  /** Returns whether no leader has been known for more than the given number of milliseconds. */
  public boolean isLeaderlessFor(long ms) {
    return leaderlessNanos.isPresent()
        && clock.nanoTime() - leaderlessNanos.getAsLong() > ms * MILLISECOND_NANOS;
  }

  /**
   * Returns whether this node is not a voter and the leader has stopped sending to it, because the
   * quorum has dropped it or has an old address for it. The leader's last request is checked too:
   * Ratis treats a member that stopped between two roles as a follower, which never times out its
   * leader.
   */
  public boolean isDroppedByLeader(RaftServer.Division division, QuorumMember self) {
    boolean listens = division.getInfo().getCurrentRole() == RaftPeerRole.LISTENER;
    return (listens || !PeerNames.contains(division.getRaftConf().getCurrentPeers(), self))
        && (isLeaderlessFor(listens && hasMoved(division, self) ? MOVED_MS : FORGOTTEN_MS)
            || isLeaderSilentFor(division, FORGOTTEN_MS));
  }

  private static boolean hasMoved(RaftServer.Division division, QuorumMember self) {
    return PeerNames.members(division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER)).stream()
        .anyMatch(known -> PeerNames.isSameMember(known, self) && !known.equals(self));
  }

  /**
   * Returns whether the last request from this member's leader arrived more than the given number
   * of milliseconds ago.
   */
  static boolean isLeaderSilentFor(RaftServer.Division division, long ms) {
    return division
            .getInfo()
            .getRoleInfoProto()
            .getFollowerInfo()
            .getLeaderInfo()
            .getLastRpcElapsedTimeMs()
        > ms;
  }
}
