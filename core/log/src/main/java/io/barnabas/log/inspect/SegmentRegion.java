package io.barnabas.log.inspect;

/** A stretch of a segment's file: a good batch, or something else. */
public sealed interface SegmentRegion permits BatchHeader, Corruption {
  /** Where in the file it begins. */
  long position();
}
