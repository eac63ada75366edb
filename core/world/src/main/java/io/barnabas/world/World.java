package io.barnabas.world;

/** The program's only access to the world outside itself. Safe for use by any thread. */
public interface World {
  /** Clocks and timers. */
  Clock clock();

  /** Threads, and locks whose waits have a deadline. */
  Threads threads();

  /** Connections between addresses. */
  Network network();

  /** Files and directories. */
  Disk disk();

  /** Random numbers. */
  Randomness randomness();

  /** The counters of this node's own work. */
  Counters counters();
}
