package io.barnabas.replica;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.directory.DataDirectory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Serves DeleteRecords requests by raising log start offsets, on the worker thread of each log's
 * data directory. Requests that arrive while the worker is busy share one write of the checkpoint
 * file. Thread-safe.
 */
public final class RecordDeletions {
  private static final int MAX_WAITING = 10_000;

  private final Map<DataDirectory, Waiting> byDirectory = new HashMap<>();

  private record Deletion(Replica replica, long offset, CompletableFuture<Long> lowWatermark) {}

  private record Raised(Deletion deletion, long start) {}

  public RecordDeletions(Map<DataDirectory, Worker> workers) {
    workers.forEach((directory, worker) -> byDirectory.put(directory, new Waiting(worker)));
  }

  /**
   * Queues the deletion of a replica's records below an offset. The future completes with the new
   * log start offset when all in-sync replicas have it; see {@link Replica#deleteRecords}.
   */
  CompletableFuture<Long> submit(Replica replica, long offset) {
    return Objects.requireNonNull(byDirectory.get(replica.log().directory()), "one of this node's")
        .submit(new Deletion(replica, offset, new CompletableFuture<>()));
  }

  private static final class Waiting {
    private final Worker worker;
    private final ReentrantLock lock = new ReentrantLock();

    /** The deletions that the worker has not begun. Guarded by the lock. */
    private List<Deletion> waiting = new ArrayList<>();

    Waiting(Worker worker) {
      this.worker = worker;
    }

    CompletableFuture<Long> submit(Deletion deletion) {
      boolean first;
      lock.lock();
      try {
        if (waiting.size() >= MAX_WAITING) {
          return CompletableFuture.failedFuture(
              new TimeoutException("Too many deletions of records wait for the disk"));
        }
        first = waiting.isEmpty();
        waiting.add(deletion);
      } finally {
        lock.unlock();
      }
      if (first) {
        var _ =
            worker
                .submit(this::raiseLogStarts)
                .whenComplete((all, failure) -> failWaitingDeletions(failure));
      }
      return deletion.lowWatermark();
    }

    private void failWaitingDeletions(@Nullable Throwable failure) {
      if (failure != null) {
        drainWaiting().forEach(deletion -> deletion.lowWatermark().completeExceptionally(failure));
      }
    }

    private List<Deletion> drainWaiting() {
      lock.lock();
      try {
        List<Deletion> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
      } finally {
        lock.unlock();
      }
    }

    private boolean raiseLogStarts() {
      List<Raised> raised = new ArrayList<>();
      for (Deletion deletion : drainWaiting()) {
        try {
          raised.add(new Raised(deletion, deletion.replica().raiseLogStart(deletion.offset())));
        } catch (RuntimeException e) {
          deletion.lowWatermark().completeExceptionally(e);
        }
      }
      if (!raised.isEmpty()) {
        persistLogStarts(raised);
      }
      return true;
    }
  }

  private static void persistLogStarts(List<Raised> raised) {
    try {
      PartitionLog.checkpointStartOffsets(
          raised.stream().map(r -> r.deletion().replica().log()).toList());
    } catch (RuntimeException e) {
      raised.forEach(r -> r.deletion().lowWatermark().completeExceptionally(e));
      return;
    }
    raised.forEach(RecordDeletions::awaitFollowers);
  }

  private static void awaitFollowers(Raised raised) {
    CompletableFuture<Long> lowWatermark = raised.deletion().lowWatermark();
    raised
        .deletion()
        .replica()
        .replication()
        .whenDeletedEverywhere(
            raised.start(),
            error -> {
              if (error == Errors.NONE) {
                lowWatermark.complete(raised.start());
              } else {
                lowWatermark.completeExceptionally(error.exception());
              }
            });
  }
}
