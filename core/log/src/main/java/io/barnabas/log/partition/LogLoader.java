package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.directory.FailureMarker;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.recovery.BatchJudge;
import io.barnabas.log.recovery.CheckpointedOffsets;
import io.barnabas.log.recovery.FolderListing;
import io.barnabas.log.recovery.GapSegments;
import io.barnabas.log.recovery.LogTail;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.recovery.SetAsideFiles;
import io.barnabas.log.recovery.UnreadableBytes;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a log's segments from its folder, and recovers them so that the log can be appended to.
 * Below the recovery point all data was fsynced, so missing or unreadable data there is corruption,
 * and stops the load before anything is removed. Above that point a crash may have torn the data,
 * and the log ends at the first bad batch if {@link LogTail} allows that.
 */
public final class LogLoader {
  private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

  private final LogContext log;
  private final WatchedDisk disk;
  private final Path folder;
  private final long nowMs;
  private final Known known;
  private final CheckpointedOffsets evidence;
  private final long recoveryPoint;
  private final boolean rebuildEpochs;
  private final FolderListing found;
  private final BatchJudge judge;

  /**
   * Whether Apache Kafka wrote the folder last. Kafka's compaction leaves gaps between segments.
   */
  private final boolean wasWrittenByKafka;

  private boolean truncated;
  private boolean filesRemoved;

  /**
   * The heap that the rebuilt indexes of rolled segments use while they wait to be written without
   * thinning.
   */
  private long unindexedBytes;

  /**
   * The rolled segments that have extra bytes after their last batch, each with the position at
   * which those bytes begin.
   */
  private final Map<Segment, Integer> excess = new LinkedHashMap<>();

  /** The segments whose index files may point to batches that the segment does not have. */
  private final List<Segment> misindexed = new ArrayList<>();

  private final EpochCache epochs;
  private final List<Segment> segments = new ArrayList<>();
  private final List<Segment> unindexed = new ArrayList<>();
  private boolean activeIndexed;
  private long logEndOffset;

  /** The position after the last valid batch in the last segment that was loaded. */
  private int validBytes;

  /**
   * What is known about a log before it is loaded, and the options for the load.
   *
   * @param readAll whether to verify the whole log, and not only the part without index entries
   * @param mustRewriteTail whether the data above the recovery point must be rewritten, because a
   *     failed fsync may have left it only in the page cache. See {@link FailureMarker}
   * @param fsynced the segment files whose bytes and names the journal's replay has made durable
   */
  public record Known(
      CheckpointedOffsets evidence,
      Opening opening,
      boolean readAll,
      boolean mustRewriteTail,
      List<Path> fsynced) {}

  /**
   * The result of loading and recovering a log.
   *
   * @param unindexed the rolled segments whose indexes are not on disk
   * @param activeIndexed whether the active segment's indexes are on disk
   * @param names the folder's file names. Offset and time indexes among them may have been deleted
   * @param truncated whether the log's end has changed. Creating a new log's first segment does not
   *     count
   * @param folderDirty whether the flusher has to fsync the folder
   * @param needsFsyncBeforeAppend whether the folder must be fsynced before the next append. If a
   *     power failure restored the removed segments, they would seem to follow the new records
   */
  record Loaded(
      List<Segment> segments,
      long endOffset,
      EpochCache epochs,
      List<Segment> unindexed,
      boolean activeIndexed,
      List<Path> names,
      boolean truncated,
      boolean folderDirty,
      boolean needsFsyncBeforeAppend) {}

  /**
   * Reads the leader epoch checkpoint, completes interrupted file operations, and lists the folder.
   */
  LogLoader(LogContext log, Known known) throws IOException {
    this.log = log;
    this.known = known;
    disk = log.disk;
    folder = log.folder;
    nowMs = log.nowMs();
    Optional<EpochCache> stored = loadEpochs(disk, folder.resolve(EpochCache.FILE));
    rebuildEpochs = stored.isEmpty();
    epochs = stored.orElseGet(EpochCache::new);
    wasWrittenByKafka = epochs.wasWrittenByKafka();
    evidence = wasWrittenByKafka ? known.evidence().forFolderWrittenByKafka() : known.evidence();
    recoveryPoint = evidence.recoveryPoint();
    int leaderEpoch = known.opening().leaderEpoch();
    int newestEpoch = Math.max(leaderEpoch, epochs.latest());
    // Above the recovery point, the epochs are read from the batches, because the file may still
    // name truncated epochs.
    epochs.truncateFromEnd(recoveryPoint);
    boolean isDense =
        !wasWrittenByKafka && !log.config().isCompacted() && LeaderEpoch.eraOf(leaderEpoch) == 0;
    judge = new BatchJudge(evidence, epochs.epochsByStartOffset(), newestEpoch, isDense);
    found = FolderListing.cleanUpAndList(disk, folder, nowMs);
  }

