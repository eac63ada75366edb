package io.barnabas.log.journal;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * After a crash, writes the journal's records into the logs' own files, forces these, and removes
 * the journal. If that is interrupted, the next start does it again.
 *
 * <p>Segments that retention removed may come back, too. They are below the log's start, and go
 * when the log is opened.
 *
 * <p>A round that was being written when the power failed is the last one, and no log was told of
 * it. A round that is missing before others is damage.
 */
public final class JournalReplay {
  private static final Logger LOG = LoggerFactory.getLogger(JournalReplay.class);

  /**
   * What a replay has found and done.
   *
   * @param isWhole false if the journal is damaged, so that any log may lack acknowledged records
   * @param forced by folder, the segments' files that are on the disk with all their bytes, and
   *     with their names
   */
  public record Outcome(boolean isWhole, Map<Path, List<Path>> forced) {}

  /**
   * Where a round is.
   *
   * @param file its number in {@link #files}
   */
  private record Place(int file, RoundHeader round) {}

  /** An entry after which earlier ones of its log may not be needed. */
  private record Forgetting(long sequence, int index, JournalEntry entry) {}

  private final List<DiskFile> files = new ArrayList<>();
  private final ReplayedLogs target;
  private final List<Place> rounds = new ArrayList<>();
  private final Map<String, List<Forgetting>> forgettings = new HashMap<>();
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /** The number of the file in the buffer. */
  private int buffered = -1;

  private JournalReplay(ReplayedLogs target) {
    this.target = target;
  }

  /**
   * Replays the journal of a directory, if there is one.
   *
   * @param owners tells which folders are still those of the logs that the journal names
   */
  public static Outcome run(World world, Disk disk, Path directory, FolderOwners owners)
      throws IOException {
    List<Path> paths = JournalFiles.in(disk, directory);
    if (paths.isEmpty()) {
      return new Outcome(true, Map.of());
    }
    JournalReplay replay = new JournalReplay(new ReplayedLogs(disk, directory, owners));
    try {
      for (Path path : paths) {
        replay.findRounds(disk.openForRead(path), JournalFiles.journalId(path));
      }
      boolean isWhole = replay.sortEntries();
      return new Outcome(isWhole, replay.target.write(world, replay.files));
    } finally {
      for (DiskFile file : replay.files) {
        file.close();
      }
    }
  }

  /** Removes the journal after its replay, once it is noted whether it was damaged. */
  public static void remove(Disk disk, Path directory) throws IOException {
    JournalFiles.removeAll(disk, directory);
  }

  /** Passes the needed entries on; returns whether no round is missing. */
  private boolean sortEntries() throws IOException {
    rounds.sort(Comparator.comparingLong(place -> place.round.sequence()));
    if (rounds.isEmpty()) {
      return true;
    }
    long oldest = rounds.getLast().round.oldest();
    rounds.removeIf(place -> place.round.sequence() < oldest);
    Optional<String> damage = damage(oldest);
    damage.ifPresent(what -> LOG.error("The journal is damaged: {}", what));
    long newest = rounds.getLast().round.sequence();
    long bytes = 0;
    for (int i = 0; i < rounds.size(); i++) {
      Place place = rounds.get(i);
      long missingLater = newest - place.round.sequence() - (rounds.size() - 1 - i);
      sortEntries(place, missingLater >= JournalEntry.FORGETTING_COPIES);
      bytes += place.round.length();
    }
    LOG.info("Replaying {} rounds with {} bytes of the journal", rounds.size(), bytes);
    return damage.isEmpty();
  }

  private void read(int file) throws IOException {
    if (file != buffered) {
      int bytes = Math.toIntExact(files.get(file).size());
      if (buffer.capacity() < bytes) {
        buffer = ByteBuffer.allocateDirect(bytes);
      }
      files.get(file).read(buffer.clear().limit(bytes), 0);
      buffer.flip();
      buffered = file;
    }
  }

  private void findRounds(DiskFile opened, long journalId) throws IOException {
    files.add(opened);
    read(files.size() - 1);
    for (RoundHeader round : RoundHeader.all(buffer, journalId)) {
      rounds.add(new Place(buffered, round));
      noteForgettings(round);
    }
  }

  private void noteForgettings(RoundHeader round) {
    ByteBuffer entries = round.entriesOf(buffer);
    for (int i = 0; i < round.entries(); i++) {
      JournalEntry entry = JournalEntry.read(entries);
      if (entry.isForgetting()) {
        forgettings
            .computeIfAbsent(entry.folder(), _ -> new ArrayList<>())
            .add(new Forgetting(round.sequence(), i, entry));
      }
    }
  }

  /** Describes the rounds that are missing between the oldest needed round and the newest. */
  private Optional<String> damage(long oldest) {
    long before = rounds.getFirst().round.previous();
    if (rounds.getFirst().round.sequence() != oldest) {
      return Optional.of("it begins with round %s".formatted(rounds.getFirst().round.sequence()));
    }
    for (Place place : rounds) {
      if (place.round.previous() != before) {
        return Optional.of("rounds between %s and %s are gone".formatted(before, place.round));
      }
      before = place.round.sequence();
    }
    return Optional.empty();
  }

  /**
   * Passes on the entries of a round that are still needed.
   *
   * @param isDoubtful whether so many later rounds are gone that an entry may be void unnoticed
   */
  private void sortEntries(Place place, boolean isDoubtful) throws IOException {
    read(place.file);
    ByteBuffer entries = place.round.entriesOf(buffer);
    int first = place.round.position() + JournalRound.HEADER_BYTES;
    for (int i = 0; i < place.round.entries(); i++) {
      JournalEntry entry = JournalEntry.read(entries);
      if (!entry.isForgetting() && isNeeded(entry, place.round.sequence(), i)) {
        int length = entry.bytes().remaining();
        int from = first + entries.position() - length;
        target.add(
            entry, new ReplayedBytes.Piece(place.file, from, entry.position(), length, isDoubtful));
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
