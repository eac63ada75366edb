package io.barnabas.log.recovery;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Classifies and removes what follows the last valid batch of a log that is being loaded: the rest
 * of that segment, and any later segments.
 *
 * <p>If the checkpoints name later records, the log has lost them. Otherwise a crash may have torn
 * the log there. Valid batches after a bad batch are ambiguous: either they were fsynced and
 * acknowledged, or the power failed before the fsync and their pages reached the disk first. This
 * class only determines the {@link LogCondition}, and the caller decides whether the tail may be
 * truncated.
 */
public final class LogTail {
  private static final Logger LOG = LoggerFactory.getLogger(LogTail.class);

  private final WatchedDisk disk;
  private final Path folder;
  private final Optional<Segment> last;
  private final int position;
  private final EpochEnd end;
  private final List<Long> later;

  /**
   * Describes a log's tail, without reading any file.
   *
   * @param last the segment with the last valid batch, or empty if the log has no segment
   * @param position the file position after that batch
   * @param end the offset after that batch, with its leader epoch
   * @param later the base offsets of the segments after that segment
   */
  public LogTail(
      WatchedDisk disk,
      Path folder,
      Optional<Segment> last,
      int position,
      EpochEnd end,
      List<Long> later) {
    this.disk = disk;
    this.folder = folder;
    this.last = last;
    this.position = position;
    this.end = end;
    this.later = later;
  }

  /**
   * Removes the log's unreadable tail. A torn write is deleted, and anything else is set aside.
   *
   * @return whether the log had such a tail
   * @throws CorruptLogException if the tail must not be removed. Nothing was changed
   */
  public boolean truncateOrSetAside(
      CheckpointedOffsets evidence, Opening opening, SetAsideFiles.Factory keeper)
      throws IOException {
    if (end.endOffset() < evidence.recoveryPoint()) {
      throw corruptionException(evidence.recoveryPoint());
    }
    if (end.endOffset() < evidence.highWatermark() && opening.tail() != Opening.Tail.REFETCH) {
      throw asTailCorruption(corruptionException(evidence.highWatermark()), LogCondition.LOST_TAIL);
    }
    if (last.isEmpty() || (!hasTrailingBytes() && later.isEmpty())) {
      return false;
    }
    Segment segment = last.get();
    UnreadableBytes found = classify(segment);
    if (found == UnreadableBytes.OLD_FORMAT
        || evidence.source() == CheckpointedOffsets.Source.CLEAN_STOP) {
      throw corruptionException(Long.MAX_VALUE);
    }
    boolean isAmbiguous =
        opening.wasFsynced()
            && (found == UnreadableBytes.VALID_BATCHES
                || (found == UnreadableBytes.CHANGED_BATCH && opening.isReliedOn()));
    if (opening.tail() == Opening.Tail.KEEP) {
      throw corruptionException(Long.MAX_VALUE)
          .withIntactPrefix(
              end, isAmbiguous ? LogCondition.AMBIGUOUS_TAIL : LogCondition.TORN_TAIL);
    }
    if (found == UnreadableBytes.TORN) {
      truncateTornWrite(segment);
    } else {
      setAside(segment, keeper);
    }
    return true;
  }

  private boolean hasTrailingBytes() {
    return last.isPresent() && position < last.get().size();
  }

  private UnreadableBytes classify(Segment segment) throws IOException {
    UnreadableBytes worst = UnreadableBytes.classify(segment, position, end.endOffset());
    for (int i = 0; i < later.size() && worst.compareTo(UnreadableBytes.VALID_BATCHES) < 0; i++) {
      Segment next = new Segment(disk, folder, later.get(i), 0);
      try {
        worst = worst.worseOf(UnreadableBytes.classify(next, 0, end.endOffset()));
      } finally {
        next.retire();
      }
    }
    return worst;
  }

