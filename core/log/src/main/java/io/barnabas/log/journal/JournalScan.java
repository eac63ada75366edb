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
 * Finds the rounds of a directory's journal that a replay needs, and tells whether any are missing.
 * Changes nothing. For one thread.
 *
 * <p>A round that was being written when the power failed is the last one, and no log was told of
 * it. Any other round that is missing is corruption: one before a whole round, one before the
 * remains of a later round, and one that the {@link JournalCheckpoint} names.
 */
final class JournalScan implements Closeable {
  /**
   * Where a round is.
   *
   * @param file its number in {@link #files}
   */
  record Place(int file, RoundHeader round) {}

  /** Hears of a whole round, whose entries are only valid during the call. */
  interface Listener {
    void found(RoundHeader round, ByteBuffer entries);
  }

  private final List<Path> paths = new ArrayList<>();
  private final List<DiskFile> files = new ArrayList<>();
  private final List<Place> rounds = new ArrayList<>();
  private Optional<String> corruption = Optional.empty();
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /** The number of the file in the buffer. */
  private int buffered = -1;

  /** The newest round that is known to have been whole on disk. */
  private long newestWritten;

  /** Reads the journal, if there is one. Once only. */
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
    for (RoundHeader round : RoundHeader.all(buffer, journalId)) {
      rounds.add(new Place(buffered, round));
      newestWritten = Math.max(newestWritten, round.sequence());
      listener.found(round, round.entriesOf(buffer));
    }
    newestWritten = Math.max(newestWritten, RoundHeader.newestPrevious(buffer, journalId));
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
    long found = JournalFiles.givenUp(disk, directory).size();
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

  /** What the journal lacks, for a person; empty if it is whole. */
  Optional<String> corruption() {
    return corruption;
  }

  /** The whole rounds that a replay needs, the oldest first. */
  List<Place> rounds() {
    return Collections.unmodifiableList(rounds);
  }

  /** How many rounds are missing after the one with this index in {@link #rounds}. */
  long missingAfter(int index) {
    return newestWritten - rounds.get(index).round.sequence() - (rounds.size() - 1 - index);
  }

  /** The entries of a round, valid until the next call. */
  ByteBuffer entriesOf(Place place) throws IOException {
    read(place.file);
    return place.round.entriesOf(buffer);
  }

  /** The journal's files, which are open until {@link #close}. */
  List<DiskFile> files() {
    return Collections.unmodifiableList(files);
  }

  /** The files that have none of the {@link #rounds}. */
  List<Path> spareFiles() {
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
