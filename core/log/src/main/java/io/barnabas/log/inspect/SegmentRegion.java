package io.barnabas.log.inspect;

/** A byte range of a segment file, which is either a valid batch or corrupt. */
public sealed interface SegmentRegion permits BatchHeader, Corruption {
  /** Returns the byte position at which the region begins in the file. */
  long position();
}