  /**
   * Marks a corruption as affecting only the log's tail, unless the rejected batch matches its
   * checksum and contradicts the previous batch. The earlier batch's offsets or epoch may then be
   * the corrupt part.
   */
  private CorruptLogException asTailCorruption(CorruptLogException corruption, LogCondition tail)
      throws IOException {
    Optional<BatchCursor> bad = firstRejectedBatch();
    boolean contradicts =
        bad.isPresent()
            && bad.get().isChecksumValid()
            && (bad.get().baseOffset() < end.endOffset() || bad.get().leaderEpoch() < end.epoch());
    return contradicts ? corruption : corruption.withIntactPrefix(end, tail);
  }

  private Optional<BatchCursor> firstRejectedBatch() throws IOException {
    if (!hasTrailingBytes()) {
      return Optional.empty();
    }
    BatchCursor batch = last.get().cursor(position, last.get().size());
    return batch.advance() ? Optional.of(batch) : Optional.empty();
  }

  /**
   * Creates the exception that describes which offsets are unreadable, and why.
   *
   * @param knownBelow the offset up to which the log is known to have had records
   */
  private CorruptLogException corruptionException(long knownBelow) throws IOException {
    long first = end.endOffset();
    long lostBelow = later.isEmpty() ? knownBelow : Math.min(knownBelow, later.getFirst());
    if (hasTrailingBytes()) {
      Segment segment = last.get();
      int next =
          ValidBatchSearch.findAfter(SegmentBytes.of(segment), position, first + 1)
              .orElse(segment.size());
      BatchCursor valid = segment.cursor(next, segment.size());
      lostBelow = valid.advance() ? Math.min(lostBelow, valid.baseOffset()) : lostBelow;
    }
    Path file = last.map(it -> it.path(".log")).orElse(folder.resolve(Segment.name(first, ".log")));
    long lastLost = lostBelow == Long.MAX_VALUE ? lostBelow : Math.max(first, lostBelow - 1);
    return new CorruptLogException(file, position, first, lastLost, describeProblem());
  }

  private String describeProblem() throws IOException {
    if (last.isEmpty()) {
      return "is gone";
    }
    if (!hasTrailingBytes()) {
      String next = Segment.name(end.endOffset(), ".log");
      return position == 0 ? "is empty" : "ends too early, or %s is gone,".formatted(next);
    }
    if (OldFormat.isAt(last.get().file, position)) {
      return OldFormat.PROBLEM + ", which Barnabas does not read,";
    }
    Optional<BatchCursor> bad = firstRejectedBatch();
    return bad.isPresent() && bad.get().isHeaderPlausible(0) && bad.get().isChecksumValid()
        ? "contradicts the batches around it, or %s,".formatted(EpochCache.FILE)
        : "is corrupt";
  }

  private void truncateTornWrite(Segment segment) throws IOException {
    if (hasTrailingBytes()) {
      LOG.warn(
          "Truncating {} from {} to {} bytes: it ends in a torn write",
          segment.path(".log"),
          segment.size(),
          position);
      segment.truncateTo(position);
    }
    for (long base : later) {
      LOG.warn("The segment {} of {} has no whole batch, and is removed", base, folder);
      SegmentFiles.delete(disk, folder, base);
    }
  }

  private void setAside(Segment segment, SetAsideFiles.Factory keeper) throws IOException {
    String reason =
        ("Recovery gave up the log from offset %s on: %s %s at byte %s. No checkpoint says that"
                + " these records were acknowledged here, or the leader has them.")
            .formatted(
                end.endOffset(), segment.path(".log").getFileName(), describeProblem(), position);
    SetAsideFiles aside = keeper.forReason(reason);
    aside.createFolderWithTail(segment, position, end.endOffset());
    for (long base : later.reversed()) {
      aside.moveSegment(folder, base);
    }
    aside.finish();
    LOG.error("{} They are set aside in {}", reason, aside.folder());
    if (hasTrailingBytes()) {
      segment.truncateTo(position);
    }
  }
}
