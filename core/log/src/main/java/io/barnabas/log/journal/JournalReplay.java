package io.barnabas.log.journal;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.disk.ReservedSpace;
import io.barnabas.log.recovery.SetAsideFiles;
import io.barnabas.world.Disk;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the journal after a crash: it writes the journal's records into their segments, fsyncs
 * those, and removes the journal. If that is interrupted, the next startup repeats it.
 *
 * <p>A replay may recreate segments that retention had removed. They are below the log start
 * offset, and are removed again when the log is opened.
 */
public final class JournalReplay {
  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);
  private static final String CORRUPT = "The journal is corrupt in {}: {}";
  private static final String NOT_REPLAYED =
      "The journal in {} could not be replayed, and keeps all its records. If the disk is full,"
          + " free {} MiB on it and restart the node";

  /**
   * The result of a journal replay.
   *
   * @param isWhole false if the journal is corrupt, so that any log may lack acknowledged records
   * @param isMixed whether the data directory has files of two copies
   * @param fsynced the segment files whose bytes and names are now durable, by folder
   */
  public record Outcome(boolean isWhole, boolean isMixed, Map<Path, List<Path>> fsynced) {}

  /**
   * An invalidation marker with its place in the journal. It cancels earlier entries of its log.
   */
  private record InvalidationMarker(long sequence, int index, JournalEntry entry) {}

  private final World world;
  private final Disk disk;
  private final Path directory;
  private final ReplayedLogs target;
  private final Map<String, List<InvalidationMarker>> invalidationMarkers = new HashMap<>();

  /**
   * Creates the replay of a data directory's journal.
   *
   * @param owners tells which folders still belong to the topics that the journal names
   */
  public JournalReplay(World world, Disk disk, Path directory, FolderOwners owners) {
    this.world = world;
    this.disk = disk;
    this.directory = directory;
    target = new ReplayedLogs(disk, directory, owners);
  }

  /**
   * Replays the journal, if there is one. Call this only once.
   *
   * @param mark helps to distinguish the directory's own journal from one that a copy has left
   * @param isMixed whether other files show that the directory was copied over another one
   * @param reserve the reserved disk space, which is released if the replay may need it
   * @param hasFailed whether an fsync may have failed here, so that the page cache has bytes that
   *     will never reach the disk
   * @throws NotWrittenException if the disk is too full. The journal keeps all records
   */
  public Outcome run(JournalMarker mark, boolean isMixed, ReservedSpace reserve, boolean hasFailed)
      throws IOException {
    FoundJournal byItself = FoundJournal.findIn(disk, directory, mark.state());
    FoundJournal found = isMixed ? byItself.inMixedDirectory() : byItself;
    try (JournalScan journal = new JournalScan()) {
      journal.scan(disk, directory, found, this::collectInvalidationMarkers);
      journal.corruption().ifPresent(what -> LOG.error(CORRUPT, directory, what));
      boolean isWhole = journal.corruption().isEmpty();
      if (journal.rounds().isEmpty()) {
        return new Outcome(isWhole, found.isMixed(), Map.of());
      }
      // A copy-on-write file system needs new blocks even for bytes that it already has.
      long neededBytes =
          assignEntriesToLogs(journal, found.isUnproven()) + target.blockPaddingBytes();
      boolean hasSpace = freeDiskSpace(journal, reserve, neededBytes);
      try {
        return new Outcome(
            isWhole, found.isMixed(), target.write(world, journal.files(), hasSpace || hasFailed));
      } catch (NotWrittenException e) {
        LOG.error(NOT_REPLAYED, directory, Math.ceilDiv(neededBytes, 1 << 20));
        throw e;
      }
    }
  }

  /**
   * Moves all journal files of a corrupt or mixed data directory into a set-aside folder. That
   * state must have been recorded before.
   */
  public static void setAside(Disk disk, Path directory, SetAsideFiles aside) throws IOException {
    JournalFiles.setAside(disk, directory, aside);
  }

  /** Returns whether a crash has interrupted {@link #setAside}, which must then be called again. */
  public static boolean isPartlySetAside(Disk disk, Path directory) throws IOException {
    return JournalFiles.isPartlySetAside(disk, directory);
  }

  /**
   * Removes the journal after its replay. If it was corrupt, that must have been recorded before.
   */
  public static void remove(Disk disk, Path directory, JournalMarker mark) throws IOException {
    JournalFiles.removeAll(disk, directory, mark);
  }

  /**
   * Frees disk space if it is short, and returns whether twice the given number of bytes is now
   * available.
   */
  private boolean freeDiskSpace(JournalScan journal, ReservedSpace reserve, long bytes)
      throws IOException {
    long ampleBytes = 2 * bytes;
    if (disk.usableBytes(directory) >= ampleBytes) {
      return true;
    }
    var _ = reserve.release();
    // The unused files of a corrupt journal stay, because they may be the next startup's only
    // evidence of the corruption.
    if (journal.corruption().isEmpty()) {
      JournalFiles.emptyUnneededFiles(disk, directory, journal.unneededFiles());
    }
    return disk.usableBytes(directory) >= ampleBytes;
  }

  /**
   * Assigns the entries that must be replayed to their logs, and returns the total size of their
   * rounds in bytes.
   *
   * @param isUnproven whether the segments may be newer than the journal, so that its entries may
   *     only fill holes
   */
  private long assignEntriesToLogs(JournalScan journal, boolean isUnproven) throws IOException {
    List<JournalScan.Place> rounds = journal.rounds();
    long bytes = 0;
    for (int i = 0; i < rounds.size(); i++) {
      JournalScan.Place place = rounds.get(i);
      boolean mayBeStale =
          isUnproven || journal.missingRoundsAfter(i) >= JournalEntry.INVALIDATION_MARKER_COPIES;
      assignEntriesToLogs(place, journal.entriesOf(place), mayBeStale);
      bytes += place.round().length();
    }
    LOG.info("Replaying {} rounds with {} bytes of the journal", rounds.size(), bytes);
    return bytes;
  }

  private void collectInvalidationMarkers(RoundHeader round, ByteBuffer entries) {
    for (int i = 0; i < round.entries(); i++) {
      JournalEntry entry = JournalEntry.read(entries);
      if (entry.isInvalidationMarker()) {
        invalidationMarkers
            .computeIfAbsent(entry.folder(), _ -> new ArrayList<>())
            .add(new InvalidationMarker(round.sequence(), i, entry));
      }
    }
  }

  /**
   * Assigns the entries of one round to their logs, except those that a later marker invalidates.
   *
   * @param mayBeStale whether the entries may be stale, because a marker that invalidates them may
   *     be missing
   */
  private void assignEntriesToLogs(
      JournalScan.Place place, ByteBuffer entries, boolean mayBeStale) {
    int first = place.round().position() + JournalRound.HEADER_BYTES;
    for (int i = 0; i < place.round().entries(); i++) {
      JournalEntry entry = JournalEntry.read(entries);
      if (!entry.isInvalidationMarker() && isNeeded(entry, place.round().sequence(), i)) {
        int length = entry.bytes().remaining();
        int from = first + entries.position() - length;
        target.add(
            entry,
            new ReplayedBytes.Piece(place.file(), from, entry.position(), length, mayBeStale));
      }
    }
  }

  private boolean isNeeded(JournalEntry entry, long sequence, int index) {
    for (InvalidationMarker each : invalidationMarkers.getOrDefault(entry.folder(), List.of())) {
      boolean isLater =
          each.sequence > sequence || (each.sequence == sequence && each.index > index);
      if (isLater && entry.isInvalidatedBy(each.entry)) {
        return false;
      }
    }
    return true;
  }
}
