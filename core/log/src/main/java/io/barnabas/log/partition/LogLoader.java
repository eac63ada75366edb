package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchCursor;
import io.barnabas.log.directory.FailureMarker;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochCache;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.SegmentFiles;
import io.barnabas.log.segment.ValidBatchSearch;
import io.barnabas.log.settings.LogConfig;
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
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a partition's folder into a state that may be appended to. Below the recovery point all
 * data was fsynced. Missing or unreadable data there is corruption, and stops the load before
 * anything is changed. Above it a crash may have torn the data: the log ends where the first bad
 * batch begins.
 *
 * <p>But a bad batch with good ones behind it is no torn end. Either it was fsynced and
 * acknowledged, like nearly all data above the recovery point. Or the power failed before the
 * fsync, and the disk had taken the pages behind it first. Nothing here tells which. So where other
 * replicas have all acknowledged records, the log is not opened before they were asked: if this
 * replica led without these records, the others would lose them, too. Without such replicas the log
 * is truncated there all the same. Otherwise a node that is alone could not start after a power
 * loss.
 */
public final class LogLoader {
  private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

  private final WatchedDisk disk;
  private final Path folder;
  private final LogConfig config;
  private final long nowMs;
  private final long logStartOffset;
  private final long recoveryPoint;
  private final boolean readAll;
  private final boolean gapIsCorruption;
  private final boolean endIsDoubtful;
  private final boolean rebuildEpochs;
  private final List<Path> forced;
  private final FolderListing found;

  /** The epochs below the recovery point, by where they begin. */
  private final NavigableMap<Long, Integer> notedEpochs;

  private boolean truncated;
  private boolean filesRemoved;

  /** The heap for the rebuilt indexes that wait to be written with all their entries. */
  private long unindexedBytes;

  private boolean misleading;

  /** Full segments with bytes behind their last batch, and where those begin. */
  private final Map<Segment, Integer> excess = new LinkedHashMap<>();

  /** Segments whose index files may point to batches that the data does not have. */
  private final List<Segment> misindexed = new ArrayList<>();

  private final EpochCache epochs;
  private final List<Segment> segments = new ArrayList<>();
  private final List<Segment> unindexed = new ArrayList<>();
  private boolean activeIndexed;
  private long logEndOffset;

  /**
   * The knowledge about a log before it is loaded, and the options for the load.
   *
   * @param startOffset records below it are not wanted any more
   * @param recoveryPoint all below this offset was fsynced
   * @param readAll whether the whole log is read and checked, and not only the part without index
   *     entries
   * @param gapIsCorruption whether it is corruption, too, if a bad batch above the recovery point
   *     has good ones behind it
   * @param endIsDoubtful whether the data above the recovery point may be in memory only and has to
   *     be written anew: see {@link FailureMarker}
   * @param forced segments' files that were fsynced since their last change, with their names
   */
  public record Known(
      long startOffset,
      long recoveryPoint,
      boolean readAll,
      boolean gapIsCorruption,
      boolean endIsDoubtful,
      List<Path> forced) {}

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
  LogLoader(WatchedDisk disk, Path folder, LogConfig config, long nowMs, Known known)
      throws IOException {
    this.disk = disk;
    this.folder = folder;
    this.config = config;
    this.nowMs = nowMs;
    logStartOffset = known.startOffset();
    readAll = known.readAll();
    gapIsCorruption = known.gapIsCorruption();
    endIsDoubtful = known.endIsDoubtful();
    forced = known.forced();
    // Segments below the start may be gone. A recovery point there says nothing about later
    // segments.
    recoveryPoint = known.recoveryPoint() < logStartOffset ? 0 : known.recoveryPoint();
    Optional<EpochCache> stored = loadEpochs(disk, folder.resolve(EpochCache.FILE));
    rebuildEpochs = stored.isEmpty();
    epochs = stored.orElseGet(EpochCache::new);
    // Above the recovery point the batches give the epochs. The file may still name epochs that
    // were truncated.
    epochs.truncateFromEnd(recoveryPoint);
    notedEpochs = epochs.byStart();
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
   * @throws CorruptLogException if the data below the recovery point has changed, or bad data above
   *     it is no torn end
   * @throws NotWrittenException if the disk has no space for the file of a new log
   */
  Loaded load() throws IOException {
    try {
      loadSegments();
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
          misleading);
    } catch (IOException | RuntimeException e) {
      segments.forEach(Segment::retire);
      throw e;
    }
  }

