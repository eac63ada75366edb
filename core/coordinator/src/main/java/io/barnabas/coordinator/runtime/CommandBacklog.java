package io.barnabas.coordinator.runtime;

import io.barnabas.world.heap.HeapAllowance;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap taken by large commands that wait to be decided, across all partitions of a
 * coordinator. The last command that is admitted may exceed the limit, so that a command of any
 * size can pass. Thread-safe.
 */
final class CommandBacklog {
  /**
   * Commands up to this size are not counted, because the length limit of a partition's queue
   * already bounds their memory.
   */
  private static final int LIGHT_BYTES = 8 * 1024;

  private final HeapAllowance heap;
  private final ReentrantLock lock = new ReentrantLock();

  // The lock guards the following field.
  private final IdentityHashMap<Object, Entry> entries = new IdentityHashMap<>();

  /**
   * The heap charge of one waiting command. The reference to the command is cleared once it is
   * decided, because the response may come minutes later and must not keep it in memory.
   */
  private static final class Entry {
    final long bytes;
    @Nullable Object command;

    Entry(Object command, long bytes) {
      this.command = command;
      this.bytes = bytes;
    }
  }

  CommandBacklog(HeapAllowance heap) {
    this.heap = heap;
  }

  /**
   * Submits a command to its partition, or returns a future that fails with
   * COORDINATOR_NOT_AVAILABLE if too many large commands wait.
   */
  <C> CompletableFuture<Object> submit(
      C command, long bytes, Function<C, CompletableFuture<Object>> partition) {
    if (bytes <= LIGHT_BYTES) {
      return partition.apply(command);
    }
    Entry entry = new Entry(command, bytes);
    if (!tryReserveHeap(command, entry)) {
      return CompletableFuture.failedFuture(
          new CoordinatorNotAvailableException("Too many long requests wait for the coordinator"));
    }
    CompletableFuture<Object> response = new CompletableFuture<>();
    var _ =
        partition
            .apply(command)
            .whenComplete((outcome, failure) -> {
              releaseHeap(entry);
              if (failure == null) {
                response.complete(outcome);
              } else {
                response.completeExceptionally(failure);
              }
            });
    return response;
  }

  private boolean tryReserveHeap(Object command, Entry entry) {
    lock.lock();
    try {
      if (heap.freeBytes() == 0) {
        heap.recordRefusal();
        return false;
      }
      entries.put(command, entry);
      heap.add(entry.bytes);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Releases the heap charges of requests that have been decided, even if they have no response
   * yet.
   */
  <C> void releaseDecided(List<QueuedRequest<C>> requests) {
    lock.lock();
    try {
      for (QueuedRequest<C> request : requests) {
        if (request instanceof QueuedRequest.Command<C> asked) {
          Entry entry = entries.get(asked.command());
          if (entry != null) {
            releaseHeap(entry);
          }
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private void releaseHeap(Entry entry) {
    lock.lock();
    try {
      if (entry.command != null) {
        entries.remove(entry.command);
        entry.command = null;
        heap.add(-entry.bytes);
      }
    } finally {
      lock.unlock();
    }
  }
}
