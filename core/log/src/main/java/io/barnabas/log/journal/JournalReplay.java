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
 * After a crash, writes the journal's records into the logs' own files, fsyncs these, and removes
 * the journal. If that is interrupted, the next restart does it again.
 *
 * <p>Segments that retention removed may come back, too. They are below the log's start, and go
 * when the log is opened.
 */
public final class JournalReplay {
  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);
  private static final String CORRUPT = "The journal is corrupt in {}: {}";
  private static final String NOT_REPLAYED =
      "The journal in {} could not be replayed, and keeps all its records. If the disk is full,"
          + " free {} MiB on it and restart the node";

  /**
   * What a replay has found and done.
   *
   * @param isWhole false if the journal is corrupt, so that any log may lack acknowledged records
   * @param isMixed whether the directory has files of two copies
   * @param fsynced by folder, the segments' files that are on the disk with all their bytes, and
   *     with their names
   */
  public record Outcome(boolean isWhole, boolean isMixed, Map<Path, List<Path>> fsynced) {}

  /** An entry after which earlier ones of its log may not be needed. */
  private record Forgetting(long sequence, int index, JournalEntry entry) {}

  private final World world;
  private final Disk disk;
  private final Path directory;
  private final ReplayedLogs target;
  private final Map<String, List<Forgetting>> forgettings = new HashMap<>();

  /**
   * The replay of a directory's journal.
   *
   * @param owners tells which folders are still those of the logs that the journal names
   */
  public JournalReplay(World world, Disk disk, Path directory, FolderOwners owners) {
    this.world = world;
    this.disk = disk;
    this.directory = directory;
    target = new ReplayedLogs(disk, directory, owners);
  }

  /**
   * Replays the journal, if there is one. Once only.
   *
   * @param mark helps to tell the directory's journal from one that a copy has left
   * @param isMixed whether other files show that the directory was copied over another one
   * @param reserve is given up if the replay may need its space
   * @param hasFailed whether an fsync may have failed here, so that the page cache has bytes that
   *     never reach the disk
   * @throws NotWrittenException if the disk is too full. The journal keeps all records
   */
  public Outcome run(JournalMarker mark, boolean isMixed, ReservedSpace reserve, boolean hasFailed)
      throws IOException {
    FoundJournal byItself = FoundJournal.in(disk, directory, mark.state());
    FoundJournal found = isMixed ? byItself.inMixedDirectory() : byItself;
    try (JournalScan journal = new JournalScan()) {
      journal.scan(disk, directory, found, this::noteForgettings);
      journal.corruption().ifPresent(what -> LOG.error(CORRUPT, directory, what));
      boolean isWhole = journal.corruption().isEmpty();
      if (journal.rounds().isEmpty()) {
        return new Outcome(isWhole, found.isMixed(), Map.of());
      }
      // A file system that copies on write needs new blocks even for bytes that it has already.
      long neededBytes = sortEntries(journal, found.isUnproven()) + target.edgeBytes();
      boolean hasRoom = makeSpace(journal, reserve, neededBytes);
      try {
        return new Outcome(
            isWhole, found.isMixed(), target.write(world, journal.files(), hasRoom || hasFailed));
      } catch (NotWrittenException e) {
        LOG.error(NOT_REPLAYED, directory, Math.ceilDiv(neededBytes, 1 << 20));
        throw e;
      }
    }
  }

  /** Keeps all journal files of a corrupt or mixed directory, once that state is noted. */
  public static void setAside(Disk disk, Path directory, SetAsideFiles aside) throws IOException {
    JournalFiles.setAside(disk, directory, aside);
  }

  /** Removes the journal after its replay, once it is noted whether it was corrupt. */
  public static void remove(Disk disk, Path directory, JournalMarker mark) throws IOException {
    JournalFiles.removeAll(disk, directory, mark);
  }

  /** Frees disk space if there is little; returns whether there is ample for so many bytes. */
  private boolean makeSpace(JournalScan journal, ReservedSpace reserve, long bytes)
      throws IOException {
    long ampleBytes = 2 * bytes;
    if (disk.usableBytes(directory) >= ampleBytes) {
      return true;
    }
    var _ = reserve.giveBack();
    // Else they may be all that shows the corruption to the next restart.
    if (journal.corruption().isEmpty()) {
      JournalFiles.giveUp(disk, directory, journal.spareFiles());
    }
    return disk.usableBytes(directory) >= ampleBytes;
  }

  /**
   * Passes the needed entries on; returns the bytes of their rounds.
   *
   * @param isUnproven whether the segments may be newer than the journal, so that its entries may
   *     only fill holes
   */
  private long sortEntries(JournalScan journal, boolean isUnproven) throws IOException {
    List<JournalScan.Place> rounds = journal.rounds();
    long bytes = 0;
    for (int i = 0; i < rounds.size(); i++) {
      JournalScan.Place place = rounds.get(i);
      boolean isDoubtful = isUnproven || journal.missingAfter(i) >= JournalEntry.FORGETTING_COPIES;
      sortEntries(place, journal.entriesOf(place), isDoubtful);
      bytes += place.round().length();
    }
    LOG.info("Replaying {} rounds with {} bytes of the journal", rounds.size(), bytes);
    return bytes;
  }

  private void noteForgettings(RoundHeader round, ByteBuffer entries) {
    for (int i = 0; i < round.entries(); i++) {
      JournalEntry entry = JournalEntry.read(entries);
      if (entry.isForgetting()) {
        forgettings
            .computeIfAbsent(entry.folder(), _ -> new ArrayList<>())
            .add(new Forgetting(round.sequence(), i, entry));
      }
    }
  }

  /**
   * Passes on the entries of a round that are still needed.
   *
   * @param isDoubtful whether an entry may be void unnoticed
   */
  private void sortEntries(JournalScan.Place place, ByteBuffer entries, boolean isDoubtful) {
    int first = place.round().position() + JournalRound.HEADER_BYTES;
    for (int i = 0; i < place.round().entries(); i++) {
      JournalEntry entry = JournalEntry.read(entries);
      if (!entry.isForgetting() && isNeeded(entry, place.round().sequence(), i)) {
        int length = entry.bytes().remaining();
        int from = first + entries.position() - length;
        target.add(
            entry,
            new ReplayedBytes.Piece(place.file(), from, entry.position(), length, isDoubtful));
      }
    }
  }

  private boolean isNeeded(JournalEntry entry, long sequence, int index) {
    for (Forgetting each : forgettings.getOrDefault(entry.folder(), List.of())) {
      boolean isLater =
          each.sequence > sequence || (each.sequence == sequence && each.index > index);
      if (isLater && entry.isForgottenBy(each.entry)) {
        return false;
      }
    }
    return true;
  }
}
