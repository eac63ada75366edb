package io.barnabas.log.segment;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The open segment files of a data directory. A file that was not used for a while is closed, and
 * earlier if very many are open. Thread-safe.
 */
public final class OpenFiles {
  /**
   * Above this number idle files are closed early. It is half of what systems allow at the least.
   */
  private static final int MOST = 4_096;

  /** So many files are checked for each one that is opened above that number. */
  private static final int LOOKS = 4;

  /** The file that was checked longest ago is the first. */
  private final Queue<SegmentFile> open = new ConcurrentLinkedQueue<>();

  private final AtomicInteger count = new AtomicInteger();

  void add(SegmentFile file) {
    open.add(file);
    if (count.incrementAndGet() > MOST) {
      closeIdle(LOOKS);
    }
  }

  /** The number of open files. It may still count files that were closed for good a moment ago. */
  public int count() {
    return count.get();
  }

  /** Closes the files that were not used since their last check. */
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
