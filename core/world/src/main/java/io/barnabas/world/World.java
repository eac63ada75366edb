package io.barnabas.world;

import io.barnabas.world.heap.HeapAccount;
import io.barnabas.world.tasks.TaskBoard;
import java.util.function.Supplier;

/** The program's only access to the world outside itself. Safe for use by any thread. */
public interface World {
  Clock clock();

  /** Threads, and locks whose waits have a deadline. */
  Threads threads();

  Network network();

  Disk disk();

  Randomness randomness();

  Counters counters();

  TaskBoard tasks();

  /** The shares of the heap that this node uses. */
  HeapAccount heap();

  /**
   * A client of the object store, which the caller closes. Worlds that only wrap another one for
   * its network have none.
   *
   * @param real makes a client with sockets of its own; a simulation never calls it
   */
  default ObjectStore objectStore(Supplier<ObjectStore> real) {
    throw new IllegalStateException("this world has no object store");
  }
}
