package io.barnabas.log.journal;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A record of the journal's durable state a few seconds ago. Without it, a journal that has lost
 * its end or its files would look like a shorter journal, or like none. No acknowledgement waits
 * for this file.
 *
 * <p>It also tells {@link FoundJournal} which journal belongs to the segments. It is therefore
 * written before the journal's first file, and stays when the journal is removed.
 *
 * @param files the number of journal files, each of {@code fileBytes}
 * @param newestRound the sequence number of the newest durable round, or 0 if there is none
 */
record JournalCheckpoint(long journalId, int files, int fileBytes, long newestRound) {
  /**
   * The name of the journal's checkpoint file. It does not begin with {@code journal}, so that
   * removing the journal files by a pattern does not remove it.
   */
  static final String FILE = "write-ahead-checkpoint";

  /**
   * The checkpoint that states that the journal was removed. Earlier releases read it as a journal
   * without files.
   */
  static final JournalCheckpoint NO_JOURNAL = new JournalCheckpoint(0, 0, 0, 0);

  private static final Logger LOG = LoggerFactory.getLogger(JournalCheckpoint.class);
  private static final int FIELDS = 5;

  /** Reads a data directory's journal checkpoint. Empty if the file is missing or corrupt. */
  static Optional<JournalCheckpoint> read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!disk.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(parse(file, AtomicFiles.readEntries(disk, file, FIELDS)));
    } catch (MalformedFileException | NumberFormatException e) {
      LOG.warn("{} is corrupt, so a loss of the journal's end would not be noticed", file);
      return Optional.empty();
    }
  }

  private static JournalCheckpoint parse(Path file, List<String[]> lines) throws IOException {
    if (lines.size() == 1) {
      String[] fields = lines.getFirst();
      JournalCheckpoint found =
          new JournalCheckpoint(
              Long.parseLong(fields[0]),
              Integer.parseInt(fields[1]),
              Integer.parseInt(fields[2]),
              Long.parseLong(fields[3]));
      if (found.encodeLine().equals(String.join(" ", fields))) {
        return found;
      }
    }
    throw new MalformedFileException(file + " does not match its checksum");
  }

  /** Returns whether a journal file belongs to the journal that this checkpoint describes. */
  boolean describesFile(Path file) {
    return !equals(NO_JOURNAL) && JournalFiles.journalId(file) == journalId;
  }

  /** Atomically and durably replaces the journal checkpoint in a data directory. */
  void write(Disk disk, Path directory) throws IOException {
    AtomicFiles.replace(disk, directory.resolve(FILE), "0\n1\n" + encodeLine() + "\n");
  }

  private String encodeLine() {
    String fields = journalId + " " + files + " " + fileBytes + " " + newestRound;
    CRC32C crc = new CRC32C();
    crc.update(fields.getBytes(StandardCharsets.US_ASCII));
    return fields + " " + crc.getValue();
  }
}
