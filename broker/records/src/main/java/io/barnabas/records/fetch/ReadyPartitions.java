package io.barnabas.records.fetch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The partitions of a fetch session that may have changed and must be read, oldest first. Each
 * change of a replica adds its partition and wakes the waiting fetch. Thread-safe; the lock is held
 * only briefly, because the threads that append and fsync take it too.
 */
final class ReadyPartitions {
  /** How many needless notifications between two reads show that the client is slow or gone. */
  static final int MAX_REPEATED_CHANGES = 1_000;

  private final ReentrantLock lock = new ReentrantLock();
  private final SequencedSet<FetchedPartition.Key> keys = new LinkedHashSet<>();
  private long changes;

  /** The changes since the last {@link #take} of partitions that were due for a read already. */
  private long repeatedChanges;

  private Runnable waiting = ReadyPartitions::doNothing;

  private static void doNothing() {}

  /**
   * The partitions removed for one read, with the change counter at that moment, by which later
   * changes are detected.
   */
  record Taken(List<FetchedPartition.Key> keys, long changes) {}

  /**
   * Marks a partition as due for a read because its replica has changed, and wakes the waiting
   * fetch.
   *
   * @return whether the partition {@link #isOverdue}
   */
  boolean changed(FetchedPartition.Key key) {
    Runnable wake;
    boolean isOverdue;
    lock.lock();
    try {
      isOverdue = !keys.add(key) && ++repeatedChanges > MAX_REPEATED_CHANGES;
      changes++;
      wake = waiting;
    } finally {
      lock.unlock();
    }
    wake.run();
    return isOverdue;
  }

  /**
   * Returns whether a partition is due for a read, and no read has followed very many changes. Any
   * waiting fetch was woken then, and the next {@link #take} returns the partition.
   */
  boolean isOverdue(FetchedPartition.Key key) {
    lock.lock();
    try {
      return repeatedChanges > MAX_REPEATED_CHANGES && keys.contains(key);
    } finally {
      lock.unlock();
    }
  }

  /** Adds partitions without waking the waiting fetch. */
  void add(Collection<FetchedPartition.Key> more) {
    lock.lock();
    try {
      keys.addAll(more);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Puts partitions at the end in the given order, even if they were added already. Otherwise busy
   * partitions, which change during each read, would always come first and fill the response.
   */
  void moveToEnd(List<FetchedPartition.Key> ordered) {
    lock.lock();
    try {
      ordered.forEach(keys::addLast);
    } finally {
      lock.unlock();
    }
  }

  /** Removes and returns all partitions. */
  Taken take() {
    lock.lock();
    try {
      List<FetchedPartition.Key> taken = new ArrayList<>(keys);
      keys.clear();
      repeatedChanges = 0;
      return new Taken(taken, changes);
    } finally {
      lock.unlock();
    }
  }

  /** Calls {@code wake} after each change, and at once if there was one after {@code since}. */
  void listen(Runnable wake, Taken since) {
    boolean late;
    lock.lock();
    try {
      waiting = wake;
      late = changes != since.changes();
    } finally {
      lock.unlock();
    }
    if (late) {
      wake.run();
    }
  }

  /** Removes this callback, unless another one has replaced it. */
  void removeListener(Runnable wake) {
    lock.lock();
    try {
      if (waiting.equals(wake)) {
        waiting = ReadyPartitions::doNothing;
      }
    } finally {
      lock.unlock();
    }
  }
}
