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
 * One of the copies of the metadata in the folder of a standalone node that does not run. As a rule
 * there is one. The first release did not find its files again in a language with digits of its
 * own, and began anew at each start: in another file, or behind the entries that were there.
 */
public final class StoredCopy implements StoredEntries {
  private static final String FRESH = ".new";
  private static final String FORMER = "former";

  /** The last entry in the snapshot; 0 if there is none. */
  private final long snapshotIndex;

  private final byte[] snapshot;
  private final Run run;

  /** Entries that follow each other; there may be none yet. */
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
   * All that are there, the one that a node would start with last. Changes nothing.
   *
   * @throws IOException if one is damaged; the message is for the operator
   */
  public static List<StoredCopy> find(Disk disk, Path folder) throws IOException {
    List<StoredCopy> copies = new ArrayList<>();
    if (disk.isDirectory(folder)) {
      for (Path file : QuorumFileNames.listEntriesOfAllBeginnings(disk, folder)) {
        for (Run run : runs(disk, file)) {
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

  /** A new run begins with the first entry again; between them there may be a torn one. */
  private static List<Run> runs(Disk disk, Path file) throws IOException {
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
   * Makes this copy the one that a node starts with. All files that were in the folder are kept in
   * one below it. After a crash in the midst of it, {@link #finish} has to come first.
   */
  public void takePlaceIn(Disk disk, Path folder) throws IOException {
    Path fresh = fresh(folder);
    disk.createDirectories(fresh);
    if (snapshotIndex > 0) {
      SnapshotFile.write(disk, fresh, snapshotIndex, snapshot);
    }
    Path entries = fresh.resolve(QuorumFileNames.entries(run.firstIndex));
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
    finish(disk, folder);
  }

  /** Completes what a crash has interrupted; else does nothing. */
  public static void finish(Disk disk, Path folder) throws IOException {
    if (!disk.exists(folder) && disk.exists(fresh(folder).resolve(FORMER))) {
      disk.rename(fresh(folder), folder);
      disk.fsyncDirectory(folder.resolveSibling(""));
    }
  }

  private static Path fresh(Path folder) {
    return folder.resolveSibling(folder.getFileName() + FRESH);
  }
}
