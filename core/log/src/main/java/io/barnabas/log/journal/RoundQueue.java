package io.barnabas.log.journal;

import io.barnabas.world.Clock;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The rounds that wait to be written. Entries are added to the newest round, and a full round is
 * followed by another, up to a limit. Thread-safe.
 */
final class RoundQueue {
  /**
   * The maximum number of waiting rounds. Appends wait for space once the last of them is begun,
   * which leaves that round for the appends that cannot wait.
   */
  static final int MAX_ROUNDS = 4;

  /**
   * Appends stop waiting for space if the queue has been full for this long. A hung disk then
   * cannot hold up a connection's requests for other disks.
   */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  private final int maxRoundBytes;
  private final Clock clock;
  private final Monitor monitor;

  // The monitor guards the following fields.
  private final Deque<JournalRound> waiting = new ArrayDeque<>();
  private final Deque<JournalRound> spare = new ArrayDeque<>();
  private long fullSinceNanos;

  // The following fields are written under the monitor.
  private volatile int size;
  private volatile long begunRounds;
  private volatile boolean ended;

  RoundQueue(World world, int maxRoundBytes) {
    this.maxRoundBytes = maxRoundBytes;
    clock = world.clock();
    monitor = world.threads().newMonitor();
  }

  /**
   * Adds bytes of a log to the newest round. Returns false if the queue has ended or has no space
   * for them.
   */
  boolean add(
      JournalledLog log, long baseOffset, int position, ByteBuffer bytes, JournalledLog.End end) {
    monitor.lock();
    try {
      JournalRound round = addEntry(log, baseOffset, position, bytes);
      if (round != null) {
        log.onEntryAdded(round, end);
      }
      return round != null;
    } finally {
      monitor.unlock();
    }
  }

  /** Adds an invalidation marker. Returns false if the queue has ended or has no space for it. */
  boolean addInvalidationMarker(JournalledLog log, long baseOffset, int position) {
    return monitor.locked(() -> addEntry(log, baseOffset, position, NOTHING) != null);
  }

  /** Returns the round to which the entry was added, or null if none can take it. */
  private @Nullable JournalRound addEntry(
      JournalledLog log, long baseOffset, int position, ByteBuffer bytes) {
    JournalRound round =
        roundWithSpaceFor((long) log.prefix.length + JournalEntry.PLACE_BYTES + bytes.remaining());
    if (round != null) {
      round.add(log.prefix, baseOffset, position, bytes);
    }
    return round;
  }

  /** Begins a round without entries, unless a round is waiting already. */
  void beginRoundIfEmpty() {
    monitor.runLocked(() -> roundWithSpaceFor(0));
  }

  private @Nullable JournalRound roundWithSpaceFor(long entryBytes) {
    if (ended || JournalRound.HEADER_BYTES + entryBytes > maxRoundBytes) {
      return null;
    }
    try {
      JournalRound newest = waiting.peekLast();
      if (newest != null && newest.ensureCapacity(entryBytes)) {
        return newest;
      }
      if (waiting.size() == MAX_ROUNDS) {
        return null;
      }
      JournalRound begun = beginRound();
      return begun.ensureCapacity(entryBytes) ? begun : null;
    } catch (OutOfMemoryError e) {
      // Memory outside the heap has run out. A full heap would have ended the JVM.
      return null;
    }
  }

  private JournalRound beginRound() {
    JournalRound round = spare.isEmpty() ? new JournalRound(maxRoundBytes) : spare.pop();
    round.clear(begunRounds);
    waiting.add(round);
    begunRounds = round.number() + 1;
    size = waiting.size();
    if (size == MAX_ROUNDS) {
      fullSinceNanos = clock.nanoTime();
    }
    return round;
  }

  /** Waits while the queue is full, unless the journal has stalled or ended. */
  void awaitSpace() {
    if (size < MAX_ROUNDS) {
      return;
    }
    monitor.lock();
    try {
      while (size == MAX_ROUNDS && !ended && clock.nanoTime() - fullSinceNanos < MAX_WAIT_NANOS) {
        var _ = monitor.awaitUntil(fullSinceNanos + MAX_WAIT_NANOS);
      }
    } finally {
      monitor.unlock();
    }
  }

  /** Returns the number of waiting rounds. All but the newest of them are full. */
  int size() {
    return size;
  }

  /** Returns how many rounds have been begun. Their numbers count from 0. */
  long begunRounds() {
    return begunRounds;
  }

  /** Removes the oldest waiting round. Returns null if there is none, or the queue has ended. */
  @Nullable JournalRound takeOldest() {
    monitor.lock();
    try {
      JournalRound oldest = ended ? null : waiting.poll();
      if (size == MAX_ROUNDS) {
        monitor.signalAll();
      }
      size = waiting.size();
      return oldest;
    } finally {
      monitor.unlock();
    }
  }

  /** Returns a written round, whose buffer is used again. */
  void recycle(JournalRound round) {
    monitor.lock();
    try {
      spare.push(round);
    } finally {
      monitor.unlock();
    }
  }

  /** Refuses all further entries. The waiting rounds are never written. */
  void end() {
    monitor.update(() -> ended = true);
  }

  boolean hasEnded() {
    return ended;
  }
}
