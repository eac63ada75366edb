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

  /** Where a round is. */
  private record Place(Path file, RoundHeader round) {}

  /** An entry after which earlier ones of its log may not be needed. */
  private record Forgetting(long sequence, int index, JournalEntry entry) {}

  private final Disk disk;
  private final ReplayedFiles target;
  private final List<Place> rounds = new ArrayList<>();
  private final Map<String, List<Forgetting>> forgettings = new HashMap<>();
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  private JournalReplay(Disk disk, ReplayedFiles target) {
    this.disk = disk;
    this.target = target;
  }

  /**
   * Replays the journal of a directory, if there is one.
   *
   * @param owners tells which folders are still those of the logs that the journal names
   * @return false if the journal is damaged, so that any log may lack acknowledged records
   */
  public static boolean run(World world, Disk disk, Path directory, FolderOwners owners)
      throws IOException {
    List<Path> files = JournalFiles.in(disk, directory);
    boolean isWhole = true;
    if (!files.isEmpty()) {
      try (ReplayedFiles target = new ReplayedFiles(disk, directory, owners)) {
        isWhole = new JournalReplay(disk, target).run(files);
        target.force(world);
      }
    }
    return isWhole;
  }

  /** Removes the journal after its replay, once it is noted whether it was damaged. */
  public static void remove(Disk disk, Path directory) throws IOException {
    JournalFiles.removeAll(disk, directory);
  }

  private boolean run(List<Path> files) throws IOException {
    for (Path file : files) {
      findRounds(file);
    }
    rounds.sort(Comparator.comparingLong(place -> place.round.sequence()));
    if (rounds.isEmpty()) {
      return true;
    }
    long oldest = rounds.getLast().round.oldest();
    rounds.removeIf(place -> place.round.sequence() < oldest);
    Optional<String> damage = damage(oldest);
    damage.ifPresent(what -> LOG.error("The journal is damaged: {}", what));
    Path read = Path.of("");
    long bytes = 0;
    long missing = rounds.getLast().round.sequence() - oldest + 1 - rounds.size();
    long expected = oldest;
    for (Place place : rounds) {
      missing -= place.round.sequence() - expected;
      expected = place.round.sequence() + 1;
      if (!place.file.equals(read)) {
        read = place.file;
        read(read);
      }
      bytes += place.round.length();
      replay(place.round, missing >= JournalEntry.FORGETTING_COPIES);
    }
    LOG.info("{} rounds with {} bytes of the journal were replayed", rounds.size(), bytes);
    return damage.isEmpty();
  }

  private void read(Path file) throws IOException {
    try (DiskFile opened = disk.openForRead(file)) {
      int bytes = Math.toIntExact(opened.size());
      if (buffer.capacity() < bytes) {
        buffer = ByteBuffer.allocate(bytes);
      }
      buffer.clear().limit(bytes);
      opened.read(buffer, 0);
      buffer.flip();
    }
  }

  private void findRounds(Path file) throws IOException {
    read(file);
    for (RoundHeader round : RoundHeader.all(buffer, JournalFiles.journalId(file))) {
      rounds.add(new Place(file, round));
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
   * Writes the entries of a round that are still needed.
   *
   * @param isDoubtful whether so many later rounds are gone that an entry may be void unnoticed
   */
  private void replay(RoundHeader round, boolean isDoubtful) throws IOException {
    ByteBuffer entries = round.entriesOf(buffer);
    for (int i = 0; i < round.entries(); i++) {
      JournalEntry entry = JournalEntry.read(entries);
      if (!entry.isForgetting() && isNeeded(entry, round.sequence(), i)) {
        target.write(entry, isDoubtful);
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
