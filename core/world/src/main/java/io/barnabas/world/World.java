package io.barnabas.world;

/** The program's only access to the world outside itself. Safe for use by any thread. */
public interface World {
  Clock clock();

  /** Threads, and locks whose waits have a deadline. */
  Threads threads();

  Network network();

  Disk disk();

  Randomness randomness();

  Counters counters();
}
