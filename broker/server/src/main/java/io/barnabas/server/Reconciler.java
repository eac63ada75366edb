package io.barnabas.server;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.replica.manager.Replicas;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Passes each newer image to the replicas once. Thread-safe. */
final class Reconciler {
  private final Replicas replicas;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable ClusterImage newest;
  private CompletableFuture<Void> newestCarriedOut = CompletableFuture.completedFuture(null);

  Reconciler(Replicas replicas) {
    this.replicas = replicas;
  }

  /** Takes an image. Ignores one that is not newer. */
  void accept(ClusterImage image) {
    lock.lock();
    try {
      if (newest == null || image.version() > newest.version()) {
        newest = image;
        newestCarriedOut = replicas.reconcile(image);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Completes when the replicas match the newest image so far. */
  CompletableFuture<Void> carriedOut() {
    lock.lock();
    try {
      return newestCarriedOut;
    } finally {
      lock.unlock();
    }
  }
}
