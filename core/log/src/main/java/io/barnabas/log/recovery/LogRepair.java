package io.barnabas.log.recovery;

import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Repairs a damaged log in place. Every readable batch stays, and only the holes are filled from
 * other replicas, so two replicas that are damaged in different places can repair each other.
 *
 * <ol>
 *   <li>{@link #survey} finds the holes.
 *   <li>{@link #fetchFrom} copies another replica's batches for the holes into temporary files.
 *   <li>{@link #rewrite} puts those batches into the log, and skips the offsets that are still
 *       missing.
 * </ol>
 *
 * <p>The segments do not change before the last step, so a repair can be abandoned at any time. The
 * log must be closed, and only one thread at a time may use the repair.
 */
public final class LogRepair {
  private static final int READ_BYTES = 1 << 20;

  private final WatchedDisk disk;
  private final Path folder;
  private final FolderListing listing;

  private final OffsetRange suspect;
  private final long knownEndOffset;

  /** The batches that were copied from other replicas into temporary files, by first offset. */
  private final NavigableMap<Long, BatchRun> patches = new TreeMap<>();

  /** The holes that are not filled yet, by first offset. */
  private final NavigableMap<Long, Hole> holes = new TreeMap<>();

  /** The offset ranges that were copied as gaps from a replica which has lost those records too. */
  private final Set<OffsetRange> copiedLosses = new HashSet<>();

  private KnownBatches known;
  private Optional<LogSurvey> survey = Optional.empty();

  /**
   * Creates a repair, without reading any file.
   *
   * @param suspect the offsets in which damage was found
   * @param minEndOffset the offset up to which the log is known to have had records
   */
  public LogRepair(
      WatchedDisk disk,
      Path folder,
      FolderListing listing,
      KnownBatches known,
      OffsetRange suspect,
      long minEndOffset) {
    this.disk = disk;
    this.folder = folder;
    this.listing = listing;
    this.known = known;
    this.suspect = suspect;
    knownEndOffset =
        Math.max(Math.max(minEndOffset, known.evidence().endOffset()), listing.highestOffset());
  }

  /**
   * Scans the log for holes, unless that has already been done.
   *
   * @param checkNotStopping is called frequently, and throws to abort the scan
   */
  public void survey(Runnable checkNotStopping) throws IOException {
    if (survey.isEmpty()) {
      LogSurvey made =
          LogSurvey.of(disk, listing, known, suspect, knownEndOffset, checkNotStopping);
      known = made.known();
      made.holes().forEach(this::addHole);
      survey = Optional.of(made);
    }
  }

  private void addHole(Hole hole) {
    if (hole.toOffset() > known.evidence().startOffset()) {
      holes.put(hole.fromOffset(), hole);
    }
  }

  /**
   * Summarizes what the damaged log's own files contain, for a comparison with other replicas.
   * Before the survey, the summary is based on the checkpoints.
   */
  public ReplicaLog summary(LogCondition condition) {
    EpochEnd end =
        survey
            .map(LogSurvey::readableEnd)
            .orElse(new EpochEnd(known.epochAt(knownEndOffset - 1), knownEndOffset));
    long unreadable =
        survey.stream()
            .flatMap(it -> it.holes().stream())
            .filter(hole -> hole.epochAfter().isPresent())
            .mapToLong(hole -> requiredOffsetsOf(hole).count())
            .sum();
    return new ReplicaLog(
        condition, end, 0, 0, Math.max(knownEndOffset, end.endOffset()), unreadable);
  }

  /**
   * Returns the offset ranges that the log once had, and for which no batch has been found so far.
   */
  public List<OffsetRange> missingOffsets() {
    return holes.values().stream()
        .map(this::requiredOffsetsOf)
        .filter(range -> range.count() > 0)
        .toList();
  }

  /**
   * Returns the offset ranges for which no batch has been found, together with those that the
   * supplying replicas have lost too.
   */
  public List<OffsetRange> lostOffsets() {
    return withCopiedLosses(missingOffsets().stream());
  }

  /**
   * Returns the lost offset ranges that are followed by readable records. Unlike {@link
   * #lostOffsets}, it omits a lost tail.
   */
  public List<OffsetRange> lostOffsetsBeforeTail() {
    return withCopiedLosses(
        holes.values().stream()
            .filter(hole -> hole.epochAfter().isPresent())
            .map(this::requiredOffsetsOf));
  }

  private List<OffsetRange> withCopiedLosses(Stream<OffsetRange> missing) {
    return Stream.concat(missing, copiedLosses.stream())
        .sorted(
            Comparator.comparingLong(OffsetRange::fromOffset)
                .thenComparingLong(OffsetRange::toOffset))
        .toList();
  }

  /**
   * Returns the part of a hole that is at or above the log start offset, and that is known to have
   * had records.
   */
  private OffsetRange requiredOffsetsOf(Hole hole) {
    long to = hole.epochAfter().isPresent() ? hole.toOffset() : knownEndOffset;
    return new OffsetRange(
        Math.min(to, Math.max(hole.fromOffset(), known.evidence().startOffset())), to);
  }

  /**
   * Returns whether the survey has found neither holes nor unreadable bytes, so that it does not
   * explain the reported damage.
   */
  public boolean hasFoundNothing() {
    LogSurvey made = survey.orElseThrow();
    return made.holes().isEmpty()
        && made.scanned().values().stream().allMatch(it -> it.unreadable().isEmpty());
  }

  /**
   * Returns whether the survey has found intact records in the formats v0 or v1, which only Kafka
   * can read.
   */
  public boolean hasOldFormat() {
    return survey.orElseThrow().hasOldFormat();
  }

  /**
   * Copies another replica's batches for the holes, as far as they are provably the batches that
   * this log has lost.
   *
   * @param extendsEnd whether a log that has lost its tail also copies batches beyond its known
   *     end, which may have been acknowledged after the last checkpoint
   * @return whether the replica has further batches for the holes that could not be proved to be
   *     the lost ones
   */
  public boolean fetchFrom(BatchSource source, boolean extendsEnd) throws IOException {
    boolean hasOthers = false;
    for (Hole hole : List.copyOf(holes.values())) {
      long end = extendsEnd ? hole.toOffset() : requiredOffsetsOf(hole).toOffset();
      long from = hole.fromOffset();
      while (from < end) {
        // The proof differs below and above the end of the certain epochs, so no request may span
        // that offset.
        long proofEnd = from < known.epochsBelow() ? Math.min(end, known.epochsBelow()) : end;
        long to = Math.min(proofEnd, nextBaseOffset(from));
        Optional<ReadableBatches> found = source.find(new OffsetRange(from, to));
        if (found.isPresent() && !tryFillHole(source, found.get())) {
          if (from >= knownEndOffset && hole.epochAfter().isEmpty()) {
            break;
          }
          hasOthers = true;
        }
        from = Math.max(from + 1, found.map(ReadableBatches::endOffset).orElse(to));
      }
    }
    return hasOthers;
  }

  /**
   * Returns the base offset of the first segment that begins after an offset. Copied batches go
   * into one segment, so they must end there: a load would truncate the rest as extra bytes.
   */
  private long nextBaseOffset(long offset) {
    return Objects.requireNonNullElse(
        survey.orElseThrow().baseOffsets().higher(offset), Long.MAX_VALUE);
  }

  private boolean tryFillHole(BatchSource source, ReadableBatches batches) throws IOException {
    Map.Entry<Long, Hole> entry = holes.lowerEntry(batches.endOffset());
    if (entry == null
        || !fitsHole(entry.getValue(), batches)
        || !isSameHistory(entry.getValue(), batches)) {
      return false;
    }
    if (batches.sizeBytes() > 0) {
      patches.put(batches.fromOffset(), download(source, batches));
    }
    copiedLosses.addAll(batches.lostOffsets());
    holes.remove(entry.getKey());
    entry.getValue().remainderAfterFilling(batches).forEach(this::addHole);
    return true;
  }

  private boolean fitsHole(Hole hole, ReadableBatches batches) {
    LogSurvey made = survey.orElseThrow();
    Long base = made.baseOffsets().floor(hole.fromOffset());
    // The log start offset may be inside a batch, in which case the lost first segment began
    // earlier.
    boolean beginsWithin =
        batches.fromOffset() >= hole.fromOffset()
            || (base == null && hole.fromOffset() == made.firstOffset());
    ScannedSegment segment = base == null ? null : made.scanned().get(base);
    boolean isTooLarge =
        segment != null
            && batches.endOffset() < segment.endOffset()
            && segment.readableBytes()
                    + batches.sizeBytes()
                    + patches.subMap(segment.baseOffset(), segment.endOffset()).values().stream()
                        .mapToLong(BatchRun::sizeBytes)
                        .sum()
                > Integer.MAX_VALUE;
    return beginsWithin && batches.endOffset() <= hole.toOffset() && !isTooLarge;
  }

  /**
   * Returns whether another replica's batches are provably those that were in a hole. A replica
   * that has not followed the last leader can have other records at the same offsets. Each epoch
   * has a single leader, so two logs with a record of the same epoch agree on everything before it.
   * After this log's last certain epoch, only committed records that continue the log are known to
   * be the same.
   */
  private boolean isSameHistory(Hole hole, ReadableBatches batches) {
    int epoch = batches.leaderEpoch();
    int noted = known.epochAt(batches.witnessOffset());
    if (hole.epochAfter().equals(OptionalInt.of(epoch))) {
      return true;
    } else if (batches.witnessOffset() < known.epochsBelow()) {
      return noted == epoch;
    }
    boolean continues =
        batches.fromOffset() <= hole.fromOffset()
            && (hole.epochBefore().isEmpty() || hole.epochBefore().equals(batches.epochBefore()));
    boolean isBehindKnownEnd = hole.epochAfter().isEmpty() && hole.fromOffset() >= knownEndOffset;
    return continues
        && epoch >= noted
        && epoch <= hole.epochAfter().orElse(known.newestEpoch())
        && (batches.isCommitted() || isBehindKnownEnd);
  }

  /**
   * Copies batches from another replica into a temporary file, and verifies them. The next load of
   * the log removes that file.
   */
  private BatchRun download(BatchSource source, ReadableBatches batches) throws IOException {
    Path file = folder.resolve(Segment.name(batches.fromOffset(), ".patch.tmp"));
    // A copy that fills the disk would make the appends of other logs fail.
    if (2L * batches.sizeBytes() > disk.usableBytes(folder)) {
      throw new DiskFullException("No space left on device");
    }
    disk.delete(file);
    try (DiskFile patch = disk.openForAppend(file)) {
      for (long done = 0; done < batches.sizeBytes(); done += READ_BYTES) {
        patch.append(
            source.read(
                batches, (int) done, (int) Math.min(READ_BYTES, batches.sizeBytes() - done)));
      }
      patch.fsync();
    }
    ScannedSegment copy =
        ScannedSegment.scanFile(
            new SegmentScanner(disk, known),
            file,
            batches.fromOffset(),
            batches.endOffset(),
            () -> {});
    if (copy.runs().size() != 1
        || copy.readableBytes() != batches.sizeBytes()
        || copy.endOffset() != batches.endOffset()
        || copy.runs().getFirst().leaderEpoch() != batches.leaderEpoch()) {
      throw new IOException(
          "The batches from offset %s on changed while they were copied"
              .formatted(batches.fromOffset()));
    }
    return copy.runs().getFirst();
  }

  /**
   * Returns the lowest offset that was copied from another replica, or empty if nothing was copied.
   */
  public OptionalLong firstCopiedOffset() {
    return patches.isEmpty() ? OptionalLong.empty() : OptionalLong.of(patches.firstKey());
  }

  /**
   * Rewrites the log's files with the copied batches so that it can be loaded, and skips the
   * offsets that are still missing. See {@link LogRewrite}.
   *
   * @param notes creates the set-aside folder for the unreadable bytes if no records are lost
   * @param losses creates that folder if records are lost, with a reason that names their offsets
   * @return the log end offset
   * @throws NotWrittenException if the disk is too full
   */
  public long rewrite(SetAsideFiles.Factory notes, SetAsideFiles.Factory losses, long nowMs)
      throws IOException {
    // If the scan has failed in the background, repeating it here lets its error reach the data
    // directory.
    survey(() -> {});
    LogRewrite rewrite = new LogRewrite(disk, folder, survey.orElseThrow(), patches, nowMs);
    rewrite.setAsideUnreadableBytes(lostOffsets(), notes, losses);
    return rewrite.run(listing, knownEndOffset);
  }
}
