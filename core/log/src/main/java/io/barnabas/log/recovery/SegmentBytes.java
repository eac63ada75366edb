package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.DiskFile;

/** The first bytes of a segment's open file, for reading only. */
record SegmentBytes(DiskFile file, long baseOffset, int size) {
  static SegmentBytes of(Segment segment) {
    return new SegmentBytes(segment.file, segment.baseOffset, segment.size());
  }

  /** A cursor before the batch at a position. */
  BatchCursor cursor(int position) {
    return new BatchCursor(file, position, size);
  }
}
