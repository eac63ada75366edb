package io.barnabas.quorum.simulated;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.world.Clock;

/** What a leader knows of one other member's log. */
final class FollowerProgress {
  private long next;
  private long match = -1;
  private long round;
  private long contactNanos;
  private long contactMs = -1;
  private long caughtUpMs = -1;

  FollowerProgress(long next, long sinceNanos) {
    this.next = next;
    contactNanos = sinceNanos;
  }

  /** The position that is sent to the follower next. */
  long next() {
    return next;
  }

  /** The last position that the follower is known to have; -1 if nothing is known. */
  long match() {
    return match;
  }

  /** The last round that the follower confirmed. */
  long round() {
    return round;
  }

  long contactNanos() {
    return contactNanos;
  }

  /** Takes in the follower's response, and says whether it is to be sent more entries at once. */
  boolean update(Message.Appended response, RaftLog leaderLog, Clock clock) {
    contactNanos = clock.nanoTime();
    contactMs = clock.wallTimeMillis();
    round = Math.max(round, response.round());
    if (response.accepted()) {
      match = Math.max(match, response.position());
      next = Math.max(next, match + 1);
    } else {
      next = Math.max(match, response.position()) + 1;
    }
    if (match >= leaderLog.lastPosition()) {
      caughtUpMs = contactMs;
      return false;
    }
    return !response.accepted() || response.position() + 1 == next;
  }

  QuorumStatus.Progress describe(QuorumMember follower, RaftLog leaderLog) {
    long index = leaderLog.has(match) ? leaderLog.indexAt(match) : -1;
    return new QuorumStatus.Progress(follower, index, contactMs, caughtUpMs);
  }
}
