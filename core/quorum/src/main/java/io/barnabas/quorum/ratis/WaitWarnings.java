package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.group.LeaderSilence;
import io.barnabas.world.Clock;
import java.util.function.BiConsumer;
import org.slf4j.event.Level;

/**
 * Logs what a node is waiting for. Short waits are normal when nodes start together, so a reason is
 * first logged as information, and repeated as a warning only if it persists. Not thread-safe.
 */
final class WaitWarnings {
  private static final long AGAIN_NANOS = 5_000_000_000L;
  private static final long LONG_WAIT_NANOS = LeaderSilence.ABANDONED_MS * 1_000_000L;

  private final Clock clock;
  private final BiConsumer<Level, String> log;
  private final long startedNanos;
  private long toldNanos;
  private String told = "";

  WaitWarnings(Clock clock) {
    this(clock, (level, line) -> QuorumLogger.LOG.atLevel(level).log(line));
  }

  WaitWarnings(Clock clock, BiConsumer<Level, String> log) {
    this.clock = clock;
    this.log = log;
    startedNanos = clock.nanoTime();
  }

  void logWaitReason(String what, String obstacle) {
    logWaitReason(what, obstacle, Level.INFO, Level.WARN);
  }

  /**
   * Logs why the node has not found its cluster yet. Obstacles that are normal during a restart
   * become warnings only after a longer wait.
   */
  void logWaitReason(String what, Bootstrap.Round round) {
    if (round.afterLongWait().isEmpty()) {
      logWaitReason(what, round.obstacle());
    } else if (clock.nanoTime() - startedNanos > LONG_WAIT_NANOS) {
      logWaitReason(what, round.afterLongWait().get(), Level.WARN, Level.WARN);
    } else {
      logWaitReason(what, round.obstacle(), Level.INFO, Level.INFO);
    }
  }

  private void logWaitReason(String what, String obstacle, Level first, Level again) {
    long nowNanos = clock.nanoTime();
    boolean isNew = !obstacle.equals(told);
    if (isNew || nowNanos - toldNanos > AGAIN_NANOS) {
      log.accept(isNew ? first : again, what + ": " + obstacle);
      told = obstacle;
      toldNanos = nowNanos;
    }
  }
}
