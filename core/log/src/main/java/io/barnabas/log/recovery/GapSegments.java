package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Fills offsets that no segment has with segments of one empty batch. Every segment then ends where
 * the next one begins, so a gap that appears later is a lost file.
 *
 * @param epoch of the batch before the gap
 * @param timestampMs the greatest before the gap, so that retention removes both together
 */
public record GapSegments(Disk disk, Path folder, int epoch, long timestampMs) {
  /** Each spans 31 bits of offsets. So many span two trillion. */
  private static final int MOST_SEGMENTS = 1_024;

  /**
   * Writes the segments durably, in place of an empty one that begins with the gap.
   *
   * @return their base offsets
   */
  public List<Long> fill(long fromOffset, long toOffset) throws IOException {
    if ((toOffset - fromOffset) / Integer.MAX_VALUE >= MOST_SEGMENTS) {
      throw new CorruptLogException(folder, 0, fromOffset, toOffset - 1, "has too wide a gap");
    }
    List<Long> bases = new ArrayList<>();
    for (long base = fromOffset; base < toOffset; ) {
      long end = base + Math.min(toOffset - base, Integer.MAX_VALUE);
      SegmentFiles.deleteIndexes(disk, folder, base);
      // Only the last offset: a follower cannot fetch a batch that begins below its log end offset.
      AtomicFiles.replace(
          disk,
          folder.resolve(Segment.name(base, ".log")),
          BatchFormat.emptyBatch(end - 1, epoch, timestampMs));
      bases.add(base);
      base = end;
    }
    return bases;
  }
}
