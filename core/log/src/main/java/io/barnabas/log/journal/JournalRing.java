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
 * The files of a journal, which are used one after the other and again. A file is free once the
 * logs' own files have all that is in it, and a later round on the disk says so: else a crash while
 * it is overwritten would leave a journal that seems to lack its beginning. Thread-safe.
 */
final class JournalRing {
  /** Where a round goes. */
  record Place(WriteThroughFile file, int position, long oldestRound) {}

  /** An fsync of each of more logs than this would be so small that a longer ring is cheaper. */
  private static final int MANY_LOGS = 32;

  private final JournalOptions options;
  private final ReentrantLock lock = new ReentrantLock();

  /** The files with rounds that a replay needs, the oldest first. The last file is written to. */
  private final Deque<RingFile> used = new ArrayDeque<>();

  /** The files that no round has announced as free yet. */
  private final List<RingFile> unannounced = new ArrayList<>();

  /** The files that the round being written announces as free. */
  private final List<RingFile> announced = new ArrayList<>();

  private final Deque<RingFile> free = new ArrayDeque<>();

  /** The oldest round that is needed by the round that is being written. */
  private long announcedOldest = Long.MAX_VALUE;

  /** The oldest needed round, as the newest round on the disk names it. */
  private long oldestOnDisk = Long.MAX_VALUE;

  /**
   * The same, as the round before names it. A replay begins there if the newest round is corrupt,
   * because that looks like a torn write.
   */
  private long oldestReplayed = Long.MAX_VALUE;

  /** The newest round on the disk; 0 if there is none. */
  private long newestRound;

  JournalRing(JournalOptions options) {
    this.options = options;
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

  /** Finds space for a round; empty if there is none now. */
  Optional<Place> place(int bytes, long round) {
    return locked(() -> {
      reclaim();
      RingFile last = used.peekLast();
      if (last == null || !last.hasRoom(bytes)) {
        last = free.poll();
        if (last == null) {
          return Optional.empty();
        }
        last.begin(round);
        used.add(last);
      }
      return Optional.of(announcing(last, last.take(bytes)));
    });
  }

  /**
   * Finds space for a round without entries, whose only use is to call files free; empty if that is
   * no use now.
   */
  Optional<Place> placeForAnnouncement() {
    return locked(() -> {
      reclaim();
      RingFile last = used.peekLast();
      return unannounced.isEmpty() || last == null || !last.hasRoom(0)
          ? Optional.empty()
          : Optional.of(announcing(last, last.takeLast()));
    });
  }

  private Place announcing(RingFile file, int position) {
    announced.addAll(unannounced);
    unannounced.clear();
    announcedOldest = oldest();
    return new Place(file.file, position, announcedOldest);
  }

  private long oldest() {
    return used.getFirst().firstRound();
  }

  /** The file that is written to stays, as the newest round is in it. */
  private void reclaim() {
    while (used.size() > 1 && used.getFirst().isFsynced()) {
      unannounced.add(used.removeFirst());
    }
  }

  /**
   * A round is on the disk. The files that it announced are free, and its logs have to be fsynced
   * some time.
   */
  void written(JournalRound round, long sequence) {
    lock.lock();
    try {
      newestRound = sequence;
      oldestReplayed = Math.min(oldestOnDisk, announcedOldest);
      oldestOnDisk = announcedOldest;
      free.addAll(announced);
      announced.clear();
      for (JournalRound.Part part : round.parts()) {
        part.writtenTo(used.getLast(), sequence);
      }
    } finally {
      lock.unlock();
    }
  }

  /** The round from which on a replay may read all; above all rounds if there is none. */
  long oldestRound() {
    return locked(() -> oldestReplayed);
  }

  /** The newest round on the disk; 0 if there is none. */
  long newestRound() {
    return locked(() -> newestRound);
  }

  int size() {
    return locked(() -> used.size() + unannounced.size() + announced.size() + free.size());
  }

  /** Whether there should be another file, because none is free or that spares many fsyncs. */
  boolean wantsMore() {
    return locked(() -> {
      reclaim();
      return size() < options.mostFiles() && (used.size() == size() || wouldFsyncMany());
    });
  }

  private boolean wouldFsyncMany() {
    return used.size() > mostUsed() && used.getFirst().unflushed().size() > MANY_LOGS;
  }

  private int mostUsed() {
    return Math.max(1, size() / 2);
  }

  /** The logs to fsync so that half of the journal's space is free; none if it is. */
  List<JournalledLog> toFsync() {
    return locked(() -> {
      reclaim();
      List<JournalledLog> logs = new ArrayList<>();
      int over = used.size() - mostUsed();
      for (RingFile file : used) {
        if (over-- <= 0) {
          break;
        }
        logs.addAll(file.unflushed());
      }
      return logs;
    });
  }

  /** The bytes that a replay may have to write. */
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
