package io.barnabas.quorum.ratis;

import io.barnabas.quorum.ratis.group.ReplicationProgress;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Detects that the disk of the quorum's leader hangs while the other voters' disks work. Ratis
 * commits no entry that is not on the leader's own disk, and the followers keep receiving
 * heartbeats, so nothing would be committed until that disk responds. Not thread-safe.
 */
final class LeaderDisk {
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  /**
   * The leader's disk counts as hung only if it has taken this many times as long for an entry as
   * the other voters did.
   */
  private static final int BETTER_FACTOR = 4;

  /**
   * The largest factor by which the wait for the leader's disk is lengthened. Transferring the
   * leadership is expensive on an overloaded machine, but until it happens no broker can be fenced.
   */
  private static final int MAX_FACTOR = 4;

  private boolean waits;
  private long flushedIndex;
  private long sinceNanos;

  /**
   * How long a majority of the other voters took to store the entry that this leader has not
   * flushed yet, or empty if they have not stored it.
   */
  private OptionalLong othersNanos = OptionalLong.empty();

  /**
   * Returns whether the leader's next entry has remained unflushed for a long time, and for much
   * longer than on the other voters. Returns true once, and again each time that the same wait has
   * elapsed.
   *
   * @param flushed the index of the last entry that is on the disk
   * @param last the index of the last entry in the log
   * @param isOnOthers whether a majority without this node has the entry after the flushed one
   * @param factor lengthens the allowed wait, as it does the election timeouts
   */
  boolean isLeaderDiskHung(long flushed, long last, boolean isOnOthers, int factor, long nowNanos) {
    if (flushed >= last) {
      waits = false;
      return false;
    }
    if (!waits || flushed != flushedIndex) {
      waits = true;
      flushedIndex = flushed;
      sinceNanos = nowNanos;
      othersNanos = OptionalLong.empty();
    }
    long waitedNanos = nowNanos - sinceNanos;
    if (isOnOthers && othersNanos.isEmpty()) {
      othersNanos = OptionalLong.of(waitedNanos);
    }
    if (othersNanos.isEmpty()
        || waitedNanos < Math.min(factor, MAX_FACTOR) * PATIENCE_NANOS
        || waitedNanos < BETTER_FACTOR * othersNanos.getAsLong()) {
      return false;
    }
    sinceNanos = nowNanos;
    return true;
  }

  /** Resets the measurement of the disk's delay. Called while this node is not the leader. */
  void reset() {
    waits = false;
  }

  /**
   * Returns whether this node is the leader and should transfer its leadership because its disk
   * hangs. The supervisor calls this in each round.
   */
  boolean isLeaderDiskHung(RaftServer.Division division, int factor, long nowNanos) {
    TermIndex last =
        division.getInfo().isLeader() ? division.getRaftLog().getLastEntryTermIndex() : null;
    if (last == null) {
      reset();
      return false;
    }
    long flushed = division.getRaftLog().getFlushIndex();
    boolean isOnOthers =
        flushed < last.getIndex()
            && ReplicationProgress.isOnMajorityOfOthers(division, flushed + 1);
    return isLeaderDiskHung(flushed, last.getIndex(), isOnOthers, factor, nowNanos);
  }
}
