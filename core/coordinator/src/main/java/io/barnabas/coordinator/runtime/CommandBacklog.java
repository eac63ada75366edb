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
 * Bounds the heap for long commands that wait to be decided, over all partitions of a coordinator.
 * The last command may exceed the bound, so that one of any length can pass. Thread-safe.
 */
final class CommandBacklog {
  /** Less is not counted. The length of a partition's queue bounds it. */
  private static final int LIGHT_BYTES = 8 * 1024;

  private final HeapAllowance heap;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  private final IdentityHashMap<Object, Entry> entries = new IdentityHashMap<>();

  /** The response may come minutes after the decision, and must not keep the command until then. */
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

  /** Submits a command to its partition, or fails if there is no room for it. */
  <C> CompletableFuture<Object> submit(
      C command, long bytes, Function<C, CompletableFuture<Object>> partition) {
    if (bytes <= LIGHT_BYTES) {
      return partition.apply(command);
    }
    Entry entry = new Entry(command, bytes);
    if (!enter(command, entry)) {
      return CompletableFuture.failedFuture(
          new CoordinatorNotAvailableException("Too many long requests wait for the coordinator"));
    }
    CompletableFuture<Object> response = new CompletableFuture<>();
    var _ =
        partition
            .apply(command)
            .whenComplete((outcome, failure) -> {
              leave(entry);
              if (failure == null) {
                response.complete(outcome);
              } else {
                response.completeExceptionally(failure);
              }
            });
    return response;
  }

  private boolean enter(Object command, Entry entry) {
    lock.lock();
    try {
      if (heap.freeBytes() == 0) {
        heap.refused();
        return false;
      }
      entries.put(command, entry);
      heap.add(entry.bytes);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** These requests count no longer, although some have no response yet. */
  <C> void decided(List<QueuedRequest<C>> requests) {
    lock.lock();
    try {
      for (QueuedRequest<C> request : requests) {
        if (request instanceof QueuedRequest.Command<C> asked) {
          Entry entry = entries.get(asked.command());
          if (entry != null) {
            leave(entry);
          }
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private void leave(Entry entry) {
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
