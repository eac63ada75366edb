package io.barnabas.world.simulated.filesystem;

/** The data that a disk keeps when its machine loses power, or the program is killed. */
public enum CrashMode {
  /**
   * Everything: the program was killed but the machine stayed on. Unflushed data stays unflushed,
   * and a later crash can lose it.
   */
  KEEP_ALL,
  /** Exactly the fsynced data. */
  LOSE_UNFLUSHED,
  /**
   * The fsynced data, and by chance the first few unflushed changes of each file and each
   * directory. The last of these may be torn, with zeros or garbage behind the tear. Fsynced bytes
   * that it writes again stay.
   */
  RANDOM,
  /**
   * Like {@link #RANDOM}, but with any of a file's unflushed pages, as a system writes them in an
   * order of its own. A missing page has zeros or its earlier content.
   */
  SCATTERED
}
