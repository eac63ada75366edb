package io.barnabas.chaos.scenario.mirror;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Repeats a client's step on a thread of its own. It can start again after it has stopped. */
final class Loop {
  private static final int PAUSE_MS = 200;
  private static final int LEAST_STEPS = 6;

  private Future<?> ended = CompletableFuture.completedFuture(0);
  private volatile boolean stopped;

  interface Step<C> {
    void take(C client) throws Exception;
  }

  /** Takes over a client, and closes it at the end. */
  <C extends AutoCloseable> void start(C client, Step<C> step) {
    stopped = false;
    FutureTask<Integer> task =
        new FutureTask<>(() -> {
          try (client) {
            int steps = 0;
            for (; !stopped || steps < LEAST_STEPS; steps++) {
              step.take(client);
              Thread.sleep(PAUSE_MS);
            }
            return steps;
          }
        });
    ended = task;
    Thread.ofPlatform().daemon().start(task);
  }

  /** Waits for the last step, and throws what a step has thrown. */
  void stop() throws InterruptedException, ExecutionException {
    stopped = true;
    ended.get();
  }
}