  private void loadSegments() throws IOException {
    NavigableMap<Long, Path> files = findSegments();
    while (files.size() > 1 && files.higherKey(files.firstKey()) <= logStartOffset) {
      SegmentFiles.delete(disk, folder, files.pollFirstEntry().getKey());
    }
    logEndOffset = files.isEmpty() ? logStartOffset : files.firstKey();
    for (long base : files.keySet()) {
      if (truncated || !follows(base)) {
        if (!truncated) {
          Segment before = segments.getLast();
          checkGap(before, before.size(), files.tailMap(base, true).keySet());
        }
        LOG.warn("{} does not follow the segment before it and is removed", files.get(base));
        truncated = true;
        misleading = true;
        SegmentFiles.delete(disk, folder, base);
        continue;
      }
      Segment segment = new Segment(disk, folder, base, nowMs);
      segments.add(segment);
      Long next = files.higherKey(base);
      boolean indexed =
          recover(
              segment,
              next == null ? Long.MAX_VALUE : next,
              files.tailMap(base, false).navigableKeySet());
      activeIndexed = indexed;
      if (!indexed) {
        misindexed.add(segment);
      }
      if (next != null) {
        noteFull(segment, indexed);
      }
    }
    if (logEndOffset < recoveryPoint) {
      Segment last = segments.isEmpty() ? null : segments.getLast();
      throw corrupt(last, last == null ? 0 : last.size(), recoveryPoint - 1, "ends too early");
    }
    repair();
    if (logStartOffset > logEndOffset) {
      removeAll();
      logEndOffset = logStartOffset;
    }
    if (segments.isEmpty()) {
      segments.add(Segment.create(disk, folder, logEndOffset, nowMs));
      truncated = true;
    }
    if (!truncated && !endIsDoubtful && segments.stream().allMatch(this::isOnDisk)) {
      segments.forEach(Segment::markClean);
    }
    segments.getLast().loadFirstTimestamp();
    epochs.truncateFromEnd(logEndOffset);
    epochs.truncateFromStart(logStartOffset);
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

  private boolean isOnDisk(Segment segment) {
    return !segment.isDirty() || forced.contains(segment.path(".log"));
  }

  /** Repairs the segments that stay, once it is known that no records are lost. */
  private void repair() throws IOException {
    for (Map.Entry<Segment, Integer> entry : excess.entrySet()) {
      Segment segment = entry.getKey();
      LOG.warn("{} has bytes after its last batch, which are truncated", segment.path(".log"));
      segment.truncateTo(entry.getValue());
      // Here, as the flusher only goes back to the first segment that is not dirty.
      segment.fsync();
      Long next = found.segments().higherKey(segment.baseOffset);
      if (next == null || next > recoveryPoint) {
        segment.markDirty();
      }
    }
    for (Segment segment : found.hasIndexFiles() ? misindexed : List.<Segment>of()) {
      filesRemoved |= SegmentFiles.deleteIndexes(disk, folder, segment.baseOffset);
    }
    if (endIsDoubtful) {
      for (Segment segment : segments) {
        rewriteEnd(segment);
      }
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

  private boolean follows(long base) throws IOException {
    if (segments.isEmpty() || base == logEndOffset) {
      return true;
    }
    Segment last = segments.getLast();
    if (base > recoveryPoint && logEndOffset >= recoveryPoint) {
      return false;
    }
    if (base > recoveryPoint) {
      throw corrupt(last, last.size(), recoveryPoint - 1, "ends too early");
    }
    if (base < logEndOffset) {
      throw corrupt(last, last.size(), recoveryPoint - 1, "overlaps the next one");
    }
    // Compaction leaves no offsets missing between two files.
    if (gapIsCorruption) {
      throw corrupt(last, last.size(), base - 1, "is not followed by the next offsets");
    }
    LOG.error("{} has no offsets {} to {}: a file is gone", folder, logEndOffset, base - 1);
    logEndOffset = base;
    return true;
  }

  private CorruptLogException corrupt(
      @Nullable Segment segment, long position, long lastOffset, String what) {
    Path file = segment == null ? folder : segment.path(".log");
    return new CorruptLogException(file, position, logEndOffset, lastOffset, what);
  }

  /** Like {@link #corrupt}, for corruption that a power loss can explain. */
  private CorruptLogException doubtful(
      Segment segment, long position, long lastOffset, String what) {
    return corrupt(segment, position, lastOffset, what)
        .orTornBehind(new EpochEnd(epochs.epochOf(logEndOffset - 1), logEndOffset));
  }

  private void removeAll() throws IOException {
    for (Segment segment : segments) {
      SegmentFiles.delete(disk, folder, segment.baseOffset);
      segment.retire();
    }
    segments.clear();
    unindexed.clear();
  }

  private NavigableMap<Long, Path> findSegments() throws IOException {
    NavigableMap<Long, Path> logs = new TreeMap<>(found.segments());
    NavigableSet<Long> indexed = new TreeSet<>(found.indexed());
    // The index is removed before its data, so that one without data says that data was lost.
    indexed.removeAll(logs.keySet());
    for (long base : indexed) {
      Long next = logs.higherKey(base);
      boolean wanted = next == null || next > logStartOffset;
      if (wanted && base < recoveryPoint) {
        logEndOffset = base;
        Path file = folder.resolve(Segment.name(base, ".log"));
        long last = Math.min(next == null ? recoveryPoint : next, recoveryPoint) - 1;
        throw new CorruptLogException(file, 0, base, last, "is gone");
      }
    }
    return logs;
  }

  /**
   * Reads a segment from where it may be bad, and its indexes, or builds them.
   *
   * @param next where the next segment begins
   * @param later the first offsets of the segments from that one on
   * @return whether the index files exist and point to no batch that the data may lack
   */
  private boolean recover(Segment segment, long next, Set<Long> later) throws IOException {
    long knownBelow = Math.min(next, recoveryPoint);
    long before = logEndOffset;
    boolean indexed =
        !rebuildEpochs
            && !readAll
            && knownBelow > before
            && found.indexed().contains(segment.baseOffset)
            && segment.loadIndexes(disk, knownBelow);
    int unread = segment.offsetIndex().lastPosition();
    int good = indexed ? walk(segment, unread, next) : 0;
    if (good < segment.size() && (good == 0 || logEndOffset < knownBelow)) {
      // The index that led to this place may be corrupt, and not the data.
      logEndOffset = before;
      segment.forgetIndexes();
      good = walk(segment, 0, next);
      indexed = false;
    }
    segment.unverified.begin(indexed ? unread : 0);
    boolean agrees = indexed && segment.indexFilesEndBelow(disk, knownBelow);
    if (good == segment.size()) {
      if (logEndOffset > recoveryPoint) {
        segment.markDirty();
      }
      return agrees;
    }
    if (logEndOffset < knownBelow) {
      throw corrupt(segment, good, lastOffsetAt(segment, good, knownBelow), "is corrupt");
    }
    if (next <= recoveryPoint || logEndOffset == next) {
      // All records of this segment are there. The next segment was fsynced, too, or may have been
      // acknowledged through the journal. It must stay.
      excess.put(segment, good);
      return agrees;
    }
    truncateTorn(segment, good, later);
    return agrees;
  }

  /**
   * Checks for good batches in later segments behind unreadable data. As within one file, they may
   * be unsynced. But they may also be fsynced, because a segment is fsynced only after the segments
   * before it.
   */
  private void checkGap(Segment at, int position, Set<Long> later) throws IOException {
    if (!gapIsCorruption) {
      return;
    }
    for (long base : later) {
      Segment segment = new Segment(disk, folder, base, nowMs);
      try {
        OptionalLong first = ValidBatchSearch.first(segment, logEndOffset);
        if (first.isPresent()) {
          throw doubtful(
              at, position, first.getAsLong() - 1, "is followed by valid batches in a later file");
        }
      } finally {
        segment.retire();
      }
    }
  }

  private void truncateTorn(Segment segment, int good, Set<Long> laterSegments) throws IOException {
    checkGap(segment, good, laterSegments);
    OptionalLong later = ValidBatchSearch.first(segment, good, logEndOffset);
    if (later.isPresent() && gapIsCorruption) {
      throw doubtful(segment, good, later.getAsLong() - 1, "has valid batches after corrupt ones");
    }
    if (later.isPresent()) {
      LOG.error(
          "Truncating {} from {} to {} bytes: the offsets {} to {} are not readable. The valid"
              + " batches after them are dropped too, as they may not have been fsynced",
          segment.path(".log"),
          segment.size(),
          good,
          logEndOffset,
          later.getAsLong() - 1);
    } else {
      LOG.warn(
          "Truncating {} from {} to {} bytes: it ends in a torn write or a corrupt batch",
          segment.path(".log"),
          segment.size(),
          good);
    }
    segment.truncateTo(good);
    truncated = true;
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
    while (cursor.advance()
        && cursor.isPlausible(logEndOffset)
        && cursor.lastOffset() < boundAbove(next)
        && isOfItsEpoch(cursor)
        && cursor.crcHolds()) {
      segment.note(cursor.header(), cursor.at(), good, config.indexIntervalBytes());
      if (rebuildEpochs || cursor.baseOffset() >= recoveryPoint) {
        epochs.assign(cursor.leaderEpoch(), cursor.baseOffset());
      }
      good += cursor.size();
      logEndOffset = cursor.lastOffset() + 1;
    }
    return good;
  }

  /**
   * A batch's checksum leaves out its leader epoch, so the epoch is compared with the known epochs.
   * Above the recovery point, epochs must not go down. A file that was truncated and came back
   * after a power loss can fit the newer records by its offsets, but not by its epochs.
   */
  private boolean isOfItsEpoch(BatchCursor batch) {
    return batch.baseOffset() >= recoveryPoint
        ? batch.leaderEpoch() >= epochs.latest()
        : rebuildEpochs || EpochCache.isNoted(notedEpochs, batch);
  }

  /**
   * The offset that the next batch must not reach over. A batch's checksum leaves out its offsets.
   * But a batch ended at the recovery point when that was noted, and this boundary stays for ever.
   */
  private long boundAbove(long next) {
    return logEndOffset < recoveryPoint ? Math.min(next, recoveryPoint) : next;
  }

  /** The last offset of a bad batch if its header may be believed, else of all that was known. */
  private long lastOffsetAt(Segment segment, int position, long knownBelow) throws IOException {
    BatchCursor cursor = segment.cursor(position, segment.size());
    boolean believed = cursor.advance() && cursor.isPlausible(logEndOffset);
    return believed ? Math.min(cursor.lastOffset(), knownBelow - 1) : knownBelow - 1;
  }
}
