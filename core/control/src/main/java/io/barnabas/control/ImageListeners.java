package io.barnabas.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.quorum.Leadership;
import io.barnabas.world.Monitor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Holds this node's listeners for the metadata image and the quorum's leadership, notifies them,
 * and remembers the newest values that they have received.
 */
final class ImageListeners {
  private record Waiter(long version, CompletableFuture<Void> reached) {}

  /**
   * The lock that is held during calls to listeners, so that each listener gets all changes in
   * order.
   */
  private final ReentrantLock notificationLock = new ReentrantLock();

  private final List<Consumer<ClusterImage>> imageListeners = new ArrayList<>();
  private final List<Consumer<Leadership>> leadershipListeners = new ArrayList<>();

  private final Monitor monitor;

  // The monitor guards the following fields.
  private final List<Waiter> waiters = new ArrayList<>();
  private boolean ended;

  private volatile ClusterImage image;
  private volatile Leadership leadership = Leadership.NONE;

  ImageListeners(Monitor monitor, ClusterImage image) {
    this.monitor = monitor;
    this.image = image;
  }

  /** Returns the newest image that all listeners have received. */
  ClusterImage image() {
    return image;
  }

  /** Returns the newest quorum leadership that was passed to the listeners. */
  Leadership leadership() {
    return leadership;
  }

  void onImage(Consumer<ClusterImage> listener) {
    notificationLock.lock();
    try {
      listener.accept(image);
      imageListeners.add(listener);
    } finally {
      notificationLock.unlock();
    }
  }

  void onLeadership(Consumer<Leadership> listener) {
    notificationLock.lock();
    try {
      listener.accept(leadership);
      leadershipListeners.add(listener);
    } finally {
      notificationLock.unlock();
    }
  }

  /**
   * Notifies the listeners of a changed image or leadership, and completes the futures that wait
   * for the image's version. Only one thread at a time may call this.
   *
   * @param newLeadership evaluated after the listeners have the image
   */
  void notifyListeners(ClusterImage newImage, Supplier<Leadership> newLeadership) {
    notificationLock.lock();
    try {
      if (image.version() != newImage.version()) {
        List.copyOf(imageListeners).forEach(listener -> listener.accept(newImage));
        image = newImage;
      }
      Leadership now = newLeadership.get();
      if (!leadership.equals(now)) {
        leadership = now;
        List.copyOf(leadershipListeners).forEach(listener -> listener.accept(now));
      }
    } finally {
      notificationLock.unlock();
    }
    List<Waiter> ready = new ArrayList<>();
    monitor.lock();
    try {
      waiters.stream().filter(waiter -> waiter.version() <= newImage.version()).forEach(ready::add);
      waiters.removeAll(ready);
    } finally {
      monitor.unlock();
    }
    ready.forEach(waiter -> waiter.reached().complete(null));
  }

  CompletableFuture<Void> awaitVersion(long version) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    boolean tooLate;
    monitor.lock();
    try {
      if (image.version() >= version) {
        return CompletableFuture.completedFuture(null);
      }
      tooLate = ended;
      if (!ended) {
        waiters.add(new Waiter(version, reached));
      }
    } finally {
      monitor.unlock();
    }
    return tooLate ? CompletableFuture.failedFuture(stoppedError()) : reached;
  }

  /** Fails all current and future waits for a newer image, because the controller has stopped. */
  void failAllWaiters() {
    List<Waiter> left;
    monitor.lock();
    try {
      ended = true;
      left = List.copyOf(waiters);
      waiters.clear();
    } finally {
      monitor.unlock();
    }
    left.forEach(waiter -> waiter.reached().completeExceptionally(stoppedError()));
  }

  private static TimeoutException stoppedError() {
    return new TimeoutException("The controller of this node has stopped.");
  }
}
