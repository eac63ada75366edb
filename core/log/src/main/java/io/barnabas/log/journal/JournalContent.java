package io.barnabas.log.journal;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The content of a journal's file, for people to look at. Changes nothing. */
public final class JournalContent {
  /**
   * An entry.
   *
   * @param round the round's number. Older rounds stay in the file until they are overwritten
   * @param oldestNeeded the oldest round that a replay needed when this one was written
   * @param partition the name of its folder
   * @param segment the first offset of the segment
   * @param position where the bytes are in the segment's file
   * @param bytes how many; 0 if earlier entries of the partition before that place do not count
   */
  public record Entry(
      long round, long oldestNeeded, String partition, long segment, int position, int bytes) {}

  private JournalContent() {}

  /** What recovery would find missing in a directory's journal; empty if nothing. */
  public static Optional<String> corruption(Disk disk, Path directory) throws IOException {
    try {
      Optional<String> found = scan(disk, directory);
      // A running node writes between the reads of two files. That gap is not there twice.
      return found.isEmpty() || found.equals(scan(disk, directory)) ? found : Optional.empty();
    } catch (NoSuchFileException e) {
      // A node has removed the journal meanwhile.
      return Optional.empty();
    }
  }

  private static Optional<String> scan(Disk disk, Path directory) throws IOException {
    try (JournalScan journal = new JournalScan()) {
      FoundJournal found = FoundJournal.in(disk, directory, JournalMarker.State.UNKNOWN);
      journal.scan(disk, directory, found, (_, _) -> {});
      return journal.corruption();
    }
  }

  /** All entries of a file whose rounds are whole. */
  public static List<Entry> read(Disk disk, Path file) throws IOException {
    ByteBuffer content;
    try (DiskFile opened = disk.openForRead(file)) {
      content = ByteBuffer.allocate(Math.toIntExact(opened.size()));
      opened.read(content, 0);
      content.flip();
    }
    List<RoundHeader> rounds =
        new ArrayList<>(RoundHeader.all(content, JournalFiles.journalId(file)));
    rounds.sort(Comparator.comparingLong(RoundHeader::sequence));
    List<Entry> found = new ArrayList<>();
    for (RoundHeader round : rounds) {
      ByteBuffer entries = round.entriesOf(content);
      for (int i = 0; i < round.entries(); i++) {
        JournalEntry entry = JournalEntry.read(entries);
        found.add(
            new Entry(
                round.sequence(),
                round.oldest(),
                entry.folder(),
                entry.baseOffset(),
                entry.position(),
                entry.bytes().remaining()));
      }
    }
    return found;
  }
}
