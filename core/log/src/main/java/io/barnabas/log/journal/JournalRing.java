package io.barnabas.log.journal;

import io.barnabas.log.settings.JournalOptions;
import io.barnabas.world.WriteThroughFile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * The journal's files, which are written in turn and then reused. A file becomes reusable once all
 * its entries are fsynced in their segments and a later durable round records that. Otherwise a
 * crash while the file is overwritten would leave a journal that seems to lack its beginning.
 * Thread-safe.
 */
final class JournalRing {
  /**
   * The file and position at which a round is to be written, and the oldest round that a replay
   * still needs.
   */
  record Place(WriteThroughFile file, int position, long oldestRound) {}

  /**
   * If reusing a journal file would require fsyncs of more logs than this, the ring grows instead,
   * because those fsyncs would be too small to be efficient.
   */
  private static final int MANY_LOGS = 32;

  /**
   * The ring does not grow to hold more entries than this, because each entry takes heap and time
   * during a replay. A ring of the usual size holds about as many of the smallest entries.
   */
  private static final long MAX_ENTRIES = 1 << 20;

  private final JournalOptions options;
  private final ReentrantLock lock = new ReentrantLock();

  /**
   * The files with rounds that a replay needs, the oldest first. New rounds go into the last file.
   */
  private final Deque<RingFile> used = new ArrayDeque<>();

  /** The files whose entries are all fsynced, but that no round has marked as reusable yet. */
  private final List<RingFile> unannounced = new ArrayList<>();

  /** The files that become reusable when the round that is being written is durable. */
  private final List<RingFile> announced = new ArrayList<>();

  private final Deque<RingFile> free = new ArrayDeque<>();

  /** The oldest round that a replay needs, as the header of the round being written states it. */
  private long announcedOldest = Long.MAX_VALUE;

  /** The oldest round that a replay needs, as the header of the newest durable round states it. */
  private long oldestOnDisk = Long.MAX_VALUE;

  /**
   * The oldest round that a replay needs, as the round before the newest states it. A replay begins
   * there if the newest round is corrupt, because that looks like a torn write.
   */
  private long oldestReplayed = Long.MAX_VALUE;

  /** The sequence number of the newest durable round, or 0 if there is none. */
  private long newestRound;

  /** The number of files that the ring may have now. It may have more until they are removed. */
  private int fileLimit;

  JournalRing(JournalOptions options) {
    this.options = options;
    fileLimit = options.usualFiles();
  }

  private interface Work<T> {
    T run();
  }

  private <T> T locked(Work<T> work) {
    lock.lock();
    try {
      return work.run();
    } finally {
      lock.unlock();
    }
  }

  void add(RingFile file) {
    locked(() -> free.add(file));
  }

  /**
   * Allocates space for a round in the current or the next free file. Empty if the journal is full.
   */
  Optional<Place> allocate(int bytes, long round) {
    return locked(() -> {
      reclaimFsyncedFiles();
      RingFile last = used.peekLast();
      if (last == null || !last.hasSpaceFor(bytes)) {
        last = free.poll();
        if (last == null) {
          return Optional.empty();
        }
        last.beginReuse(round);
        used.add(last);
      }
      return Optional.of(placeReleasingFiles(last, last.allocate(bytes)));
    });
  }

  /**
   * Allocates the current file's last block for an empty round that marks other files as reusable.
   * Empty if no file is waiting for that, or if the block is already used.
   */
  Optional<Place> allocateForEmptyRound() {
    return locked(() -> {
      reclaimFsyncedFiles();
      RingFile last = used.peekLast();
      return unannounced.isEmpty() || last == null || !last.hasSpaceFor(0)
          ? Optional.empty()
          : Optional.of(placeReleasingFiles(last, last.allocateLastBlock()));
    });
  }

  private Place placeReleasingFiles(RingFile file, int position) {
    announced.addAll(unannounced);
    unannounced.clear();
    announcedOldest = oldestNeededRound();
    return new Place(file.file, position, announcedOldest);
  }

  private long oldestNeededRound() {
    return used.getFirst().firstRound();
  }

  /**
   * Removes the oldest files from the used list while all their entries are fsynced. The current
   * file always stays, because it has the newest round.
   */
  private void reclaimFsyncedFiles() {
    while (used.size() > 1 && used.getFirst().isFsynced()) {
      unannounced.add(used.removeFirst());
    }
  }

