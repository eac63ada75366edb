package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.recovery.SetAsideFiles.Range;
import java.nio.file.Path;

/**
 * Readable batches of one leader epoch that follow each other in a file.
 *
 * @param fromOffset the first offset that the run accounts for, including a gap that compaction has
 *     left before its first batch
 * @param endOffset behind its last batch
 */
record BatchRun(
    Path file,
    Range bytes,
    long fromOffset,
    long endOffset,
    int leaderEpoch,
    long maxTimestampMs,
    boolean isTransactional) {
  static BatchRun of(Path file, BatchCursor batch, long fromOffset) {
    return new BatchRun(
        file,
        new Range(batch.position(), batch.position() + batch.size()),
        fromOffset,
        batch.lastOffset() + 1,
        batch.leaderEpoch(),
        batch.maxTimestamp(),
        (BatchFormat.attributes(batch.header(), batch.at()) & BatchFormat.TRANSACTIONAL) != 0);
  }

  boolean isContinuedBy(BatchRun next) {
    return next.bytes.from() == bytes.to() && next.leaderEpoch == leaderEpoch;
  }

  /** This run together with one that continues it. */
  BatchRun and(BatchRun next) {
    return new BatchRun(
        file,
        new Range(bytes.from(), next.bytes.to()),
        fromOffset,
        next.endOffset,
        leaderEpoch,
        Math.max(maxTimestampMs, next.maxTimestampMs),
        isTransactional || next.isTransactional);
  }

  int sizeBytes() {
    return bytes.to() - bytes.from();
  }
}
