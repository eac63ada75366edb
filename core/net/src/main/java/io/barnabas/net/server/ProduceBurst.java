package io.barnabas.net.server;

import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The Produce requests that a connection has read together. They share one fsync and one round of
 * replication, whose CPU cost hardly depends on their size. Only the connection's reading thread
 * may use it.
 *
 * <p>A burst consists of the requests that happen to have arrived, unless {@link Gathering} pauses
 * reading so that more accumulate.
 */
final class ProduceBurst {
  /**
   * The longest time that reading waits for a burst's responses. A slower round of replication is
   * delayed by a fault, and other partitions must not wait for it.
   */
  private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

  private final Clock clock;
  private final ResponseQueue responses;
  private final ReadPauses pauses;
  private final Gathering gathering = new Gathering();
  private final Consumer<List<Runnable>> runner;
  private final List<Runnable> actions = new ArrayList<>(0);
  private long bytes;
  private boolean isReplicated;

  /**
   * Creates an empty burst.
   *
   * @param runner runs all actions of a list, even if one fails
   */
  ProduceBurst(
      Clock clock, ResponseQueue responses, ReadPauses pauses, Consumer<List<Runnable>> runner) {
    this.clock = clock;
    this.responses = responses;
    this.pauses = pauses;
    this.runner = runner;
  }

  /**
   * Defers an action, such as starting a flush, until all Produce requests that arrived together
   * are handled. Runs the deferred actions early if there are too many.
   */
  void deferAction(Runnable action) {
    actions.add(action);
    // Requests with acks=0 never fill the response queue, so the number of deferred actions needs
    // its own limit.
    if (actions.size() >= ResponseQueue.MAX_WAITING) {
      runDeferredActions();
    }
  }

  void addRequestBytes(int requestBytes) {
    bytes += requestBytes;
  }

  /**
   * Records that a response in this burst waits for replication, so that letting the next requests
   * accumulate may help.
   */
  void markAwaitingReplication() {
    isReplicated = true;
  }

  boolean isReplicated() {
    return isReplicated;
  }

  boolean hasDeferredActions() {
    return !actions.isEmpty();
  }

  /**
   * Runs the actions that the burst's handlers have deferred. The reading thread must call this
   * before it waits for a request or a response, and before it ends.
   */
  void runDeferredActions() {
    if (hasDeferredActions()) {
      runner.accept(actions);
      actions.clear();
    }
  }

  /**
   * Pauses reading after a burst has ended, if letting the next Produce requests accumulate is
   * expected to raise the throughput.
   */
  void pauseToAccumulateRequests() {
    long beganNanos = clock.nanoTime();
    boolean isDue =
        gathering.shouldPauseAfterBurst(responses.countIfOnlyProduce(), bytes, beganNanos);
    bytes = 0;
    isReplicated = false;
    if (isDue && responses.awaitEmpty(beganNanos + MAX_WAIT_NANOS)) {
      pauses.pauseForNanos(gathering.pauseNanosAfter(clock.nanoTime() - beganNanos));
      pauses.awaitResumed();
    }
  }
}
