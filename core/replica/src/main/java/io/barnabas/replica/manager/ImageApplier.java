package io.barnabas.replica.manager;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.Worker;
import io.barnabas.world.tasks.TaskStatus;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a worker apply each newer image. Skips an image if the next one arrives before its pass has
 * begun. Tries again after a failure. Thread-safe.
 */
final class ImageApplier {
  private static final Logger LOG = LoggerFactory.getLogger(ImageApplier.class);

  /** Applies an image, on the worker's thread. */
  interface Pass {
    /**
     * Applies an image.
     *
     * @param wasCutShort whether the last pass ended with an exception, so that its progress is
     *     unknown
     * @return whether a failed step must be tried again
     */
    boolean run(ClusterImage wanted, boolean wasCutShort);
  }

  private final Worker worker;
  private final TaskStatus status;
  private final String failure;
  private final long retryNanos;
  private final Pass pass;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private @Nullable ClusterImage newest;

  /** The pass that has not begun yet. */
  private @Nullable CompletableFuture<Void> waiting;

  /** Only the worker uses it. */
  private boolean cutShort;

  /**
   * Has no image yet.
   *
   * @param failure the log line after an exception
   * @param retryNanos the pause before another try
   */
  ImageApplier(Worker worker, TaskStatus status, String failure, long retryNanos, Pass pass) {
    this.status = status;
    this.worker = worker;
    this.failure = failure;
    this.retryNanos = retryNanos;
    this.pass = pass;
  }

  /** Takes a newer image. Completes when a pass has applied it. */
  CompletableFuture<Void> accept(ClusterImage image) {
    lock.lock();
    try {
      newest = image;
      return queue();
    } finally {
      lock.unlock();
    }
  }

  /** Applies the newest image again soon. Does nothing before the first image. */
  void repeat() {
    lock.lock();
    try {
      if (newest != null) {
        var _ = queue();
      }
    } finally {
      lock.unlock();
    }
  }

  private CompletableFuture<Void> queue() {
    CompletableFuture<Void> queued = waiting;
    if (queued == null) {
      queued =
          worker.submit(() -> {
            carryOut();
            return null;
          });
      waiting = queued;
    }
    return queued;
  }

  private ClusterImage takeNewest() {
    lock.lock();
    try {
      waiting = null;
      return Objects.requireNonNull(newest, "no pass comes before the first image");
    } finally {
      lock.unlock();
    }
  }

  private void carryOut() {
    ClusterImage wanted = takeNewest();
    boolean wasCutShort = cutShort;
    cutShort = true;
    boolean isDone = false;
    try {
      isDone = !pass.run(wanted, wasCutShort);
      cutShort = false;
      if (isDone) {
        status.succeeded(failure);
      }
    } catch (RuntimeException | LinkageError | StackOverflowError e) {
      status.failed(failure, e.toString());
      if (!wasCutShort && !worker.isStopping()) {
        LOG.error("{}; trying again", failure, e);
      }
      throw e;
    } finally {
      if (!isDone) {
        worker.later(retryNanos, this::carryOut);
      }
    }
  }
}
