package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.recovery.SetAsideFiles.Range;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** The readable batches and the unreadable byte ranges of one segment, each in file order. */
record ScannedSegment(long baseOffset, List<BatchRun> runs, List<Range> unreadable) {
  /**
   * Scans a whole segment file for readable batches and unreadable bytes.
   *
   * @param checkNotStopping is called for each batch, and throws to abort the scan
   */
  static ScannedSegment scanFile(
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
          public boolean onReadableBatch(
              BatchCursor batch, long fromOffset, OptionalInt epochBefore) {
            checkNotStopping.run();
            BatchRun run = BatchRun.of(file, batch, fromOffset);
            runs.add(
                !runs.isEmpty() && runs.getLast().isContinuedBy(run)
                    ? runs.removeLast().mergedWith(run)
                    : run);
            return true;
          }

          @Override
          public boolean onUnreadableBytes(Range bytes) {
            unreadable.add(bytes);
            return true;
          }
        });
    return new ScannedSegment(baseOffset, List.copyOf(runs), List.copyOf(unreadable));
  }

  /**
   * Returns the offset after the segment's last readable batch, or its base offset if there is
   * none.
   */
  long endOffset() {
    return runs.isEmpty() ? baseOffset : runs.getLast().endOffset();
  }

  long readableBytes() {
    return runs.stream().mapToLong(BatchRun::sizeBytes).sum();
  }
}