  /**
   * Records that a round is durable. The files that it marked become reusable, and its own file
   * stays in use until the round's logs are fsynced.
   */
  void onRoundWritten(JournalRound round, long sequence) {
    lock.lock();
    try {
      newestRound = sequence;
      oldestReplayed = Math.min(oldestOnDisk, announcedOldest);
      oldestOnDisk = announcedOldest;
      free.addAll(announced);
      announced.clear();
      used.getLast().countEntries(round.entries());
      for (JournalRound.Part part : round.parts()) {
        part.onWrittenTo(used.getLast(), sequence);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the oldest round that a replay might read, or {@code Long.MAX_VALUE} if no round has
   * been written.
   */
  long oldestReplayedRound() {
    return locked(() -> oldestReplayed);
  }

  /** Returns the sequence number of the newest durable round, or 0 if there is none. */
  long newestRound() {
    return locked(() -> newestRound);
  }

  int size() {
    return locked(() -> used.size() + unannounced.size() + announced.size() + free.size());
  }

  /**
   * Sets how many files the ring may have, so that the given number of them can be in use. The
   * limit stays within the options' bounds.
   *
   * @return the number of files that can be in use once the ring has reached its limit
   */
  int limitToFilesInUse(long files) {
    return locked(() -> {
      long entries = used.stream().mapToLong(RingFile::entries).sum();
      // The current file does not count, because it may have only just been begun.
      long byEntries = MAX_ENTRIES * Math.max(1, used.size() - 1) / Math.max(1, entries);
      fileLimit =
          Math.clamp(
              Math.min(files, byEntries) + options.spareFiles(),
              options.usualFiles(),
              options.maxFiles());
      return maxUsedFiles(fileLimit);
    });
  }

  /**
   * Returns whether the journal should get another file, because none is free or because that would
   * avoid many small fsyncs.
   */
  boolean needsAnotherFile() {
    return locked(() -> {
      reclaimFsyncedFiles();
      return size() < fileLimit && (used.size() == size() || wouldFsyncMany());
    });
  }

  private boolean wouldFsyncMany() {
    return used.size() > maxUsedFiles(size())
        && (fileLimit > options.usualFiles() || used.getFirst().countLogsToFsync() > MANY_LOGS);
  }

  /** Returns how many of this number of files may be in use before the oldest must be freed. */
  private int maxUsedFiles(int files) {
    return Math.max(Math.max(1, files / 2), files - options.spareFiles());
  }

  /**
   * Returns the logs that must be fsynced so that enough of the journal's files become free, and
   * marks their fsyncs as requested. The list is empty if enough files are free.
   */
  List<JournalledLog> requestOverdueFsyncs() {
    return locked(() -> {
      reclaimFsyncedFiles();
      List<JournalledLog> logs = new ArrayList<>();
      int over = used.size() - maxUsedFiles(Math.min(size(), fileLimit));
      used.stream().limit(Math.max(0, over)).forEach(file -> file.requestAllFsyncs(logs));
      return logs;
    });
  }

  /**
   * Returns up to this many logs with the oldest unsynced entries, and marks their fsyncs as
   * requested. Logs whose fsync is already requested are skipped.
   */
  List<JournalledLog> requestOldestFsyncs(int maxLogs) {
    return locked(() -> {
      List<JournalledLog> logs = new ArrayList<>();
      used.forEach(file -> file.requestFurtherFsyncs(logs, maxLogs));
      return logs;
    });
  }

  /** Returns whether the ring has more files than its limit allows. */
  boolean hasSurplusFiles() {
    return locked(() -> size() > fileLimit);
  }

  /**
   * Removes and returns a free file if the ring has more files than its limit allows. Empty if a
   * replay might read each of the files.
   */
  Optional<RingFile> takeSurplusFile() {
    return locked(() -> {
      return size() > fileLimit && free.size() > 1 && free.getFirst().firstRound() < oldestReplayed
          ? Optional.of(free.remove())
          : Optional.empty();
    });
  }

  /**
   * Returns the total size of the journal files in use, which bounds the bytes that a replay would
   * write.
   */
  long usedBytes() {
    return locked(() -> (long) used.size() * options.fileBytes());
  }

  void close() {
    lock.lock();
    try {
      Stream.of(used, unannounced, announced, free)
          .flatMap(Collection::stream)
          .forEach(RingFile::close);
      used.clear();
      unannounced.clear();
      announced.clear();
      free.clear();
    } finally {
      lock.unlock();
    }
  }
}
