package io.barnabas.balancer;

import io.barnabas.balancer.control.Balancer;
import io.barnabas.balancer.control.BalancerDeclarations;
import io.barnabas.balancer.control.BalancerSettings;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.world.Signal;
import io.barnabas.world.WorldThread;
import io.barnabas.world.tasks.TaskStatus;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Balancer} for each term in which this node is the active controller. The thread
 * starts when there is first something to do, so other nodes have none. Thread-safe.
 */
final class BalancerThread implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BalancerThread.class);

  /**
   * The minimum pause between two steps of the balancer, so that one step handles a burst of
   * metadata changes.
   */
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long PAUSE_AFTER_DEFECT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final BalancerFeature node;
  private final Signal signal;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by lock.
  private @Nullable WorldThread thread;

  BalancerThread(BalancerFeature node) {
    this.node = node;
    signal = new Signal(node.world());
  }

  /**
   * Wakes the balancer's thread after a change of the metadata or of the active controller, or
   * starts the thread if there is work for the first time. Never blocks.
   */
  void wakeOrStart() {
    lock.lock();
    try {
      if (thread != null) {
        signal.wake();
      } else if (!signal.isClosed() && hasWork()) {
        // Planning a large cluster takes a while, and would occupy a virtual thread's carrier.
        thread = node.world().threads().startPlatform("barnabas-balancer", this::run);
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean hasWork() {
    ClusterImage image = node.controller().image();
    if (!node.controller().isActive() || !ReleaseLevels.hasBalancer(image)) {
      return false;
    }
    return image.balancer().hasMoves()
        || image.balancer().stall().isPresent()
        || BalancerSettings.of(node.live().asOf(image), image).mode() != BalancerSettings.Mode.OFF;
  }

  private void run() {
    while (!signal.isClosed()) {
      if (!hasWork()) {
        signal.pause();
        continue;
      }
      try {
        runTerm();
      } catch (RuntimeException e) {
        LOG.error("A defect in the balancer; it restarts in a minute", e);
        status().failed(e.toString());
        boolean _ = signal.sleepUnlessClosed(PAUSE_AFTER_DEFECT_NANOS);
      }
    }
  }

  private TaskStatus status() {
    return node.world().tasks().of(BalancerDeclarations.BALANCER);
  }

  private void runTerm() {
    int epoch = node.controller().leadership().epoch();
    try (ControllerTerm term = new ControllerTerm(node, signal)) {
      Balancer balancer = new Balancer(term);
      while (signal.sleepUnlessClosed(MIN_PAUSE_NANOS)
          && hasWork()
          && node.controller().leadership().epoch() == epoch) {
        long pauseNanos = balancer.step();
        status().succeeded();
        signal.pause(pauseNanos);
      }
    }
  }

  @Override
  public void close() {
    WorldThread running;
    lock.lock();
    try {
      signal.close();
      running = thread;
    } finally {
      lock.unlock();
    }
    if (running != null) {
      running.join();
    }
  }
}
