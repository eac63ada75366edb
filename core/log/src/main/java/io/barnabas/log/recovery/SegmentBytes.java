package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.DiskFile;

/** A read-only view of the first {@code size} bytes of an open segment file. */
record SegmentBytes(DiskFile file, long baseOffset, int size) {
  static SegmentBytes of(Segment segment) {
    return new SegmentBytes(segment.file, segment.baseOffset, segment.size());
  }

  /** Returns a cursor that stands before the batch at a file position. */
  BatchCursor cursor(int position) {
    return new BatchCursor(file, position, size);
  }
}
