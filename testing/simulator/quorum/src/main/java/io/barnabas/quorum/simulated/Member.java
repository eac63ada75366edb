package io.barnabas.quorum.simulated;

import io.barnabas.quorum.QuorumMember;
import io.barnabas.world.simulated.SimulatedMachine;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntSupplier;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/** A node's part in the quorum, and the state that its disk keeps from one life to the next. */
final class Member {
  private final QuorumMember identity;
  final RaftLog log = new RaftLog();

  /** The newest term it has heard of; it votes in each once at most. */
  private int term;

  /** The node that it voted for last, and the term of that vote. */
  private OptionalInt vote = OptionalInt.empty();

  private int votedTerm;

  /** The last position that its own disk has for sure. */
  private long fsynced;

  /** The last position that it knows to be committed, which a restart may forget. */
  private long committed;

  /** When it last led or heard a leader. The simulation takes that for having caught up. */
  private long caughtUpNanos;

  /** Whether its disk takes nothing in for now. */
  private boolean hangs;

  private Optional<Message.Snapshot> snapshot = Optional.empty();

  /** Its present life, or its last one. */
  private @Nullable NodeQuorum life;

  Member(QuorumMember identity) {
    this.identity = identity;
  }

  QuorumMember identity() {
    return identity;
  }

  int nodeId() {
    return identity.nodeId();
  }

  int term() {
    return term;
  }

  long fsynced() {
    return fsynced;
  }

  long committed() {
    return committed;
  }

  long committedIndex() {
    return log.indexAt(committed);
  }

  Optional<Message.Snapshot> snapshot() {
    return snapshot;
  }

  boolean hangs() {
    return hangs;
  }

  void hang() {
    hangs = true;
  }

  /** Its disk responds again, and catches up with the log. */
  void resume() {
    hangs = false;
    running().ifPresent(NodeQuorum::fsync);
  }

  void caughtUp(long nowNanos) {
    caughtUpNanos = nowNanos;
  }

  long lagNanos(long nowNanos) {
    return nowNanos - caughtUpNanos;
  }

  /** Begins its next life. Unless the last one was closed, that one ended in a crash. */
  NodeQuorum open(SimulatedQuorum quorum, SimulatedMachine machine, IntSupplier lostEntries) {
    NodeQuorum last = life;
    if (last != null && !last.hasEnded()) {
      throw new IllegalStateException("Node %s runs already".formatted(nodeId()));
    }
    if (last != null && !last.wasClosed()) {
      crashed(lostEntries.getAsInt());
    }
    NodeQuorum next = new NodeQuorum(quorum, machine, this);
    life = next;
    return next;
  }

  /**
   * Raft does not store the commit index, so a start knows an earlier one.
   *
   * @param pickUpTo chooses how many of the committed entries after the snapshot stay known
   */
  void forgetCommits(IntToLongFunction pickUpTo) {
    long base = log.base().position();
    committed = base + pickUpTo.applyAsLong(Math.toIntExact(committed - base));
  }

  /** The disk has the entries up to a position, as far as the log still has them. */
  void fsyncedUpTo(long position) {
    fsynced = Math.max(fsynced, Math.min(position, log.lastPosition()));
  }

  /** As leader, commits a position that a majority has, if it is new and of this term. */
  boolean commit(long position) {
    boolean advances = position > committed && log.termAt(position) == term && !hangs;
    if (advances) {
      committed = position;
    }
    return advances;
  }

  /** Replaces the entries up to a position by the state that they led to. */
  void takeSnapshot(long position, Content state) {
    log.forgetUpTo(position);
    snapshot = Optional.of(new Message.Snapshot(log.base(), state));
    fsynced = Math.max(fsynced, position);
  }

  /** Enters a term without voting in it. */
  void enterTerm(int newTerm) {
    term = newTerm;
  }

  /** Enters a term by voting in it. */
  void vote(Member candidate, int newTerm) {
    term = newTerm;
    votedTerm = newTerm;
    vote = OptionalInt.of(candidate.nodeId());
  }

  /** Its vote in its newest term, if it has given one. */
  OptionalInt vote() {
    return votedTerm == term ? vote : OptionalInt.empty();
  }

  /** Its present life, unless it is stopped or has not begun. */
  Optional<NodeQuorum> running() {
    NodeQuorum last = life;
    return last != null && last.isRunning() ? Optional.of(last) : Optional.empty();
  }

  /** Whether this member's log has all entries that the other member may have seen committed. */
  boolean isAsNewAs(Member other) {
    return log.lastTerm() > other.log.lastTerm()
        || (log.lastTerm() == other.log.lastTerm()
            && log.lastPosition() >= other.log.lastPosition());
  }

  /** Takes a leader's entries, unless entries before them are missing. */
  boolean take(Message.Append append) {
    append
        .snapshot()
        .filter(snapshot -> snapshot.base().position() > committed)
        .ifPresent(snapshot -> {
          log.beginAfter(snapshot.base());
          this.snapshot = append.snapshot();
          committed = snapshot.base().position();
        });
    long base = log.base().position();
    long before = append.before();
    if (before >= base && (!log.has(before) || log.termAt(before) != append.termBefore())) {
      return false;
    }
    long position = before;
    for (LogEntry entry : append.entries()) {
      position++;
      if (position <= base) {
        continue;
      }
      if (log.has(position) && log.termAt(position) != entry.term()) {
        log.truncateAfter(position - 1);
      }
      if (!log.has(position)) {
        log.append(entry);
      }
    }
    committed = Math.max(committed, Math.min(append.committed(), position));
    fsynced = log.lastPosition();
    return true;
  }

  /**
   * Changes the member as a crash does.
   *
   * @param lost how many of the entries that were not fsynced, at most
   */
  private void crashed(long lost) {
    long kept = Math.max(Math.max(fsynced, committed), log.lastPosition() - lost);
    log.truncateAfter(Math.max(kept, log.base().position()));
  }
}
