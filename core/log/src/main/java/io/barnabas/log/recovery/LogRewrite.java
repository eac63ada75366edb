package io.barnabas.log.recovery;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.segment.TransactionCheckpoint;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites the files of a damaged log at the end of a {@link LogRepair}. Every readable batch keeps
 * its offsets, and the batches from other replicas are inserted between them. Offsets that are
 * still missing become gaps, as after compaction. The log ends no earlier than before, so that no
 * offset is used twice. After a crash, a new repair can continue the work. An instance is used only
 * once.
 */
final class LogRewrite {
  private static final Logger LOG = LoggerFactory.getLogger(LogRewrite.class);

  /** The maximum number of lost offset ranges that a set-aside folder's reason names. */
  private static final int MAX_NAMED_RANGES = 8;

  private static final int COPY_BYTES = 1 << 20;

  private final WatchedDisk disk;
  private final Path folder;
  private final KnownBatches known;
  private final LogSurvey survey;
  private final long nowMs;

  /** The batches from other replicas that are not in the log yet, by first offset. */
  private final NavigableMap<Long, BatchRun> patches;

  /** The leader epochs of the rewritten log. */
  private final EpochCache epochs = new EpochCache();

  // The following fields describe the part of the log that has been rewritten so far.
  private long endOffset;
  private long maxTimestampMs = -1;
  private boolean hasSkipped;

  LogRewrite(
      WatchedDisk disk,
      Path folder,
      LogSurvey survey,
      NavigableMap<Long, BatchRun> patches,
      long nowMs) {
    this.disk = disk;
    this.folder = folder;
    known = survey.known();
    this.survey = survey;
    this.patches = new TreeMap<>(patches);
    this.nowMs = nowMs;
    endOffset =
        patches.isEmpty()
            ? survey.firstOffset()
            : Math.min(survey.firstOffset(), patches.firstKey());
    known
        .epochs()
        .headMap(known.epochsBelow(), false)
        .forEach((start, epoch) -> epochs.assign(epoch, start));
  }

  /**
   * Copies the unreadable bytes into set-aside folders, and records any loss. This precedes the
   * rewrite, so that a crash cannot leave a gap that was never reported.
   */
  void setAsideUnreadableBytes(
      List<OffsetRange> lost, SetAsideFiles.Factory notes, SetAsideFiles.Factory losses)
      throws IOException {
    List<ScannedSegment> damaged =
        survey.baseOffsets().stream()
            .map(survey.scanned()::get)
            .filter(segment -> segment != null && !segment.unreadable().isEmpty())
            .toList();
    checkSpace(damaged);
    boolean isLossRecorded = lost.isEmpty();
    for (ScannedSegment each : damaged) {
      SetAsideFiles aside =
          isLossRecorded
              ? notes.forReason(
                  "A repair removed these unreadable bytes from %s.%s"
                      .formatted(
                          Segment.name(each.baseOffset(), ".log"),
                          lost.isEmpty() ? " No record is lost." : ""))
              : losses.forReason(logLossReason(lost));
      Segment segment = new Segment(disk, folder, each.baseOffset(), nowMs);
      try {
        aside.createFolderWithRanges(segment, each.unreadable(), each.baseOffset());
      } finally {
        segment.retire();
      }
      aside.finish();
      isLossRecorded = true;
    }
    if (!isLossRecorded) {
      SetAsideFiles aside = losses.forReason(logLossReason(lost));
      aside.createFolder();
      aside.finish();
    }
  }

  /**
   * Checks in advance that the disk has space for the rewrite. Otherwise each attempt on a full
   * disk would leave another set-aside folder.
   */
  private void checkSpace(List<ScannedSegment> damaged) throws IOException {
    long neededBytes =
        damaged.stream().mapToLong(ScannedSegment::readableBytes).max().orElse(0)
            + patches.values().stream().mapToLong(BatchRun::sizeBytes).sum();
    if (neededBytes > disk.usableBytes(folder)) {
      throw new NotWrittenException(folder, new DiskFullException("No space left on device"));
    }
  }

  /** Logs and returns the sentence that tells the operator which offsets were skipped. */
  private String logLossReason(List<OffsetRange> lost) {
    String reason =
        "The offsets %s%s were skipped, because no available replica could read them."
            .formatted(
                lost.stream()
                    .limit(MAX_NAMED_RANGES)
                    .map(OffsetRange::toString)
                    .collect(Collectors.joining(", ")),
                lost.size() > MAX_NAMED_RANGES ? ", and more," : "");
    LOG.error("{}: {}", folder, reason);
    return reason;
  }

