package io.barnabas.log.segment;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tracks the open segment files of a data directory, and closes those that are idle. Files are
 * closed earlier if very many are open. Thread-safe.
 */
public final class OpenFiles {
  /**
   * The number of open files above which idle files are closed early. It is half of the lowest
   * limit that operating systems set.
   */
  private static final int MAX_OPEN_FILES = 4_096;

  /** How many files are checked for idleness each time a file is opened while too many are open. */
  private static final int IDLE_CHECKS_PER_OPEN = 4;

  /** The open segment files, beginning with the file whose last idle check is longest ago. */
  private final Queue<SegmentFile> open = new ConcurrentLinkedQueue<>();

  private final AtomicInteger count = new AtomicInteger();

  void add(SegmentFile file) {
    open.add(file);
    if (count.incrementAndGet() > MAX_OPEN_FILES) {
      closeIdle(IDLE_CHECKS_PER_OPEN);
    }
  }

  /**
   * Returns the number of open segment files. It may still include files that were permanently
   * closed a moment ago.
   */
  public int count() {
    return count.get();
  }

  /** Closes the segment files that were not used since their last idle check. */
  public void closeIdle() {
    closeIdle(count.get());
  }

  private void closeIdle(int looks) {
    for (int i = 0; i < looks; i++) {
      SegmentFile file = open.poll();
      if (file == null) {
        return;
      }
      if (file.closeIfIdle()) {
        count.decrementAndGet();
      } else {
        open.add(file);
      }
    }
  }
}
