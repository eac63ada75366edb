package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.recovery.SetAsideFiles.Range;
import java.nio.file.Path;

/**
 * Consecutive readable batches of one leader epoch in a file.
 *
 * @param fromOffset the first offset that the run covers, including a gap that compaction has left
 *     before its first batch
 * @param endOffset the offset after its last batch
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
        (BatchFormat.attributes(batch.headerBuffer(), batch.bufferIndex())
                & BatchFormat.TRANSACTIONAL)
            != 0);
  }

  boolean isContinuedBy(BatchRun next) {
    return next.bytes.from() == bytes.to() && next.leaderEpoch == leaderEpoch;
  }

  /** Returns the run that results from appending the directly following run to this run. */
  BatchRun mergedWith(BatchRun next) {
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
