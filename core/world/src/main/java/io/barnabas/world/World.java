package io.barnabas.world;

import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.tasks.TaskBoard;
import java.util.function.Supplier;

/**
 * A node's only access to time, threads, the network, disks and randomness. Tests replace it with a
 * simulation. Thread-safe.
 */
public interface World {
  Clock clock();

  Threads threads();

  Network network();

  Disk disk();

  Randomness randomness();

  Counters counters();

  TaskBoard tasks();

  /** Returns the account that tracks how much of each heap share this node uses. */
  HeapAccount heap();

  /**
   * Returns a client of the object store, which the caller must close. A world that only wraps
   * another world's network has no object store, and throws.
   *
   * @param real creates a client that uses real sockets. A simulation never calls it.
   */
  default ObjectStore objectStore(Supplier<ObjectStore> real) {
    throw new IllegalStateException("this world has no object store");
  }
}