  /**
   * Rewrites the log's segments and leader epochs, and fsyncs them.
   *
   * @param minEndOffset the offset up to which the log is known to have had records
   * @return the log end offset
   */
  long run(FolderListing listing, long minEndOffset) throws IOException {
    for (long base : listing.indexed()) {
      // An index without its segment would make the next load report the segment as lost.
      if (!listing.segments().containsKey(base)) {
        SegmentFiles.deleteIndexes(disk, folder, base);
        disk.delete(folder.resolve(Segment.name(base, ".index")));
      }
    }
    if (patches.values().stream().anyMatch(BatchRun::isTransactional)) {
      // The copied markers may be in other segments than before, so the next load must rebuild the
      // transaction indexes.
      disk.delete(folder.resolve(TransactionCheckpoint.FILE));
      disk.fsyncDirectory(folder);
    }
    for (long base : survey.baseOffsets()) {
      extendLogTo(base);
      ScannedSegment segment = survey.scanned().get(base);
      if (segment == null) {
        endOffset =
            Objects.requireNonNull(survey.baseOffsets().higher(base), "the last one is scanned");
      } else {
        rewrite(segment);
      }
    }
    extendLogTo(
        patches.isEmpty()
            ? minEndOffset
            : Math.max(minEndOffset, patches.lastEntry().getValue().endOffset()));
    if (hasSkipped || survey.baseOffsets().isEmpty()) {
      // The last batch may now follow a gap, which recovery accepts only if another segment
      // follows.
      fsync(Segment.create(disk, folder, endOffset, nowMs));
    }
    writeEpochs();
    disk.fsyncDirectory(folder);
    return endOffset;
  }

  private void writeEpochs() throws IOException {
    String text = epochs.takeChangedCheckpointText();
    if (text == null) {
      disk.delete(folder.resolve(EpochCache.FILE));
    } else {
      AtomicFiles.replace(disk, folder.resolve(EpochCache.FILE), text);
    }
  }

  /**
   * Extends the rewritten log up to an offset. Each run of copied batches below it becomes a
   * segment, and the remaining offsets become gaps.
   */
  private void extendLogTo(long offset) throws IOException {
    while (!patches.isEmpty() && patches.firstKey() < offset) {
      BatchRun patch = patches.pollFirstEntry().getValue();
      fillGapTo(patch.fromOffset());
      replaceSegmentFile(patch.fromOffset(), patch.file());
      recordRun(patch);
    }
    fillGapTo(offset);
  }

  private void fillGapTo(long offset) throws IOException {
    if (offset > endOffset) {
      int epoch =
          Math.max(0, offset <= known.epochsBelow() ? known.epochAt(offset - 1) : epochs.latest());
      new GapSegments(disk, folder, epoch, maxTimestampMs).fill(endOffset, offset);
      epochs.assign(epoch, offset - 1);
      endOffset = offset;
      hasSkipped = true;
    }
  }

  private void recordRun(BatchRun run) {
    epochs.assign(run.leaderEpoch(), run.fromOffset());
    endOffset = run.endOffset();
    maxTimestampMs = Math.max(maxTimestampMs, run.maxTimestampMs());
  }

  /**
   * Replaces a segment file by its readable batches and the copied batches that belong between
   * them.
   */
  private void rewrite(ScannedSegment segment) throws IOException {
    List<BatchRun> runs = new ArrayList<>(segment.runs());
    NavigableMap<Long, BatchRun> within = patches.headMap(segment.endOffset(), false);
    runs.addAll(within.values());
    runs.sort(Comparator.comparingLong(BatchRun::fromOffset));
    if (segment.unreadable().isEmpty() && within.isEmpty()) {
      // The segment is intact, but the damage may have been in an index.
      SegmentFiles.deleteIndexes(disk, folder, segment.baseOffset());
      fsync(new Segment(disk, folder, segment.baseOffset(), nowMs));
    } else {
      Path rewritten = folder.resolve(Segment.name(segment.baseOffset(), ".log.tmp"));
      copy(runs, rewritten);
      replaceSegmentFile(segment.baseOffset(), rewritten);
    }
    hasSkipped |=
        runs.stream().mapToLong(run -> run.endOffset() - run.fromOffset()).sum()
            < segment.endOffset() - segment.baseOffset();
    within.clear();
    runs.forEach(this::recordRun);
  }

  private static void fsync(Segment segment) throws IOException {
    try {
      segment.fsync();
    } finally {
      segment.retire();
    }
  }

  private void copy(List<BatchRun> runs, Path target) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(COPY_BYTES);
    disk.delete(target);
    try (DiskFile file = disk.openForAppend(target)) {
      for (BatchRun run : runs) {
        try (DiskFile source = disk.openForRead(run.file())) {
          for (long at = run.bytes().from(); at < run.bytes().to(); at += COPY_BYTES) {
            source.read(chunk.clear().limit((int) Math.min(COPY_BYTES, run.bytes().to() - at)), at);
            file.append(chunk.flip());
          }
        }
      }
      file.fsync();
    } catch (DiskFullException | TooManyFilesException e) {
      disk.delete(target);
      throw new NotWrittenException(target, e);
    }
  }

  /**
   * Renames a file to become the segment at a base offset. The old indexes are durably deleted
   * first, because they describe other batches.
   */
  private void replaceSegmentFile(long baseOffset, Path content) throws IOException {
    SegmentFiles.deleteIndexes(disk, folder, baseOffset);
    disk.fsyncDirectory(folder);
    disk.rename(content, folder.resolve(Segment.name(baseOffset, ".log")));
  }
}
