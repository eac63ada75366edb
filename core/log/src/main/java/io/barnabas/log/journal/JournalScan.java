package io.barnabas.log.journal;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Finds the rounds of a journal that a replay needs, and detects whether any are missing. It
 * changes nothing, and is not thread-safe.
 *
 * <p>A round that was being written when the power failed is the last round, and no log was
 * notified of it. Any other missing round is corruption: one before an intact round, one before the
 * remains of a later round, or one that the {@link JournalCheckpoint} names.
 */
final class JournalScan implements Closeable {
  /**
   * The location of a round in the journal.
   *
   * @param file the index of its file in {@link #files}
   */
  record Place(int file, RoundHeader round) {}

  /**
   * A callback for each intact round that the scan finds. The entries' buffer is valid only during
   * the call.
   */
  interface Listener {
    void onRound(RoundHeader round, ByteBuffer entries);
  }

  private final List<Path> paths = new ArrayList<>();
  private final List<DiskFile> files = new ArrayList<>();
  private final List<Place> rounds = new ArrayList<>();
  private Optional<String> corruption = Optional.empty();
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /** The index of the journal file whose content is in the buffer, or -1. */
  private int buffered = -1;

  /** The sequence number of the newest round that is known to have been completely written. */
  private long newestWritten;

  /** Reads all files of the journal, if there is one, and finds its rounds. Call this only once. */
  void scan(Disk disk, Path directory, FoundJournal found, Listener listener) throws IOException {
    Optional<JournalCheckpoint> checkpoint = found.checkpoint();
    paths.addAll(found.files());
    for (Path path : paths) {
      findRounds(disk.openForRead(path), JournalFiles.journalId(path), listener);
    }
    if (checkpoint.isPresent()) {
      newestWritten = Math.max(newestWritten, checkpoint.get().newestRound());
      corruption = missingFiles(disk, directory, checkpoint.get());
    }
    rounds.sort(Comparator.comparingLong(place -> place.round.sequence()));
    long oldest = rounds.isEmpty() ? 0 : rounds.getLast().round.oldest();
    rounds.removeIf(place -> place.round.sequence() < oldest);
    corruption = corruption.or(() -> missingRounds(oldest));
  }

  private void findRounds(DiskFile opened, long journalId, Listener listener) throws IOException {
    files.add(opened);
    read(files.size() - 1);
    for (RoundHeader round : RoundHeader.findAll(buffer, journalId)) {
      rounds.add(new Place(buffered, round));
      newestWritten = Math.max(newestWritten, round.sequence());
      listener.onRound(round, round.entriesOf(buffer));
    }
    newestWritten = Math.max(newestWritten, RoundHeader.newestNamedPredecessor(buffer, journalId));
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

  private Optional<String> missingFiles(Disk disk, Path directory, JournalCheckpoint checkpoint)
      throws IOException {
    long found = JournalFiles.listEmptiedFiles(disk, directory).size();
    for (DiskFile file : files) {
      found += file.size() == checkpoint.fileBytes() ? 1 : 0;
    }
    return found >= checkpoint.files()
        ? Optional.empty()
        : Optional.of(
            "%s of its %s files are missing or truncated"
                .formatted(checkpoint.files() - found, checkpoint.files()));
  }

  private Optional<String> missingRounds(long oldest) {
    long before = Math.max(0, oldest - 1);
    for (Place place : rounds) {
      if (place.round.previous() != before) {
        return missing(before + 1, place.round.previous());
      }
      before = place.round.sequence();
    }
    return before < newestWritten ? missing(before + 1, newestWritten) : Optional.empty();
  }

  private static Optional<String> missing(long first, long last) {
    return Optional.of(
        first == last
            ? "round %s is missing".formatted(first)
            : "the rounds %s to %s are missing".formatted(first, last));
  }

  /**
   * Describes the missing files or rounds for an operator, or returns empty if the journal is
   * intact.
   */
  Optional<String> corruption() {
    return corruption;
  }

  /** Returns the intact rounds that a replay needs, the oldest first. */
  List<Place> rounds() {
    return Collections.unmodifiableList(rounds);
  }

  /** Returns how many rounds are missing after the round with this index in {@link #rounds}. */
  long missingRoundsAfter(int index) {
    return newestWritten - rounds.get(index).round.sequence() - (rounds.size() - 1 - index);
  }

  /** Returns the encoded entries of a round. The buffer is valid only until the next call. */
  ByteBuffer entriesOf(Place place) throws IOException {
    read(place.file);
    return place.round.entriesOf(buffer);
  }

  /** Returns the journal's files, which stay open until {@link #close}. */
  List<DiskFile> files() {
    return Collections.unmodifiableList(files);
  }

  /** Returns the journal files that contain no round that the replay needs. */
  List<Path> unneededFiles() {
    return IntStream.range(0, paths.size())
        .filter(file -> rounds.stream().noneMatch(place -> place.file == file))
        .mapToObj(paths::get)
        .toList();
  }

  @Override
  public void close() throws IOException {
    for (DiskFile file : files) {
      file.close();
    }
  }
}
