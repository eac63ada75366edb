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

/** Reads journal files for the inspection tools, without changing them. */
public final class JournalContent {
  /**
   * A description of one journal entry.
   *
   * @param round the sequence number of its round. Older rounds stay in the file until they are
   *     overwritten
   * @param oldestNeeded the oldest round that a replay needed when this round was written
   * @param partition the name of the partition's folder
   * @param segment the base offset of the segment
   * @param position the position of the bytes in the segment file
   * @param bytes the number of bytes, or 0 for a marker that invalidates the partition's earlier
   *     entries before that position
   */
  public record Entry(
      long round, long oldestNeeded, String partition, long segment, int position, int bytes) {}

  private JournalContent() {}

  /**
   * Describes what recovery would find missing in a data directory's journal, or returns empty if
   * the journal is intact.
   */
  public static Optional<String> findCorruption(Disk disk, Path directory) throws IOException {
    try {
      Optional<String> found = scan(disk, directory);
      // A running node may write between the reads of two files. A second scan does not find the
      // same gap in that case.
      return found.isEmpty() || found.equals(scan(disk, directory)) ? found : Optional.empty();
    } catch (NoSuchFileException e) {
      // A node has removed the journal meanwhile.
      return Optional.empty();
    }
  }

  private static Optional<String> scan(Disk disk, Path directory) throws IOException {
    try (JournalScan journal = new JournalScan()) {
      FoundJournal found = FoundJournal.findIn(disk, directory, JournalMarker.State.UNKNOWN);
      journal.scan(disk, directory, found, (_, _) -> {});
      return journal.corruption();
    }
  }

  /** Lists the entries of all intact rounds in a journal file, in the order of their rounds. */
  public static List<Entry> read(Disk disk, Path file) throws IOException {
    ByteBuffer content;
    try (DiskFile opened = disk.openForRead(file)) {
      content = ByteBuffer.allocate(Math.toIntExact(opened.size()));
      opened.read(content, 0);
      content.flip();
    }
    List<RoundHeader> rounds =
        new ArrayList<>(RoundHeader.findAll(content, JournalFiles.journalId(file)));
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