  private static Optional<EpochCache> loadEpochs(Disk disk, Path file) throws IOException {
    try {
      return EpochCache.load(disk, file);
    } catch (MalformedFileException e) {
      LOG.warn("The leader epochs are read from the batches: {}", e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Opens and recovers the log's segments.
   *
   * @throws CorruptLogException if records that were durable are missing or have changed
   * @throws NotWrittenException if the disk has no space for a new log's segment, or for files that
   *     are set aside
   */
  Loaded load() throws IOException {
    try {
      NavigableMap<Long, Path> files = findSegments();
      List<Long> unread = loadSegments(files);
      restoreFirstEpochs();
      checkAndTruncateTail(unread);
      cleanUpSegments();
      finishLoad();
      boolean hasSameSegments = !truncated && segments.size() == found.segments().size();
      return new Loaded(
          segments,
          logEndOffset,
          epochs,
          unindexed,
          activeIndexed,
          hasSameSegments ? found.names() : disk.list(folder),
          truncated && (logEndOffset > 0 || !found.segments().isEmpty()),
          truncated || filesRemoved || segments.stream().anyMatch(Segment::isDirty),
          !unread.isEmpty());
    } catch (IOException | RuntimeException e) {
      segments.forEach(Segment::retire);
      throw e;
    }
  }

  /**
   * Returns the segment files from the log start offset on, and deletes those below it. Throws if a
   * needed segment is missing.
   */
  private NavigableMap<Long, Path> findSegments() throws IOException {
    long start = evidence.startOffset();
    NavigableMap<Long, Path> logs = new TreeMap<>(found.segments());
    NavigableSet<Long> indexed = new TreeSet<>(found.indexed());
    // An index is always removed before its segment, so an index without a segment proves that the
    // segment was lost.
    indexed.removeAll(logs.keySet());
    for (long base : indexed) {
      Long next = logs.higherKey(base);
      boolean wanted = next == null || next > start;
      if (wanted && base < recoveryPoint) {
        long last = Math.min(next == null ? recoveryPoint : next, recoveryPoint) - 1;
        throw new CorruptLogException(logFile(base), 0, base, last, "is gone");
      }
    }
    if (!logs.isEmpty() && logs.firstKey() > start) {
      boolean isEmpty = logs.size() == 1 && disk.size(logs.firstEntry().getValue()) == 0;
      if (evidence.lacksRecordsBefore(logs.firstKey(), isEmpty)) {
        throw new CorruptLogException(logFile(start), 0, start, logs.firstKey() - 1, "is gone");
      }
    }
    while (logs.size() > 1 && logs.higherKey(logs.firstKey()) <= start) {
      SegmentFiles.delete(disk, folder, logs.pollFirstEntry().getKey());
    }
    return logs;
  }

  private Path logFile(long baseOffset) {
    return folder.resolve(Segment.name(baseOffset, ".log"));
  }

  /**
   * Loads segments for as long as each begins where the previous ends. Returns the base offsets of
   * the remaining segments.
   */
  private List<Long> loadSegments(NavigableMap<Long, Path> files) throws IOException {
    logEndOffset = files.isEmpty() ? evidence.startOffset() : files.firstKey();
    for (long base : files.keySet()) {
      if (base > logEndOffset && mayBeCompactedUpTo(base)) {
        fillGap(base);
      }
      if (base != logEndOffset) {
        return List.copyOf(files.tailMap(base, true).keySet());
      }
      Long next = files.higherKey(base);
      loadSegment(base, next == null ? Long.MAX_VALUE : next);
    }
    return List.of();
  }

  private boolean mayBeCompactedUpTo(long base) {
    boolean wasServed =
        evidence.source() == CheckpointedOffsets.Source.EARLIER_CHECKPOINT
            && log.config().isCompacted()
            && base <= recoveryPoint
            && !known.opening().isReplaceable();
    return (wasWrittenByKafka || wasServed) && validBytes == segments.getLast().size();
  }

  private void fillGap(long toOffset) throws IOException {
    LOG.warn(
        "{} has no offsets {} to {}. That is taken for a gap that Kafka's compaction has left",
        folder,
        logEndOffset,
        toOffset - 1);
    if (validBytes == 0) {
      unindexed.remove(segments.getLast());
      segments.removeLast().retire();
      validBytes = segments.isEmpty() ? 0 : segments.getLast().size();
    }
    long timestampMs = segments.isEmpty() ? -1 : segments.getLast().maxTimestamp();
    List<Long> bases =
        new GapSegments(disk, folder, epochs.epochOf(toOffset - 1), timestampMs)
            .fill(logEndOffset, toOffset);
    for (int i = 0; i < bases.size(); i++) {
      loadSegment(bases.get(i), i + 1 < bases.size() ? bases.get(i + 1) : toOffset);
    }
  }

  private void loadSegment(long base, long next) throws IOException {
    if (!segments.isEmpty() && validBytes < segments.getLast().size()) {
      // The previous segment has all its records, followed by extra bytes. This segment must stay,
      // because it was fsynced or may have been acknowledged through the journal.
      excess.put(segments.getLast(), validBytes);
    }
    Segment segment = new Segment(disk, folder, base, nowMs);
    segments.add(segment);
    activeIndexed = recoverSegment(segment, next);
    if (!activeIndexed) {
      misindexed.add(segment);
    }
    if (next != Long.MAX_VALUE) {
      registerRolledSegment(segment, activeIndexed);
    }
  }

  /**
   * Registers a rolled segment during the load. Its indexes are thinned at once if they are on disk
   * or too large, because those of all segments together may not fit into the heap.
   */
  private void registerRolledSegment(Segment segment, boolean indexed) {
    if (!indexed) {
      unindexed.add(segment);
      unindexedBytes += segment.denseIndexBytes();
    }
    if (indexed || unindexedBytes > Segment.MAX_DENSE_BYTES) {
      segment.thinIndexes();
    }
  }

  /**
   * Loads a segment's indexes and verifies the batches that they do not cover, or rebuilds the
   * indexes by reading the whole segment.
   *
   * @param next the base offset of the next segment
   * @return whether the index files exist and point to no batch that the segment may lack
   */
  private boolean recoverSegment(Segment segment, long next) throws IOException {
    long knownBelow = Math.min(next, recoveryPoint);
    long before = logEndOffset;
    boolean indexed =
        !rebuildEpochs
            && !known.readAll()
            && knownBelow > before
            && found.indexed().contains(segment.baseOffset)
            && segment.loadIndexes(disk, knownBelow);
    int unread = segment.offsetIndex().lastPosition();
    validBytes = indexed ? indexValidBatches(segment, unread, next) : 0;
    if (validBytes < segment.size() && (validBytes == 0 || logEndOffset < knownBelow)) {
      // The index entry that led to this position may be corrupt instead of the data, so the whole
      // segment is read.
      logEndOffset = before;
      segment.clearIndexes();
      validBytes = indexValidBatches(segment, 0, next);
      indexed = false;
    }
    segment.unverified.markUnverifiedBelow(indexed ? unread : 0);
    if (validBytes == segment.size() && logEndOffset > recoveryPoint) {
      segment.markDirty();
    }
    return indexed && segment.indexFilesEndBelow(disk, knownBelow);
  }

  /**
   * Reads valid batches from a position on, adds them to the indexes and leader epochs, and
   * advances the log end offset.
   *
   * @param next the base offset of the next segment
   * @return the position of the first invalid batch, or the segment's size
   */
  private int indexValidBatches(Segment segment, int from, long next) throws IOException {
    BatchCursor cursor = segment.scanningCursor(from);
    int good = from;
    while (cursor.advance()) {
      var place = new BatchJudge.Place(logEndOffset, epochs.latest(), next);
      if (!judge.isValidNextBatch(segment, cursor, place)) {
        break;
      }
      segment.indexBatch(
          cursor.headerBuffer(), cursor.bufferIndex(), good, log.config().indexIntervalBytes());
      if (rebuildEpochs || cursor.baseOffset() >= recoveryPoint) {
        epochs.assign(cursor.leaderEpoch(), cursor.baseOffset());
      }
      good += cursor.size();
      logEndOffset = cursor.lastOffset() + 1;
    }
    return good;
  }

  /**
   * Reads from the batches the leader epochs that the checkpoint lacks at the beginning of the log.
   * The checkpoint drops them when the log start offset is raised, and a crash before that offset
   * is checkpointed lowers it again.
   */
  private void restoreFirstEpochs() throws IOException {
    long notedFrom = Math.min(epochs.firstOffset().orElse(logEndOffset), logEndOffset);
    if (notedFrom <= evidence.startOffset()) {
      return;
    }
    EpochCache earlier = new EpochCache();
    for (Segment segment : segments.stream().takeWhile(it -> it.baseOffset < notedFrom).toList()) {
      BatchCursor cursor = segment.scanningCursor(0);
      // Only the headers are read. The loop stops at batches without an epoch, so that they are not
      // read at every startup.
      while (cursor.advance()
          && cursor.baseOffset() < notedFrom
          && cursor.leaderEpoch() >= 0
          && cursor.isHeaderPlausible(segment.baseOffset)) {
        earlier.assign(cursor.leaderEpoch(), cursor.baseOffset());
      }
    }
    epochs.prepend(earlier);
  }

  /**
   * Classifies the bytes and segments after the last valid batch. Truncates them if that is
   * allowed, and otherwise throws.
   */
  private void checkAndTruncateTail(List<Long> unread) throws IOException {
    Optional<Segment> last =
        segments.isEmpty() ? Optional.empty() : Optional.of(segments.getLast());
    EpochEnd end = new EpochEnd(epochs.epochOf(logEndOffset - 1), logEndOffset);
    truncated =
        new LogTail(disk, folder, last, validBytes, end, unread)
            .truncateOrSetAside(evidence, known.opening(), this::newSetAsideFolder);
  }

  private SetAsideFiles newSetAsideFolder(String reason) throws IOException {
    return log.directory.setAsideFolders().forPartition(log.id, reason);
  }

  /**
   * Removes extra bytes and outdated index files from the remaining segments, and rewrites their
   * tails after a failed fsync. It runs once it is known that no records are lost.
   */
  private void cleanUpSegments() throws IOException {
    for (Map.Entry<Segment, Integer> entry : excess.entrySet()) {
      truncateExcess(entry.getKey(), entry.getValue());
    }
    for (Segment segment : found.hasIndexFiles() ? misindexed : List.<Segment>of()) {
      filesRemoved |= SegmentFiles.deleteIndexes(disk, folder, segment.baseOffset);
    }
    if (known.mustRewriteTail()) {
      for (Segment segment : segments) {
        rewriteUnsyncedTail(segment);
      }
    }
  }

  private void truncateExcess(Segment segment, int position) throws IOException {
    LOG.warn("{} has bytes after its last batch, which are truncated", segment.path(".log"));
    long next = segments.get(segments.indexOf(segment) + 1).baseOffset;
    if (UnreadableBytes.classify(segment, position, next) != UnreadableBytes.TORN) {
      SetAsideFiles aside =
          newSetAsideFolder(
              "Recovery found bytes behind the last batch of %s. No offset is missing."
                  .formatted(segment.path(".log").getFileName()));
      aside.createFolderWithTail(segment, position, next);
      aside.finish();
    }
    segment.truncateTo(position);
    // The segment is fsynced here, because the flusher stops at the newest segment that is not
    // dirty.
    segment.fsync();
    if (next > recoveryPoint) {
      segment.markDirty();
    }
  }

  /**
   * Writes the part of a dirty segment above the recovery point again, so that the next fsync
   * really stores it.
   */
  private void rewriteUnsyncedTail(Segment segment) throws IOException {
    long from = Math.max(recoveryPoint, segment.baseOffset);
    BatchCursor first = segment.isDirty() ? segment.findBatch(from, segment.size()) : null;
    if (first != null) {
      segment.file.rewrite(first.position());
    }
  }

  /**
   * Ensures that the log has an active segment, and trims its leader epochs to its start and end
   * offsets.
   */
  private void finishLoad() throws IOException {
    if (evidence.startOffset() > logEndOffset) {
      deleteAllSegments();
      logEndOffset = evidence.startOffset();
    }
    if (segments.isEmpty()) {
      segments.add(Segment.create(disk, folder, logEndOffset, nowMs));
      truncated = true;
    }
    if (!truncated && !known.mustRewriteTail() && segments.stream().allMatch(this::isFsynced)) {
      segments.forEach(Segment::markClean);
    }
    segments.getLast().loadFirstTimestamp();
    epochs.truncateFromEnd(logEndOffset);
    epochs.truncateFromStart(evidence.startOffset());
  }

  private boolean isFsynced(Segment segment) {
    return !segment.isDirty() || known.fsynced().contains(segment.path(".log"));
  }

  private void deleteAllSegments() throws IOException {
    for (Segment segment : segments) {
      SegmentFiles.delete(disk, folder, segment.baseOffset);
      segment.retire();
    }
    segments.clear();
    unindexed.clear();
  }
}
