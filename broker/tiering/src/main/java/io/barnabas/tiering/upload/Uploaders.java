package io.barnabas.tiering.upload;

import io.barnabas.tiering.state.CommittedSegments;
import io.barnabas.tiering.state.SegmentClient;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.tiering.state.StoreAccess;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.world.Monitor;
import io.barnabas.world.RareLog;
import io.barnabas.world.Signal;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that upload and expire segments. Partitions take turns, one segment each, and none is
 * with two threads at once. Thread-safe.
 */
public final class Uploaders {
  private static final Logger LOG = LoggerFactory.getLogger(Uploaders.class);
  private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final TieringNode node;
  private final SegmentUploader uploader;
  private final RestoredTransactions restored;
  private final Relister relister;
  private final Signal stopped;
  private final RareLog warnings;
  private final Monitor monitor;

  // Guarded by monitor.
  private final Deque<LedPartition> queue = new ArrayDeque<>();
  private final Set<LedPartition> queuedOrRunning = new HashSet<>();
  private int threads;

  public Uploaders(
      TieringNode node,
      SegmentClient client,
      CountedObjects objects,
      StoreAccess store,
      UploadFinder finder) {
    this.node = node;
    stopped = new Signal(node.world());
    uploader = new SegmentUploader(node, client, objects, store, stopped);
    restored = new RestoredTransactions(new CommittedSegments(client, node::image));
    relister = new Relister(uploader, client, finder);
    warnings = new RareLog(node.world().clock(), TimeUnit.MINUTES.toNanos(1), 2);
    monitor = node.world().threads().newMonitor();
  }

  /**
   * Queues a partition for an uploader thread, unless it is already queued or running, or is
   * backing off after a failure.
   */
  void offer(LedPartition partition) {
    monitor.runLocked(() -> {
      if (partition.backoffNanos(MAX_BACKOFF_NANOS) <= 0 && queuedOrRunning.add(partition)) {
        queue.add(partition);
        monitor.signal();
        if (threads < Math.min(queuedOrRunning.size(), maxThreads())) {
          node.world().threads().startPlatform("barnabas-tiering-upload", this::work);
          threads++;
        }
      }
    });
  }

  private void work() {
    for (Optional<LedPartition> next = awaitNextPartition();
        next.isPresent();
        next = awaitNextPartition()) {
      LedPartition partition = next.get();
      boolean mayHaveMore = partition.isLed() && processPartition(partition);
      monitor.runLocked(() -> queuedOrRunning.remove(partition));
      if (mayHaveMore) {
        offer(partition);
      }
    }
  }

  private int maxThreads() {
    return stopped.isClosed() ? 0 : node.settings().get(SegmentSettings.COPIER_THREADS);
  }

  /** Waits for the next queued partition. Returns empty if the calling thread must end. */
  private Optional<LedPartition> awaitNextPartition() {
    return monitor.locked(() -> {
      while (queue.isEmpty() && !stopped.isClosed()) {
        monitor.await();
      }
      if (threads > maxThreads()) {
        threads--;
        monitor.signalAll();
        return Optional.empty();
      }
      return Optional.of(queue.remove());
    });
  }

  private boolean processPartition(LedPartition partition) {
    boolean wasFailing = partition.isFailing();
    try {
      // A failed command may have taken effect, or may yet. A new claim settles that.
      if (wasFailing) {
        uploader.commit(partition, partition.claimCommand());
      }
      if (partition.relistJobs().runWaiting(() -> relister.relist(partition))) {
        partition.clearFailures();
        return false;
      }
      restored.abort(partition);
      uploader.raiseStartToLocalStart(partition);
      boolean hasExpired = uploader.expireOldest(partition);
      boolean hasUploaded = uploader.uploadNext(partition);
      if (wasFailing) {
        partition.clearFailures();
      }
      return hasExpired || hasUploaded;
    } catch (IOException | ApiException e) {
      String reason = partition.recordFailure(e);
      if (partition.hasLastingFailure() && !stopped.isClosed() && warnings.isDue("failure")) {
        LOG.warn(
            "Tiered storage fails for {}, whose segments stay on disk meanwhile: {}",
            partition.replica().id().topicPartition(),
            reason);
      }
    } catch (RuntimeException e) {
      partition.recordFailure(e);
      if (warnings.isDue("defect")) {
        LOG.error("A defect in the uploads of {}", partition.replica().id().topicPartition(), e);
      }
    }
    return false;
  }

  public void stop() {
    monitor.update(stopped::close);
  }

  public void join() {
    monitor.runLocked(() -> {
      while (threads > 0) {
        monitor.await();
      }
    });
  }
}
