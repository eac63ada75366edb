package io.barnabas.quorum.ratis.storage;

import java.util.Comparator;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * The last entry of a voter's Raft log. A voter gives its vote only to one whose log ends no
 * earlier than its own, in this order.
 *
 * @param term in which it was written
 * @param index its number
 */
public record LogEnd(long term, long index) implements Comparable<LogEnd> {
  /** Of an empty log, or of one that is not open. */
  public static final LogEnd NONE = new LogEnd(-1, -1);

  private static final Comparator<LogEnd> ORDER =
      Comparator.comparingLong(LogEnd::term).thenComparingLong(LogEnd::index);

  public static LogEnd of(RaftServer.@Nullable Division division) {
    if (division == null) {
      return NONE;
    }
    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    if (last != null) {
      return of(last);
    }
    SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
    return snapshot == null ? NONE : of(snapshot.getTermIndex());
  }

  public static LogEnd of(TermIndex last) {
    return new LogEnd(last.getTerm(), last.getIndex());
  }

  @Override
  public int compareTo(LogEnd other) {
    return ORDER.compare(this, other);
  }
}
