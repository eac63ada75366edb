package io.barnabas.world.simulated;

/** The operations that a test can make fail. All but reading are counted. */
public enum DiskOperation {
  /** Reading from a file. */
  READ,
  /** Appending to a file. */
  APPEND,
  /** Truncating a file. */
  TRUNCATE,
  /** Fsyncing a file. */
  FSYNC,
  /** Writing to a file whose writes are on the disk when they return. */
  WRITE_THROUGH,
  /** Making a file. */
  CREATE,
  /** Making directories. */
  CREATE_DIRECTORIES,
  /** Giving a file or directory a new name. */
  RENAME,
  /** Removing a file or directory. */
  DELETE,
  /** Fsyncing a directory. */
  FSYNC_DIRECTORY
}
