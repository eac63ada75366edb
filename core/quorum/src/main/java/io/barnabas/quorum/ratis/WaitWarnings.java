package io.barnabas.quorum.ratis;

import io.barnabas.quorum.QuorumLogger;
import io.barnabas.quorum.ratis.group.LeaderSilence;
import io.barnabas.world.Clock;
import java.util.function.BiConsumer;
import org.slf4j.event.Level;

/**
 * Tells the operator what a node waits for. Nodes that are started together hear each other after a
 * moment: only what stays is a warning, and is repeated. For one thread.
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

  void tell(String what, String obstacle) {
    tell(what, obstacle, Level.INFO, Level.WARN);
  }

  /**
   * Tells why a node has not found its cluster. Some obstacles are normal during a restart. The
   * node warns of them only after a longer wait.
   */
  void tell(String what, Bootstrap.Round round) {
    if (round.afterLongWait().isEmpty()) {
      tell(what, round.obstacle());
    } else if (clock.nanoTime() - startedNanos > LONG_WAIT_NANOS) {
      tell(what, round.afterLongWait().get(), Level.WARN, Level.WARN);
    } else {
      tell(what, round.obstacle(), Level.INFO, Level.INFO);
    }
  }

  private void tell(String what, String obstacle, Level first, Level again) {
    long nowNanos = clock.nanoTime();
    boolean isNew = !obstacle.equals(told);
    if (isNew || nowNanos - toldNanos > AGAIN_NANOS) {
      log.accept(isNew ? first : again, what + ": " + obstacle);
      told = obstacle;
      toldNanos = nowNanos;
    }
  }
}
