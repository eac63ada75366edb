package io.barnabas.server;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.concurrent.Mutex;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes each newer image to the replicas once. Thread-safe. */
final class Reconciler {
  private final Replicas replicas;
  private final Mutex lock = new Mutex();
  private @Nullable ClusterImage newest;
  private CompletableFuture<Void> newestCarriedOut = CompletableFuture.completedFuture(null);

  private boolean isHeld;

  /**
   * Has no image yet.
   *
   * @param isHeld whether images wait for {@link #release}. Tiered replicas cannot open before
   *     their feature has started
   */
  Reconciler(Replicas replicas, boolean isHeld) {
    this.isHeld = isHeld;
    this.replicas = replicas;
  }

  /** Takes an image. Ignores one that is not newer. */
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

  /** Completes when the replicas match the newest image so far. */
  CompletableFuture<Void> carriedOut() {
    return lock.locked(() -> newestCarriedOut);
  }
}
