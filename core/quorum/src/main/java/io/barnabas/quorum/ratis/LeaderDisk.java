package io.barnabas.quorum.ratis;

import io.barnabas.quorum.ratis.group.ReplicationProgress;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Notices that the disk of the node that leads hangs, while those of the others do not. Ratis
 * commits nothing that is not on the leader's own disk, however many others have it, and the others
 * hear from the leader all the while: nothing would be decided until that disk responds. For one
 * thread.
 */
final class LeaderDisk {
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

  /** The others do better if they were this many times as quick. */
  private static final int BETTER_FACTOR = 4;

  /** A handover is dear on an overloaded machine, but until then no broker can be fenced. */
  private static final int MAX_FACTOR = 4;

  private boolean waits;
  private long flushedIndex;
  private long sinceNanos;

  /** How long the others took for the entry that this node waits for. */
  private OptionalLong othersNanos = OptionalLong.empty();

  /**
   * Whether an entry has not come to the disk for long, and much longer than on the other voters.
   * Says so once, and again each time that it has gone on for as long.
   *
   * @param flushed the index of the last entry that is on the disk
   * @param last the index of the last entry that is to be there
   * @param isOnOthers whether a majority without this node has the entry after the flushed one
   * @param factor stretches the patience, as it does the election timeouts
   */
  boolean hangs(long flushed, long last, boolean isOnOthers, int factor, long nowNanos) {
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

  /** This node does not lead. */
  void forget() {
    waits = false;
  }

  /** Whether this node leads, and should hand over because of its disk. For each round. */
  boolean hangs(RaftServer.Division division, int factor, long nowNanos) {
    TermIndex last =
        division.getInfo().isLeader() ? division.getRaftLog().getLastEntryTermIndex() : null;
    if (last == null) {
      forget();
      return false;
    }
    long flushed = division.getRaftLog().getFlushIndex();
    boolean isOnOthers =
        flushed < last.getIndex()
            && ReplicationProgress.isOnMajorityOfOthers(division, flushed + 1);
    return hangs(flushed, last.getIndex(), isOnOthers, factor, nowNanos);
  }
}
