package io.barnabas.quorum.simulated;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.world.Clock;
import java.util.concurrent.TimeUnit;

/** What a leader knows of one other member's log. */
final class FollowerProgress {
  private long next;
  private long match = -1;
  private long round;
  private long contactNanos;
  private boolean hasResponded;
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
    hasResponded = true;
    round = Math.max(round, response.round());
    if (response.accepted()) {
      match = Math.max(match, response.position());
      next = Math.max(next, match + 1);
    } else {
      next = Math.max(match, response.position()) + 1;
    }
    if (match >= leaderLog.lastPosition()) {
      caughtUpMs = clock.wallTimeMillis();
      return false;
    }
    return !response.accepted() || response.position() + 1 == next;
  }

  QuorumStatus.Progress describe(QuorumMember follower, RaftLog leaderLog, Clock clock) {
    // As in the real quorum, a jump of the wall clock does not change how long it has been silent.
    long silentMs = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - contactNanos);
    long contactMs = hasResponded ? clock.wallTimeMillis() - silentMs : -1;
    long index = leaderLog.has(match) ? leaderLog.indexAt(match) : -1;
    return new QuorumStatus.Progress(follower, index, contactMs, caughtUpMs);
  }
}
