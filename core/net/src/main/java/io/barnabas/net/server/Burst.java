package io.barnabas.net.server;

import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The Produce requests that a connection has read together. They share one fsync and one round of
 * replication, whose CPU cost hardly depends on their size. For the connection's reading thread.
 *
 * <p>While processors are idle, a burst is what happens to have arrived. When they are saturated,
 * each small round delays all others. A connection with several requests in flight then lets the
 * next ones gather in its socket: until it has responded, and up to as long again, because the
 * client sends more in reaction to the responses.
 */
final class Burst {
  /** Above this {@link io.barnabas.world.Threads#processorLoad}, requests gather. */
  private static final double BUSY_LOAD = 0.8;

  /** A request that takes longer is waiting for something else than a processor. */
  private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

  /** Below this share of the way from busy to saturated, the wait is shorter in proportion. */
  private static final double FULL_WAIT_PRESSURE = 0.25;

  private final World world;
  private final ResponseQueue responses;
  private final ReadPauses pauses;
  private final Consumer<List<Runnable>> runner;
  private final List<Runnable> actions = new ArrayList<>(0);

  /**
   * Has no requests yet.
   *
   * @param runner runs all actions, even if one fails
   */
  Burst(World world, ResponseQueue responses, ReadPauses pauses, Consumer<List<Runnable>> runner) {
    this.world = world;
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
    // A client with one request at a time sends nothing before it has the response.
    if (!responses.hasOnlyProduce(2)) {
      return;
    }
    double pressure = (world.threads().processorLoad() - BUSY_LOAD) / (1 - BUSY_LOAD);
    long beganNanos = world.clock().nanoTime();
    long limitNanos = (long) (MAX_WAIT_NANOS * Math.min(1, pressure / FULL_WAIT_PRESSURE));
    if (limitNanos > 0 && responses.awaitEmpty(beganNanos + limitNanos)) {
      long waitedNanos = world.clock().nanoTime() - beganNanos;
      // In proportion to the load, so that the pause shrinks if it leaves processors idle.
      pauses.forNanos((long) (waitedNanos * pressure));
      pauses.await();
    }
  }
}
