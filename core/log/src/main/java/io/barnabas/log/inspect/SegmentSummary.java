package io.barnabas.log.inspect;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Statistics about the content of a segment file.
 *
 * @param records the number of records in its valid batches, according to their headers
 * @param firstOffset the base offset of the first valid batch, or -1 if there is none
 * @param lastOffset the last offset of the last valid batch, or -1 if there is none
 * @param firstTimestampMs the base timestamp of the first valid batch, or -1 if there is none
 * @param maxTimestampMs the greatest timestamp of any valid batch, or -1 if there is none
 * @param damaged the number of corrupt regions
 */
public record SegmentSummary(
    Path file,
    long sizeBytes,
    long batches,
    long records,
    long firstOffset,
    long lastOffset,
    long firstTimestampMs,
    long maxTimestampMs,
    long damaged) {

  /** Reads a whole segment file and computes its statistics. */
  public static SegmentSummary of(Disk disk, Path file) throws IOException {
    try (BatchReader reader = BatchReader.open(disk, file)) {
      SegmentSummary now = new SegmentSummary(file, reader.sizeBytes(), 0, 0, -1, -1, -1, -1, 0);
      for (var piece = reader.next(); piece.isPresent(); piece = reader.next()) {
        now =
            switch (piece.get()) {
              case BatchHeader batch -> now.with(batch);
              case Corruption damage -> now.withCorruption();
            };
      }
      return now;
    }
  }

  private SegmentSummary with(BatchHeader batch) {
    return new SegmentSummary(
        file,
        sizeBytes,
        batches + 1,
        records + batch.count(),
        batches == 0 ? batch.baseOffset() : firstOffset,
        batch.lastOffset(),
        batches == 0 ? batch.baseTimestampMs() : firstTimestampMs,
        Math.max(maxTimestampMs, batch.maxTimestampMs()),
        damaged);
  }

  private SegmentSummary withCorruption() {
    return new SegmentSummary(
        file,
        sizeBytes,
        batches,
        records,
        firstOffset,
        lastOffset,
        firstTimestampMs,
        maxTimestampMs,
        damaged + 1);
  }
}
