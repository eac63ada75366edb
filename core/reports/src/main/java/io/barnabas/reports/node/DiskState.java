package io.barnabas.reports.node;

/** The state of a log directory's disk. */
public enum DiskState {
  OK,
  /** It takes no records until it has free space again. */
  FULL,
  /** It has not responded for a while. */
  HUNG,
  FAILED,
  UNKNOWN
}
