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
 * Fills a gap between segments with segments that each hold one empty batch. Every segment then
 * ends where the next begins, so a gap that appears later proves a lost file.
 *
 * @param epoch the leader epoch of the batch before the gap
 * @param timestampMs the greatest timestamp before the gap, so that retention removes the filler
 *     together with those records
 */
public record GapSegments(Disk disk, Path folder, int epoch, long timestampMs) {
  /**
   * The maximum number of segments that fill one gap. Each spans 31 bits of offsets, so together
   * they span two trillion.
   */
  private static final int MAX_SEGMENTS = 1_024;

  /**
   * Durably writes the segments that fill an offset range. They replace an empty segment at the
   * beginning of the range.
   *
   * @return the base offsets of the new segments
   */
  public List<Long> fill(long fromOffset, long toOffset) throws IOException {
    if ((toOffset - fromOffset) / Integer.MAX_VALUE >= MAX_SEGMENTS) {
      throw new CorruptLogException(folder, 0, fromOffset, toOffset - 1, "has too wide a gap");
    }
    List<Long> bases = new ArrayList<>();
    for (long base = fromOffset; base < toOffset; ) {
      long end = base + Math.min(toOffset - base, Integer.MAX_VALUE);
      SegmentFiles.deleteIndexes(disk, folder, base);
      // The batch covers only the last offset, because a follower cannot append a batch that begins
      // below its log end offset.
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
