package io.barnabas.quorum.simulated;

import java.util.List;
import java.util.Optional;

/** The messages between members. */
sealed interface Message {
  /**
   * A leader's entries, or none to show that it is there.
   *
   * @param round counts the leader's messages to all members
   * @param before the position before the first of the entries
   * @param snapshot the state before the entries, if the leader has forgotten the earlier entries
   */
  record Append(
      int term,
      Member leader,
      long round,
      long before,
      int termBefore,
      List<LogEntry> entries,
      long committed,
      Optional<Snapshot> snapshot)
      implements Message {}

  /**
   * A follower's response to an append.
   *
   * @param termAsked the leader's
   * @param accepted whether the follower has all up to {@code position}; if not, that is the last
   *     that it may have
   */
  record Appended(
      int term, int termAsked, Member follower, long round, boolean accepted, long position)
      implements Message {}

  /** A node wants to know how far it must read. */
  record Ask(Member asker, long number) implements Message {}

  /** The response. */
  record Told(long number, long index) implements Message {}

  /** The state after an entry. */
  record Snapshot(RaftLog.Base base, Content state) {}
}
