package io.barnabas.quorum.ratis;

import io.barnabas.world.Clock;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Tells the operator what a node waits for. Nodes that are started together hear each other after a
 * moment: only what stays is a warning, and is repeated. For one thread.
 */
final class Obstacles {
  private static final Logger LOG = QuorumLog.LOG;
  private static final long AGAIN_NANOS = 5_000_000_000L;

  private final Clock clock;
  private long toldNanos;
  private String told = "";

  Obstacles(Clock clock) {
    this.clock = clock;
  }

  void tell(String what, String obstacle) {
    long nowNanos = clock.nanoTime();
    boolean isNew = !obstacle.equals(told);
    if (isNew || nowNanos - toldNanos > AGAIN_NANOS) {
      LOG.atLevel(isNew ? Level.INFO : Level.WARN).log("{}: {}", what, obstacle);
      told = obstacle;
      toldNanos = nowNanos;
    }
  }
}
