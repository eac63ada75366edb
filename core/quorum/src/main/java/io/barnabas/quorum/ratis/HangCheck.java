package io.barnabas.quorum.ratis;

import io.barnabas.quorum.ratis.group.RatisGroup;
import io.barnabas.quorum.ratis.transport.RaftRequestAdmission;
import io.barnabas.world.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the Ratis server on this node hangs and must be restarted. Not thread-safe.
 *
 * <p>The server hangs if it does not finish a request, accept a proposal, or flush entries. It may
 * also hang if it has no contact with a leader and sees no election although the other voters run.
 * A restart costs processor time and fsyncs, and does not help on an overloaded machine. So each
 * restart doubles the wait before the next, and a silence must last for at least five of the
 * lengthened election timeouts.
 */
public final class HangCheck {
  /**
   * The number of election timeouts without progress after which Ratis counts as hung. A healthy
   * Raft group elects a leader within a few.
   */
  private static final int HUNG_TIMEOUTS = 20;

  /**
   * The number of consecutive supervisor rounds in which Ratis must appear hung before it is
   * restarted. After a process was frozen, it appears hung until its threads have run again.
   */
  static final int HUNG_ROUNDS = 20;

  private static final long MILLISECOND_NANOS = 1_000_000L;
  private static final long ASK_AGAIN_NANOS = 1_000_000_000L;
  private static final long MAX_PATIENCE_NANOS = 600_000_000_000L;

  private final Clock clock;
  private final long hungNanos;

  /**
   * How long the Ratis server may currently be stuck or without a leader before it counts as hung.
   * It doubles with each restart.
   */
  private long patienceNanos;

  /**
   * The time of the last restart because of a hang, or of this object's creation if there was none.
   */
  private long beganNanos;

  private long term;
  private long termNanos;
  private int busyRounds;
  private int unledRounds;

  private @Nullable CompletableFuture<Optional<String>> asked;
  private long askedNanos;

  HangCheck(Clock clock, int electionTimeoutMaxMs) {
    this.clock = clock;
    hungNanos = HUNG_TIMEOUTS * (electionTimeoutMaxMs * MILLISECOND_NANOS);
    patienceNanos = hungNanos;
    beganNanos = clock.nanoTime();
    termNanos = beganNanos;
    askedNanos = beganNanos - ASK_AGAIN_NANOS;
  }

  /**
   * Samples how long the Ratis server has been stuck or without a leader. The supervisor calls this
   * in each round.
   *
   * @param led whether a leader is known
   */
  void recordProgress(RatisGroup group, RaftServer.Division division, boolean led) {
    RaftRequestAdmission gate = group.node().gate();
    long refusedNanos = gate.entries().unflushedArrivalNanos(division.getRaftLog().getFlushIndex());
    long term = division.getInfo().getCurrentTerm();
    if (division.getInfo().isLeader()) {
      gate.recordLeaderContact();
      recordProgress(
          led, term, Math.max(gate.oldestRequestAgeNanos(), group.oldestProposalWaitNanos()), 0);
    } else {
      recordProgress(
          led,
          term,
          Math.max(gate.oldestRequestAgeNanos(), refusedNanos),
          gate.nanosSinceLeaderContact() / Math.max(1, group.node().electionTimeoutFactor() / 4));
    }
  }

  /**
   * Updates the counts of consecutive rounds in which the Ratis server was stuck or without a
   * leader for too long.
   *
   * @param led whether a leader is known
   * @param busyNanos for how long the server has not finished its current work
   * @param unledNanos the time since the last request from a leader; 0 on the leader
   */
  void recordProgress(boolean led, long currentTerm, long busyNanos, long unledNanos) {
    long now = clock.nanoTime();
    if (currentTerm != term) {
      term = currentTerm;
      termNanos = now;
    }
    long runningNanos = now - beganNanos;
    long silentNanos = Math.min(unledNanos, now - termNanos);
    busyRounds = Math.min(busyNanos, runningNanos) > patienceNanos ? busyRounds + 1 : 0;
    unledRounds = Math.min(silentNanos, runningNanos) > patienceNanos ? unledRounds + 1 : 0;
    if (led && unledNanos <= hungNanos && busyNanos == 0 && runningNanos > hungNanos) {
      patienceNanos = hungNanos;
    }
    if (unledRounds == 0) {
      // The silence has ended, so a pending response from the other voters about it is obsolete.
      asked = null;
    }
  }

  /**
   * Returns the reason why the Ratis server must be restarted now, or empty if it need not be. The
   * caller must do the restart.
   *
   * @param others queries the other voters, and yields a reason if this node should be in contact
   *     with a leader
   */
  Optional<String> reasonToRestart(Supplier<CompletableFuture<Optional<String>>> others) {
    Optional<String> reason = Optional.empty();
    if (busyRounds >= HUNG_ROUNDS) {
      reason = Optional.of("The quorum's server hangs on this node");
    } else if (unledRounds >= HUNG_ROUNDS) {
      reason = pollOtherVoters(others);
    }
    if (reason.isPresent()) {
      patienceNanos = Math.min(2 * patienceNanos, Math.max(hungNanos, MAX_PATIENCE_NANOS));
      beganNanos = clock.nanoTime();
      busyRounds = 0;
      unledRounds = 0;
    }
    return reason;
  }

  private Optional<String> pollOtherVoters(Supplier<CompletableFuture<Optional<String>>> others) {
    CompletableFuture<Optional<String>> pending = asked;
    if (pending == null) {
      if (clock.nanoTime() - askedNanos >= ASK_AGAIN_NANOS) {
        askedNanos = clock.nanoTime();
        asked = others.get();
      }
      return Optional.empty();
    }
    if (!pending.isDone()) {
      return Optional.empty();
    }
    asked = null;
    return pending.join();
  }
}
