package io.barnabas.quorum.ratis.transport;

import io.barnabas.quorum.ratis.group.UnflushedEntries;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Makes the leader resend its last entry if one follower's response to it was lost. After a broken
 * connection, Ratis (3.3.0) treats the entry as sent, and a response to a heartbeat confirms no
 * entry. If the majority needs that follower, the entry is not committed until the next entry is
 * sent. If it is the first entry of a term, no next entry can be proposed.
 *
 * <p>The follower confirms the repeated entry only after its first copy is fsynced: see {@link
 * UnflushedEntries}.
 */
final class LostResponse {
  private final RaftLog log;

  /**
   * The sender to the follower if its latest response was to a heartbeat and no other response was
   * outstanding, and otherwise null.
   */
  private final AtomicReference<@Nullable LogAppenderBase> idle = new AtomicReference<>();

  /** The index of the latest repeated entry. For the sender's thread. */
  private long repeatedIndex = RaftLog.INVALID_LOG_INDEX;

  LostResponse(RaftLog log) {
    this.log = log;
  }

  /**
   * Records whether the follower's response shows it to be idle: it acknowledges a heartbeat while
   * no request with entries is outstanding. Any thread may call this.
   */
  void onFollowerResponse(LogAppender sender, AppendEntriesReplyProto response) {
    LogAppenderBase base = (LogAppenderBase) sender;
    boolean follows = response.getIsHearbeat() && response.getServerReply().getSuccess();
    idle.set(follows && !base.hasPendingDataRequests() ? base : null);
  }

  /**
   * Rewinds the sender to the log's last entry if that is uncommitted and the idle follower has not
   * confirmed it. The sender's thread calls this between two requests.
   */
  void sendAgainIfLost() {
    LogAppenderBase sender = idle.getAndSet(null);
    if (sender == null || sender.hasPendingDataRequests()) {
      return;
    }
    FollowerInfo follower = sender.getFollower();
    long last = log.getNextIndex() - 1;
    if (last > follower.getMatchIndex() && last > log.getLastCommittedIndex()) {
      follower.computeNextIndex(next -> Math.min(next, last));
      repeatedIndex = last;
    }
  }

  /**
   * Returns the entries to send in the next request. A resent entry is sent alone, because a
   * follower of the first release would confirm later entries without writing them. Only the
   * sender's thread calls this.
   */
  List<LogEntryProto> entriesToSend(List<LogEntryProto> due) {
    return due.size() > 1 && due.getFirst().getIndex() == repeatedIndex ? due.subList(0, 1) : due;
  }
}
