package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.recovery.SetAsideFiles.Range;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** The readable batches and the unreadable bytes of one segment, each in the order of the file. */
record ScannedSegment(long baseOffset, List<BatchRun> runs, List<Range> unreadable) {
  /**
   * Reads a whole file.
   *
   * @param checkNotStopping is called for each batch, and throws to end the scan
   */
  static ScannedSegment read(
      SegmentScanner scanner,
      Path file,
      long baseOffset,
      long nextBaseOffset,
      Runnable checkNotStopping)
      throws IOException {
    List<BatchRun> runs = new ArrayList<>();
    List<Range> unreadable = new ArrayList<>();
    scanner.scan(
        file,
        baseOffset,
        0,
        nextBaseOffset,
        new SegmentScanner.Visitor() {
          @Override
          public boolean readable(BatchCursor batch, long fromOffset, OptionalInt epochBefore) {
            checkNotStopping.run();
            BatchRun run = BatchRun.of(file, batch, fromOffset);
            runs.add(
                !runs.isEmpty() && runs.getLast().isContinuedBy(run)
                    ? runs.removeLast().and(run)
                    : run);
            return true;
          }

          @Override
          public boolean unreadable(Range bytes) {
            unreadable.add(bytes);
            return true;
          }
        });
    return new ScannedSegment(baseOffset, List.copyOf(runs), List.copyOf(unreadable));
  }

  /** The offset behind the last readable batch; the base offset if there is none. */
  long endOffset() {
    return runs.isEmpty() ? baseOffset : runs.getLast().endOffset();
  }

  long readableBytes() {
    return runs.stream().mapToLong(BatchRun::sizeBytes).sum();
  }
}
