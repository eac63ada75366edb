package io.barnabas.quorum.ratis.storage;

import java.util.Comparator;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * The term and index of the last entry in a Raft log, ordered by term and then index. A voter only
 * votes for a candidate whose log ends no earlier than its own.
 */
public record LogEnd(long term, long index) implements Comparable<LogEnd> {
  /** The log end of an empty Raft log, or of one that is not open. It sorts before all others. */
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
