package io.barnabas.net.server;

import io.barnabas.world.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The Produce requests that a connection has read together. They share one fsync and one round of
 * replication, whose CPU cost hardly depends on their size. For the connection's reading thread.
 *
 * <p>A burst is what happens to have arrived, unless {@link Gathering} has the next requests wait.
 */
final class ProduceBurst {
  /** A round that takes longer is held up by a fault, and other partitions must not wait for it. */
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
   * Has no requests yet.
   *
   * @param runner runs all actions, even if one fails
   */
  ProduceBurst(
      Clock clock, ResponseQueue responses, ReadPauses pauses, Consumer<List<Runnable>> runner) {
    this.clock = clock;
    this.responses = responses;
    this.pauses = pauses;
    this.runner = runner;
  }

  /** See {@link io.barnabas.net.Call#afterBurst}. */
  void add(Runnable action) {
    actions.add(action);
    // Requests with acks=0 never fill the queue of responses.
    if (actions.size() >= ResponseQueue.MAX_WAITING) {
      end();
    }
  }

  void received(int requestBytes) {
    bytes += requestBytes;
  }

  /** See {@link io.barnabas.net.Call#awaitsFollowers}. */
  void awaitsFollowers() {
    isReplicated = true;
  }

  boolean isReplicated() {
    return isReplicated;
  }

  boolean isOpen() {
    return !actions.isEmpty();
  }

  /** Runs the actions. Must come before the thread waits for a request or a response, or ends. */
  void end() {
    if (isOpen()) {
      runner.accept(actions);
      actions.clear();
    }
  }

  /** Waits after {@link #end}, if a larger next burst is worth that. */
  void letNextGather() {
    long beganNanos = clock.nanoTime();
    boolean isDue = gathering.isDue(responses.countIfOnlyProduce(), bytes, beganNanos);
    bytes = 0;
    isReplicated = false;
    if (isDue && responses.awaitEmpty(beganNanos + MAX_WAIT_NANOS)) {
      pauses.forNanos(gathering.pauseNanosAfter(clock.nanoTime() - beganNanos));
      pauses.await();
    }
  }
}
