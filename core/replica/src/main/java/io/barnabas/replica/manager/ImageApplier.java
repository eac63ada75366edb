package io.barnabas.replica.manager;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.Worker;
import io.barnabas.world.concurrent.Defects;
import io.barnabas.world.tasks.TaskStatus;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a pass on a worker thread for each new metadata image. An image is skipped if a newer one
 * arrives before its pass has begun, and a failed pass is repeated after a pause. Thread-safe.
 */
final class ImageApplier {
  private static final Logger LOG = LoggerFactory.getLogger(ImageApplier.class);

  /** The work that applies one metadata image, on the worker's thread. */
  interface Pass {
    /**
     * Applies a metadata image.
     *
     * @param wasCutShort whether the previous pass ended with an exception, so that it is unknown
     *     how far it got
     * @return whether a step has failed, so that the pass must be repeated
     */
    boolean run(ClusterImage wanted, boolean wasCutShort);
  }

  private final Worker worker;
  private final TaskStatus status;
  private final String failure;
  private final long retryNanos;
  private final Pass pass;
  private final ReentrantLock lock = new ReentrantLock();

  // The newest image and the queued pass are guarded by the lock.
  private @Nullable ClusterImage newest;

  /** The future of the pass that is queued but has not begun, or null if there is none. */
  private @Nullable CompletableFuture<Void> waiting;

  /** Whether the previous pass ended with an exception. Only the worker thread uses it. */
  private boolean cutShort;

  /**
   * Creates an applier that does nothing until it gets the first image.
   *
   * @param failure the text to log and report when a pass throws
   * @param retryNanos the pause before a failed pass is repeated
   */
  ImageApplier(Worker worker, TaskStatus status, String failure, long retryNanos, Pass pass) {
    this.status = status;
    this.worker = worker;
    this.failure = failure;
    this.retryNanos = retryNanos;
    this.pass = pass;
  }

  /**
   * Schedules a pass with a newer metadata image. The future completes when a pass has applied it
   * or a later one.
   */
  CompletableFuture<Void> accept(ClusterImage image) {
    lock.lock();
    try {
      newest = image;
      return queuePass();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Schedules another pass with the newest image. It does nothing before the first image has
   * arrived.
   */
  void scheduleAnotherPass() {
    lock.lock();
    try {
      if (newest != null) {
        var _ = queuePass();
      }
    } finally {
      lock.unlock();
    }
  }

  private CompletableFuture<Void> queuePass() {
    CompletableFuture<Void> queued = waiting;
    if (queued == null) {
      queued =
          worker.submit(() -> {
            runPass();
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

  private void runPass() {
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
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      status.failed(failure, e.toString());
      if (!wasCutShort && !worker.isStopping()) {
        LOG.error("{}; trying again", failure, e);
      }
      throw e;
    } finally {
      if (!isDone) {
        worker.later(retryNanos, this::scheduleAnotherPass);
      }
    }
  }
}
