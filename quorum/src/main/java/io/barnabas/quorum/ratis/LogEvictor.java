package io.barnabas.quorum.ratis;

import java.lang.reflect.Field;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * Ratis's thread that drops old segments of the log from memory. Ratis (3.3.0) holds the log's lock
 * while it waits for this thread's end, and the thread takes that lock after each new segment. A
 * new term begins a segment, so a leader that hands over and stops could wait for ever.
 */
final class LogEvictor {
  private LogEvictor() {}

  /** Ends the thread while the lock is free. To be called before the group is closed. */
  static void end(RaftServer.Division division) {
    of(division).close();
  }

  /** Ratis has no public way to it. */
  private static AwaitToRun of(RaftServer.Division division) {
    try {
      Field evictor = SegmentedRaftLog.class.getDeclaredField("cacheEviction");
      evictor.setAccessible(true);
      return (AwaitToRun) evictor.get(division.getRaftLog());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("This version of Ratis has another log than 3.3.0", e);
    }
  }
}
