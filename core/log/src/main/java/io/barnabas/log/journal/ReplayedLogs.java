package io.barnabas.log.journal;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.WriteThroughFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.Uuid;

/**
 * Groups a replay's entries by log, so that each segment is opened once, and then writes several
 * logs in parallel. It creates no folders, because a missing folder means that the partition is
 * gone.
 */
final class ReplayedLogs {
  /**
   * The maximum number of replay threads. A disk needs hardly longer for that many concurrent
   * fsyncs than for one.
   */
  private static final int MAX_THREADS = 64;

  /** The bytes to replay into one log, by the base offsets of its segments. */
  private record Log(String folder, Uuid topicId, Map<Long, ReplayedBytes> segments) {}

  private final Disk disk;
  private final Path directory;
  private final FolderOwners owners;
  private final Map<String, Log> logs = new LinkedHashMap<>();
  private final Map<Path, List<Path>> fsynced = new ConcurrentHashMap<>();
  private final Queue<IOException> failures = new ConcurrentLinkedQueue<>();

  ReplayedLogs(Disk disk, Path directory, FolderOwners owners) {
    this.disk = disk;
    this.directory = directory;
    this.owners = owners;
  }

  /** Adds the next journal entry that must be replayed to its log and segment. */
  void add(JournalEntry entry, ReplayedBytes.Piece piece) {
    Log log = logs.get(entry.folder());
    if (log == null || !log.topicId.equals(entry.topicId())) {
      // An earlier topic of this name was deleted before this topic got the folder, so its entries
      // are dropped.
      log = new Log(entry.folder(), entry.topicId(), new LinkedHashMap<>(2));
      logs.put(entry.folder(), log);
    }
    log.segments.computeIfAbsent(entry.baseOffset(), _ -> new ReplayedBytes()).add(piece);
  }

  /**
   * Returns an upper bound for the extra disk space that the replay needs because writes are
   * rounded to whole blocks.
   */
  long blockPaddingBytes() {
    long segments = logs.values().stream().mapToLong(log -> log.segments.size()).sum();
    return 2 * segments * WriteThroughFile.BLOCK_BYTES;
  }

  /**
   * Writes all entries back into their segments, and fsyncs those.
   *
   * @param journal the journal files that the entries refer to
   * @param rewrites whether to write even the bytes that a segment already has
   * @return the segment files that are now durable, by folder
   */
  Map<Path, List<Path>> write(World world, List<DiskFile> journal, boolean rewrites)
      throws IOException {
    Queue<Log> left = new ConcurrentLinkedQueue<>(logs.values());
    List<WorldThread> threads = new ArrayList<>();
    for (int i = 0; i < Math.min(MAX_THREADS, logs.size()); i++) {
      ReplayWriter writer = new ReplayWriter(disk, journal, rewrites);
      threads.add(world.threads().startPlatform("barnabas-replay-" + i, () -> write(left, writer)));
    }
    threads.forEach(WorldThread::join);
    // A full disk must not hide a failed fsync of another thread.
    Optional<IOException> worst =
        failures.stream().min(Comparator.comparing(each -> each instanceof NotWrittenException));
    if (worst.isPresent()) {
      throw worst.get();
    }
    return fsynced;
  }

  private void write(Queue<Log> left, ReplayWriter writer) {
    try {
      for (Log log = left.poll(); log != null && failures.isEmpty(); log = left.poll()) {
        Path folder = directory.resolve(log.folder);
        if (owners.belongsTo(folder, log.topicId)) {
          fsynced.put(folder, writer.write(folder, log.segments));
        }
      }
    } catch (TooManyFilesException e) {
      failures.add(new NotWrittenException(directory, e));
    } catch (IOException e) {
      failures.add(e);
    } catch (RuntimeException e) {
      // Any failure to write a log must prevent the journal's removal.
      failures.add(new IOException("The journal could not be replayed", e));
    }
  }
}
