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
 * Brings a partition's folder into a state that may be appended to. Below the recovery point all
 * data was fsynced. Missing or unreadable data there is corruption, and stops the load before
 * anything is removed. Above it a crash may have torn the data: the log ends where the first bad
 * batch begins, if {@link LogTail} agrees.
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

  /** Whether Kafka wrote the folder last. Its compaction leaves gaps between segments. */
  private final boolean isKafkas;

  private boolean truncated;
  private boolean filesRemoved;

  /** The heap for the rebuilt indexes that wait to be written with all their entries. */
  private long unindexedBytes;

  /** Full segments with bytes behind their last batch, and where those begin. */
  private final Map<Segment, Integer> excess = new LinkedHashMap<>();

  /** Segments whose index files may point to batches that the data does not have. */
  private final List<Segment> misindexed = new ArrayList<>();

  private final EpochCache epochs;
  private final List<Segment> segments = new ArrayList<>();
  private final List<Segment> unindexed = new ArrayList<>();
  private boolean activeIndexed;
  private long logEndOffset;

  /** Where the good batches of the last of {@link #segments} end. */
  private int goodBytes;

  /**
   * The knowledge about a log before it is loaded, and the options for the load.
   *
   * @param readAll whether the whole log is read and checked, and not only the part without index
   *     entries
   * @param endIsDoubtful whether the data above the recovery point may be in memory only and has to
   *     be written anew: see {@link FailureMarker}
   * @param fsynced segments' files that were fsynced since their last change, with their names
   */
  public record Known(
      CheckpointedOffsets evidence,
      Opening opening,
      boolean readAll,
      boolean endIsDoubtful,
      List<Path> fsynced) {}

  /**
   * A recovered log.
   *
   * @param unindexed full segments whose indexes are not on disk
   * @param activeIndexed whether the last segment's indexes are on disk
   * @param names the folder's files, but for indexes of batches, which may be gone
   * @param truncated whether the log's end has changed; the first file of a new log does not count
   * @param folderDirty whether the flusher has to fsync the folder
   * @param misleading whether removed segments must be gone on disk before the next append. If a
   *     power loss brought them back, they would seem to follow the new records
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
      boolean misleading) {}

  /** Loads the epochs, and looks into the folder. */
  LogLoader(LogContext log, Known known) throws IOException {
    this.log = log;
    this.known = known;
    disk = log.disk;
    folder = log.folder;
    nowMs = log.nowMs();
    Optional<EpochCache> stored = loadEpochs(disk, folder.resolve(EpochCache.FILE));
    rebuildEpochs = stored.isEmpty();
    epochs = stored.orElseGet(EpochCache::new);
    isKafkas = epochs.isKafkas();
    evidence = isKafkas ? known.evidence().ofKafka() : known.evidence();
    recoveryPoint = evidence.recoveryPoint();
    int leaderEpoch = known.opening().leaderEpoch();
    int newestEpoch = Math.max(leaderEpoch, epochs.latest());
    // Above the recovery point the batches give the epochs. The file may still name epochs that
    // were truncated.
    epochs.truncateFromEnd(recoveryPoint);
    boolean isDense = !isKafkas && !log.config().compacted() && LeaderEpoch.eraOf(leaderEpoch) == 0;
    judge = new BatchJudge(evidence, epochs.byStart(), newestEpoch, isDense);
    found = FolderListing.tidied(disk, folder, nowMs);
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
   * Opens the segments.
   *
   * @throws CorruptLogException if records that were durable are missing or have changed
   * @throws NotWrittenException if the disk has no space for the file of a new log, or for what is
   *     set aside
   */
  Loaded load() throws IOException {
    try {
      NavigableMap<Long, Path> files = findSegments();
      List<Long> unread = loadSegments(files);
      restoreFirstEpochs();
      checkEnd(unread);
      repair();
      complete();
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

  /** The segments from the log's start on. Removes the others. */
  private NavigableMap<Long, Path> findSegments() throws IOException {
    long start = evidence.startOffset();
    NavigableMap<Long, Path> logs = new TreeMap<>(found.segments());
    NavigableSet<Long> indexed = new TreeSet<>(found.indexed());
    // The index is removed before its data, so that one without data says that data was lost.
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

  /** Loads segments as long as each continues the log. Returns the base offsets of the others. */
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
            && log.config().compacted()
            && base <= recoveryPoint
            && !known.opening().isReplaceable();
    return (isKafkas || wasServed) && goodBytes == segments.getLast().size();
  }

  private void fillGap(long toOffset) throws IOException {
    LOG.warn(
        "{} has no offsets {} to {}. That is taken for a gap that Kafka's compaction has left",
        folder,
        logEndOffset,
        toOffset - 1);
    if (goodBytes == 0) {
      unindexed.remove(segments.getLast());
      segments.removeLast().retire();
      goodBytes = segments.isEmpty() ? 0 : segments.getLast().size();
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
    if (!segments.isEmpty() && goodBytes < segments.getLast().size()) {
      // All records of that segment are there. This one was fsynced, too, or may have been
      // acknowledged through the journal. It must stay.
      excess.put(segments.getLast(), goodBytes);
    }
    Segment segment = new Segment(disk, folder, base, nowMs);
    segments.add(segment);
    activeIndexed = recover(segment, next);
    if (!activeIndexed) {
      misindexed.add(segment);
    }
    if (next != Long.MAX_VALUE) {
      noteFull(segment, activeIndexed);
    }
  }

  /** Thins the indexes at once, because those of all segments together may not fit the heap. */
  private void noteFull(Segment segment, boolean indexed) {
    if (!indexed) {
      unindexed.add(segment);
      unindexedBytes += segment.denseIndexBytes();
    }
    if (indexed || unindexedBytes > Segment.MOST_DENSE_BYTES) {
      segment.thinIndexes();
    }
  }

  /**
   * Reads a segment from where it may be bad, and its indexes, or builds them.
   *
   * @param next where the next segment begins
   * @return whether the index files exist and point to no batch that the data may lack
   */
  private boolean recover(Segment segment, long next) throws IOException {
    long knownBelow = Math.min(next, recoveryPoint);
    long before = logEndOffset;
    boolean indexed =
        !rebuildEpochs
            && !known.readAll()
            && knownBelow > before
            && found.indexed().contains(segment.baseOffset)
            && segment.loadIndexes(disk, knownBelow);
    int unread = segment.offsetIndex().lastPosition();
    goodBytes = indexed ? walk(segment, unread, next) : 0;
    if (goodBytes < segment.size() && (goodBytes == 0 || logEndOffset < knownBelow)) {
      // The index that led to this place may be corrupt, and not the data.
      logEndOffset = before;
      segment.forgetIndexes();
      goodBytes = walk(segment, 0, next);
      indexed = false;
    }
    segment.unverified.begin(indexed ? unread : 0);
    if (goodBytes == segment.size() && logEndOffset > recoveryPoint) {
      segment.markDirty();
    }
    return indexed && segment.indexFilesEndBelow(disk, knownBelow);
  }

  /**
   * Takes good batches from a position on, which raises the log end offset.
   *
   * @param next where the next segment begins
   * @return where the first bad batch is, or the segment's size
   */
  private int walk(Segment segment, int from, long next) throws IOException {
    BatchCursor cursor = segment.scan(from);
    int good = from;
    while (cursor.advance()) {
      var place = new BatchJudge.Place(logEndOffset, epochs.latest(), next);
      if (!judge.isGood(segment, cursor, place)) {
        break;
      }
      segment.note(cursor.header(), cursor.at(), good, log.config().indexIntervalBytes());
      if (rebuildEpochs || cursor.baseOffset() >= recoveryPoint) {
        epochs.assign(cursor.leaderEpoch(), cursor.baseOffset());
      }
      good += cursor.size();
      logEndOffset = cursor.lastOffset() + 1;
    }
    return good;
  }

  /**
   * Reads the epochs that the file lacks at the beginning of the log. The file loses them when the
   * log start offset is raised, and a crash before the next checkpoint lowers that offset again.
   */
  private void restoreFirstEpochs() throws IOException {
    long notedFrom = Math.min(epochs.firstOffset().orElse(logEndOffset), logEndOffset);
    if (notedFrom <= evidence.startOffset()) {
      return;
    }
    EpochCache earlier = new EpochCache();
    for (Segment segment : segments.stream().takeWhile(it -> it.baseOffset < notedFrom).toList()) {
      BatchCursor cursor = segment.scan(0);
      // Only the headers are read. Batches without an epoch must not be read at every start.
      while (cursor.advance()
          && cursor.baseOffset() < notedFrom
          && cursor.leaderEpoch() >= 0
          && cursor.isPlausible(segment.baseOffset)) {
        earlier.assign(cursor.leaderEpoch(), cursor.baseOffset());
      }
    }
    epochs.prepend(earlier);
  }

  /** Judges what follows the last good batch, and discards it if that is allowed. */
  private void checkEnd(List<Long> unread) throws IOException {
    Optional<Segment> last =
        segments.isEmpty() ? Optional.empty() : Optional.of(segments.getLast());
    EpochEnd end = new EpochEnd(epochs.epochOf(logEndOffset - 1), logEndOffset);
    truncated =
        new LogTail(disk, folder, last, goodBytes, end, unread)
            .giveUp(evidence, known.opening(), this::setAside);
  }

  private SetAsideFiles setAside(String reason) throws IOException {
    return log.directory.damaged().forPartition(log.id, reason);
  }

  /** Repairs the segments that stay, once it is known that no records are lost. */
  private void repair() throws IOException {
    for (Map.Entry<Segment, Integer> entry : excess.entrySet()) {
      truncateExcess(entry.getKey(), entry.getValue());
    }
    for (Segment segment : found.hasIndexFiles() ? misindexed : List.<Segment>of()) {
      filesRemoved |= SegmentFiles.deleteIndexes(disk, folder, segment.baseOffset);
    }
    if (known.endIsDoubtful()) {
      for (Segment segment : segments) {
        rewriteEnd(segment);
      }
    }
  }

  private void truncateExcess(Segment segment, int position) throws IOException {
    LOG.warn("{} has bytes after its last batch, which are truncated", segment.path(".log"));
    long next = segments.get(segments.indexOf(segment) + 1).baseOffset;
    if (UnreadableBytes.of(segment, position, next) != UnreadableBytes.TORN) {
      SetAsideFiles aside =
          setAside(
              "Recovery found bytes behind the last batch of %s. No offset is missing."
                  .formatted(segment.path(".log").getFileName()));
      aside.beginWithEnd(segment, position, next);
      aside.finish();
    }
    segment.truncateTo(position);
    // Here, as the flusher only goes back to the first segment that is not dirty.
    segment.fsync();
    if (next > recoveryPoint) {
      segment.markDirty();
    }
  }

  /** Writes the part of a segment anew that the flusher is to fsync. */
  private void rewriteEnd(Segment segment) throws IOException {
    long from = Math.max(recoveryPoint, segment.baseOffset);
    BatchCursor first = segment.isDirty() ? segment.find(from, segment.size()) : null;
    if (first != null) {
      segment.file.rewrite(first.position());
    }
  }

  /** Gives the log an active segment, and fits its epochs to its bounds. */
  private void complete() throws IOException {
    if (evidence.startOffset() > logEndOffset) {
      removeAll();
      logEndOffset = evidence.startOffset();
    }
    if (segments.isEmpty()) {
      segments.add(Segment.create(disk, folder, logEndOffset, nowMs));
      truncated = true;
    }
    if (!truncated && !known.endIsDoubtful() && segments.stream().allMatch(this::isOnDisk)) {
      segments.forEach(Segment::markClean);
    }
    segments.getLast().loadFirstTimestamp();
    epochs.truncateFromEnd(logEndOffset);
    epochs.truncateFromStart(evidence.startOffset());
  }

  private boolean isOnDisk(Segment segment) {
    return !segment.isDirty() || known.fsynced().contains(segment.path(".log"));
  }

  private void removeAll() throws IOException {
    for (Segment segment : segments) {
      SegmentFiles.delete(disk, folder, segment.baseOffset);
      segment.retire();
    }
    segments.clear();
    unindexed.clear();
  }
}
