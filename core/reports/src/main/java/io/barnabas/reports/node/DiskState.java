package io.barnabas.reports.node;

/** The state of a log directory's disk. */
public enum DiskState {
  OK,
  /** The disk is full, and accepts no records until it has free space again. */
  FULL,
  /** Calls to the disk have neither returned nor failed for a while. */
  HUNG,
  FAILED,
  UNKNOWN
}
