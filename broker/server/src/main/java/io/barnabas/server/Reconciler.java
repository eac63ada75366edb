package io.barnabas.server;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.concurrent.Mutex;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes each new metadata image to the replicas, once and in order, so that they adjust to it.
 * Thread-safe.
 */
final class Reconciler {
  private final Replicas replicas;
  private final Mutex lock = new Mutex();
  private @Nullable ClusterImage newest;
  private CompletableFuture<Void> newestCarriedOut = CompletableFuture.completedFuture(null);

  private boolean isHeld;

  /**
   * Creates a reconciler that has no image yet.
   *
   * @param isHeld whether images are held back until {@link #release}, because tiered replicas
   *     cannot open before tiered storage has started
   */
  Reconciler(Replicas replicas, boolean isHeld) {
    this.isHeld = isHeld;
    this.replicas = replicas;
  }

  /**
   * Passes a metadata image to the replicas, unless it is not newer than the last one or images are
   * still held back.
   */
  void accept(ClusterImage image) {
    lock.lock();
    try {
      if (newest == null || image.version() > newest.version()) {
        newest = image;
        if (!isHeld) {
          newestCarriedOut = replicas.reconcile(image);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  void release() {
    lock.lock();
    try {
      if (isHeld && newest != null) {
        newestCarriedOut = replicas.reconcile(newest);
      }
      isHeld = false;
    } finally {
      lock.unlock();
    }
  }

  /** Returns a future that completes when the replicas match the newest image received so far. */
  CompletableFuture<Void> whenReconciled() {
    return lock.locked(() -> newestCarriedOut);
  }
}
