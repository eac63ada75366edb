package io.barnabas.log.journal;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.Uuid;

/**
 * The logs' files that a replay writes. Folders are not made: without one, the partition is gone.
 * For one thread.
 */
final class ReplayedFiles implements Closeable {
  /** So many files are open at most. */
  private static final int MOST_OPEN = 256;

  private static final int FORCING_THREADS = 8;

  private record Owned(String folder, Uuid topicId) {}

  private final Disk disk;
  private final Path directory;
  private final FolderOwners owners;
  private final Map<Owned, Boolean> owned = new HashMap<>();
  private final Set<Owned> changed = new HashSet<>();
  private final Map<Path, DiskFile> open = new LinkedHashMap<>();
  private final Set<Path> written = new LinkedHashSet<>();

  ReplayedFiles(Disk disk, Path directory, FolderOwners owners) {
    this.disk = disk;
    this.directory = directory;
    this.owners = owners;
  }

  /**
   * Writes an entry's bytes where they were.
   *
   * @param isDoubtful whether the log may have been cut or compacted since. If its file has other
   *     bytes there, they stay, and the log gets no more doubtful entries
   */
  void write(JournalEntry entry, boolean isDoubtful) throws IOException {
    Path folder = directory.resolve(entry.folder());
    Owned log = new Owned(entry.folder(), entry.topicId());
    if (!isOwned(log, folder) || (isDoubtful && changed.contains(log))) {
      return;
    }
    Path path = folder.resolve(String.format(Locale.ROOT, "%020d.log", entry.baseOffset()));
    if (entry.position() > 0 && !disk.exists(path)) {
      return;
    }
    DiskFile file = open(path);
    if (isDoubtful && hasOtherBytes(file, entry)) {
      changed.add(log);
    } else if (entry.position() <= file.size()) {
      // A gap before an entry was never forced, so no record behind it was acknowledged.
      file.overwrite(entry.bytes(), entry.position());
      written.add(path);
    }
  }

  /** Zeros do not count: a file has them where its pages did not reach the disk. */
  private static boolean hasOtherBytes(DiskFile file, JournalEntry entry) throws IOException {
    ByteBuffer found = ByteBuffer.allocate(entry.bytes().remaining());
    file.read(found, entry.position());
    for (int i = 0; i < found.position(); i++) {
      if (found.get(i) != 0 && found.get(i) != entry.bytes().get(i)) {
        return true;
      }
    }
    return false;
  }

  private boolean isOwned(Owned log, Path folder) throws IOException {
    Boolean known = owned.get(log);
    if (known == null) {
      known = owners.isOf(folder, log.topicId);
      owned.put(log, known);
    }
    return known;
  }

  private DiskFile open(Path path) throws IOException {
    DiskFile file = open.get(path);
    if (file == null) {
      if (open.size() >= MOST_OPEN) {
        close();
      }
      file = disk.openForAppend(path);
      open.put(path, file);
    }
    return file;
  }

  /** Forces all that was written, several files at a time. */
  void force(World world) throws IOException {
    close();
    Set<Path> folders = new LinkedHashSet<>();
    written.forEach(path -> folders.add(path.resolveSibling("")));
    Queue<Path> files = new ConcurrentLinkedQueue<>(written);
    Queue<Path> names = new ConcurrentLinkedQueue<>(folders);
    Queue<IOException> failures = new ConcurrentLinkedQueue<>();
    List<WorldThread> threads = new ArrayList<>();
    for (int i = 0; i < Math.min(FORCING_THREADS, written.size()); i++) {
      threads.add(
          world
              .threads()
              .startPlatform("barnabas-replay-" + i, () -> force(files, names, failures)));
    }
    threads.forEach(WorldThread::join);
    Optional<IOException> failure = Optional.ofNullable(failures.peek());
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private void force(Queue<Path> files, Queue<Path> names, Queue<IOException> failures) {
    try {
      for (Path path = files.poll(); path != null; path = files.poll()) {
        try (DiskFile file = disk.openForRead(path)) {
          file.force();
        }
      }
      for (Path folder = names.poll(); folder != null; folder = names.poll()) {
        disk.forceDirectory(folder);
      }
    } catch (IOException e) {
      failures.add(e);
    }
  }

  @Override
  public void close() throws IOException {
    for (DiskFile file : open.values()) {
      file.close();
    }
    open.clear();
  }
}
