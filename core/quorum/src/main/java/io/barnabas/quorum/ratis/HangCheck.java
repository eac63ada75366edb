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
 * Notices that Ratis's server hangs on this node, so that it has to begin anew. The server hangs if
 * it does not finish a request, take a proposal, or flush entries. It may hang if it hears no
 * leader and sees no election although the other voters run. A restart costs processor time and
 * fsyncs, and does not help against an overloaded machine. So each one doubles the wait for the
 * next, and a silence must last for at least five of the stretched election timeouts. For one
 * thread.
 */
public final class HangCheck {
  /** Raft finds a leader within a few election time-outs. */
  private static final int HUNG_TIMEOUTS = 20;

  /** After a process was frozen, Raft looks hung until its threads have had their turn. */
  static final int HUNG_ROUNDS = 20;

  private static final long MILLISECOND_NANOS = 1_000_000L;
  private static final long ASK_AGAIN_NANOS = 1_000_000_000L;
  private static final long MAX_PATIENCE_NANOS = 600_000_000_000L;

  private final Clock clock;
  private final long hungNanos;

  /** For so long, the server may be busy or hear no leader. */
  private long patienceNanos;

  /** When the server began anew because it seemed to hang, or when this check began. */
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
   * To be called in each round.
   *
   * @param led whether a leader is known
   */
  void look(RatisGroup group, RaftServer.Division division, boolean led) {
    RaftRequestAdmission gate = group.node().gate();
    long refusedNanos = gate.entries().refusedNanos(division.getRaftLog().getFlushIndex());
    long term = division.getInfo().getCurrentTerm();
    if (division.getInfo().isLeader()) {
      gate.led();
      look(led, term, Math.max(gate.busyNanos(), group.waitingNanos()), 0);
    } else {
      look(
          led,
          term,
          Math.max(gate.busyNanos(), refusedNanos),
          gate.unledNanos() / Math.max(1, group.node().factor() / 4));
    }
  }

  /**
   * The same.
   *
   * @param led whether a leader is known
   * @param busyNanos for how long the server has not finished what it was given
   * @param unledNanos for how long no leader was heard; 0 on the leader
   */
  void look(boolean led, long currentTerm, long busyNanos, long unledNanos) {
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
      // A response counts only for the silence in which it was asked for.
      asked = null;
    }
  }

  /**
   * Why the server has to begin anew now; nothing if it does not. The caller restarts it.
   *
   * @param others asks the other voters whether this node should hear a leader, and why
   */
  Optional<String> find(Supplier<CompletableFuture<Optional<String>>> others) {
    Optional<String> reason = Optional.empty();
    if (busyRounds >= HUNG_ROUNDS) {
      reason = Optional.of("The quorum's server hangs on this node");
    } else if (unledRounds >= HUNG_ROUNDS) {
      reason = ask(others);
    }
    if (reason.isPresent()) {
      patienceNanos = Math.min(2 * patienceNanos, Math.max(hungNanos, MAX_PATIENCE_NANOS));
      beganNanos = clock.nanoTime();
      busyRounds = 0;
      unledRounds = 0;
    }
    return reason;
  }

  private Optional<String> ask(Supplier<CompletableFuture<Optional<String>>> others) {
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
