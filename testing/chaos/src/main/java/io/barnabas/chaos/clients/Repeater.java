package io.barnabas.chaos.clients;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Does one thing again and again, on a thread of its own, until it is stopped or fails. */
public final class Repeater {
  /** The work that the repeater runs again and again. */
  public interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final String name;
  private final Thread thread;
  private volatile @Nullable Exception failure;
  private volatile boolean stopped;
  private volatile boolean abandoned;

  /**
   * Begins.
   *
   * @param period from the start of one step to the start of the next one; late steps catch up
   */
  public Repeater(String name, Duration period, Step step) {
    this.name = name;
    thread = Thread.ofPlatform().name(name).daemon().start(() -> run(period, step));
  }

  private void run(Duration period, Step step) {
    try {
      for (long dueNanos = System.nanoTime(); !stopped; dueNanos += period.toNanos()) {
        TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
        step.run();
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      if (!abandoned) {
        failure = e;
      }
    }
  }

  /** No further step begins, and the last one may fail, because its connection is closed now. */
  public void abandon() {
    abandoned = true;
    stopped = true;
  }

  /**
   * Stops, and waits for the last step.
   *
   * @throws IOException if a step has failed
   */
  public void finish() throws IOException, InterruptedException {
    stopped = true;
    thread.join();
    if (failure != null) {
      throw new IOException(name + " failed", failure);
    }
  }
}
