package io.barnabas.chaos.scenario.operations;

import io.barnabas.chaos.clients.Repeater;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;

/**
 * Collects the clients' longest waits during one step. It looks often, so that a long wait can be
 * found in the nodes' logs by its time. For one thread.
 */
final class WaitWatch implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(100);

  /**
   * The longest waits of some period.
   *
   * @param threadMs for which this machine kept a thread from a processor
   */
  record Waits(long producersMs, long readersMs, long changesMs, long threadMs) {
    long ofClientsMs() {
      return Math.max(changesMs, Math.max(producersMs, readersMs));
    }

    private Waits and(Waits other) {
      return new Waits(
          Math.max(producersMs, other.producersMs),
          Math.max(readersMs, other.readersMs),
          Math.max(changesMs, other.changesMs),
          Math.max(threadMs, other.threadMs));
    }
  }

  /** The waits of a step, and about when the longest one of a client ended. */
  record Longest(Waits waits, Instant ended) {}

  private final Supplier<Waits> source;
  private final Repeater looking;
  private Longest longest = new Longest(new Waits(0, 0, 0, 0), Instant.EPOCH);

  /** Begins. The source gives the waits since its last call, and is called by one at a time. */
  WaitWatch(Supplier<Waits> source) {
    this.source = source;
    looking = new Repeater("the watch of waits", PERIOD, this::look);
  }

  private void look() {
    Waits waits = source.get();
    boolean isLonger = waits.ofClientsMs() > longest.waits.ofClientsMs();
    Instant ended = isLonger ? Instant.now().truncatedTo(ChronoUnit.MILLIS) : longest.ended;
    longest = new Longest(longest.waits.and(waits), ended);
  }

  /** Ends the step. */
  Longest finish() throws IOException, InterruptedException {
    looking.finish();
    look();
    return longest;
  }

  @Override
  public void close() {
    looking.abandon();
  }
}
