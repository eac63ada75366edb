package io.barnabas.world;

/** Starts threads, and creates locks whose waits can have a deadline. Thread-safe. */
public interface Threads {
  /**
   * Starts a virtual thread, for work of which there may be thousands, such as connections. It must
   * not call {@link DiskFile#fsync}. An exception that leaves {@code body} is a defect; the world's
   * handler for uncaught exceptions gets it.
   */
  WorldThread startVirtual(String name, Runnable body);

  /** Starts a platform thread, for the few tasks that fsync files or compute for long. */
  WorldThread startPlatform(String name, Runnable body);

  /** Pauses the calling thread for at least this time. */
  void sleep(long nanos);

  /** Makes a lock with one condition, whose waits may have a deadline. */
  Monitor newMonitor();

  /** Returns the number of processors that this process may use. */
  int processors();
}
