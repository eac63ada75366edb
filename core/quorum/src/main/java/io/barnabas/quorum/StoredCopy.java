package io.barnabas.quorum;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One copy of the cluster metadata in the folder of a stopped standalone node. Normally there is
 * exactly one. But in a locale with non-ASCII digits, the first release failed to find its files
 * and started a new log at each startup, either in another file or after the existing entries.
 */
public final class StoredCopy implements StoredEntries {
  private static final String FRESH = ".new";
  private static final String FORMER = "former";

  /** The index of the last entry in this copy's snapshot, or 0 if it has no snapshot. */
  private final long snapshotIndex;

  private final byte[] snapshot;
  private final Run run;

  /** A sequence of frames with consecutive entry indexes within a log file. It may be empty. */
  private record Run(long firstIndex, List<EntryFrame> frames) {
    long nextIndex() {
      return frames.isEmpty() ? firstIndex : frames.getLast().lastIndex() + 1;
    }
  }

  private StoredCopy(long snapshotIndex, byte[] snapshot, Run run) {
    this.snapshotIndex = snapshotIndex;
    this.snapshot = snapshot;
    this.run = run;
  }

  /**
   * Finds all copies of the metadata in a standalone node's folder, without changing any file. The
   * copy that the node would start with comes last.
   *
   * @throws IOException if a copy is corrupt; the message is for the operator
   */
  public static List<StoredCopy> find(Disk disk, Path folder) throws IOException {
    List<StoredCopy> copies = new ArrayList<>();
    if (disk.isDirectory(folder)) {
      for (Path file : QuorumFileNames.listLogFilesOfAllCopies(disk, folder)) {
        for (Run run : splitIntoRuns(disk, file)) {
          copies.add(of(disk, folder, run));
        }
      }
    }
    return copies;
  }

  private static StoredCopy of(Disk disk, Path folder, Run run) throws IOException {
    if (run.firstIndex == 1) {
      return new StoredCopy(0, new byte[0], run);
    }
    Path newest =
        QuorumFileNames.listSnapshotsInAnyDigits(disk, folder).stream()
            .filter(file -> QuorumFileNames.index(file) >= run.firstIndex - 1)
            .filter(file -> QuorumFileNames.index(file) < run.nextIndex())
            .max(Comparator.comparingLong(QuorumFileNames::index))
            .orElseThrow(() ->
                new IOException(
                    "%s has the entries from %s on, but no snapshot of those before"
                        .formatted(folder, run.firstIndex)));
    long index = QuorumFileNames.index(newest);
    return new StoredCopy(index, SnapshotFile.read(disk, newest, index), run);
  }

  /**
   * Splits a log file into sequences of consecutive entries. A new sequence starts wherever the
   * index restarts at 1; torn frames between sequences are skipped.
   */
  private static List<Run> splitIntoRuns(Disk disk, Path file) throws IOException {
    List<Run> runs =
        new ArrayList<>(List.of(new Run(QuorumFileNames.index(file), new ArrayList<>())));
    ByteBuffer rest = Disk.read(disk, file);
    while (rest.hasRemaining()) {
      Optional<EntryFrame> found = EntryFrame.decode(rest);
      if (found.isEmpty()) {
        rest.get();
        continue;
      }
      EntryFrame frame = found.get();
      if (frame.firstIndex() != runs.getLast().nextIndex()) {
        if (frame.firstIndex() != 1) {
          throw new IOException(
              "%s is corrupt: entry %s cannot be read; restore it from a backup"
                  .formatted(file, runs.getLast().nextIndex()));
        }
        runs.add(new Run(1, new ArrayList<>()));
      }
      runs.getLast().frames.add(frame);
      rest.position(rest.position() + frame.sizeBytes());
    }
    return runs;
  }

  @Override
  public void replay(CommitListener listener) {
    if (snapshotIndex > 0) {
      listener.loadSnapshot(snapshotIndex, snapshot);
    }
    for (EntryFrame frame : run.frames) {
      for (int i = 0; i < frame.entries().size(); i++) {
        if (frame.firstIndex() + i > snapshotIndex) {
          listener.committed(frame.firstIndex() + i, frame.entries().get(i));
        }
      }
    }
  }

  /**
   * Makes this copy the metadata that the node starts with. The folder's previous files are kept in
   * its subfolder {@code former}. If a crash interrupts this, {@link #finishInterruptedInstall}
   * must be called before the folder is used.
   */
  public void installAsCurrentMetadata(Disk disk, Path folder) throws IOException {
    Path fresh = stagingFolder(folder);
    disk.createDirectories(fresh);
    if (snapshotIndex > 0) {
      SnapshotFile.write(disk, fresh, snapshotIndex, snapshot);
    }
    Path entries = fresh.resolve(QuorumFileNames.logFileName(run.firstIndex));
    disk.delete(entries);
    try (DiskFile file = disk.openForAppend(entries)) {
      for (EntryFrame frame : run.frames) {
        file.append(frame.encode());
      }
      file.fsync();
    }
    disk.fsyncDirectory(fresh);
    disk.rename(folder, fresh.resolve(FORMER));
    disk.fsyncDirectory(fresh);
    finishInterruptedInstall(disk, folder);
  }

  /**
   * Completes a replacement of the metadata folder by one of its copies, if a crash interrupted
   * that. Otherwise does nothing.
   */
  public static void finishInterruptedInstall(Disk disk, Path folder) throws IOException {
    if (!disk.exists(folder) && disk.exists(stagingFolder(folder).resolve(FORMER))) {
      disk.rename(stagingFolder(folder), folder);
      disk.fsyncDirectory(folder.resolveSibling(""));
    }
  }

  private static Path stagingFolder(Path folder) {
    return folder.resolveSibling(folder.getFileName() + FRESH);
  }
}
