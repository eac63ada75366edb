package io.barnabas.world.simulated.filesystem;

/** The data that a disk keeps when its machine loses power, or the program is killed. */
public enum CrashMode {
  /**
   * Everything: the program was killed but the machine stayed on. Unforced data stays unforced, and
   * a later crash can lose it.
   */
  KEEP_ALL,
  /** Exactly the forced data. */
  LOSE_UNFLUSHED,
  /**
   * The forced data, and by chance the first few unforced changes of each file and each directory.
   * The last of these may be torn, with zeros or garbage behind the tear. Forced bytes that it
   * writes again stay.
   */
  RANDOM,
  /**
   * Like {@link #RANDOM}, but with any of a file's unforced pages, as a system writes them in an
   * order of its own. A missing page has zeros or its earlier content.
   */
  SCATTERED
}
