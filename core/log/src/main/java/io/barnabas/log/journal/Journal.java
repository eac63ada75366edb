package io.barnabas.log.journal;

import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.world.Durations;
import io.barnabas.world.World;
import io.barnabas.world.WriteThroughFile;
import io.barnabas.world.concurrent.Mutex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log of one data directory. Logs add the bytes that they have just appended to
 * their segments. One write makes all waiting entries durable, and each log is then notified of its
 * new durable end. Thread-safe.
 *
 * <p>If the journal refuses a log's bytes, the segment is fsynced instead. That happens before the
 * journal has files, for very large batches, and when too many rounds wait to be written. An append
 * therefore never waits for the journal while it holds a lock that an fsync needs. It can {@link
 * #awaitSpace wait for space} before it takes that lock.
 */
public final class Journal {
  /**
   * Notifying this many logs takes longer than waking another writer thread, which then writes the
   * next round meanwhile.
   */
  private static final int MANY_LOGS = 32;

  private record Key(Uuid topicId, String folder) {}

  private final World world;
  private final JournalOptions options;
  private final WatchedDisk disk;
  private final JournalRing ring;
  private final JournalFiles files;
  private final JournalSpaceManager spaceManager;
  private final Consumer<IOException> onFailure;
  private final long id;
  private final Durations writeTimes;
  private final RoundQueue rounds;
  private final WriteTurns turns;
  private final WriterThreads writers;
  private final Mutex logsLock = new Mutex();

  /** The logs that are open or may have entries in the journal. Guarded by {@link #logsLock}. */
  private final Map<Key, JournalledLog> logs = new HashMap<>();

  /**
   * The empty round that marks journal files as reusable. It is allocated in advance, because a
   * full journal cannot continue without it. Only the thread with the write turn uses it.
   */
  private final JournalRound emptyRound = new JournalRound(WriteThroughFile.BLOCK_BYTES);

  /**
   * The sequence number of the newest durable round. Only the thread with the write turn uses it.
   */
  private long newestRound;

  /**
   * Creates a journal without files. They are created when the first log needs them.
   *
   * @param disk a disk on which this directory has no files of another journal
   * @param mark records in the directory that it has a journal
   * @param onFailure is notified of an I/O error, and must not block
   */
  public Journal(
      World world,
      WatchedDisk disk,
      Path directory,
      JournalOptions options,
      JournalMarker mark,
      Consumer<IOException> onFailure)
      throws IOException {
    this.world = world;
    this.disk = disk;
    writeTimes = world.counters().durations("journal-write-time");
    this.options =
        options.scaledToDisk(disk.totalBytes(directory)).scaledToHeap(world.heap().heapBytes());
    this.onFailure = onFailure;
    id = world.randomness().nextLong();
    ring = new JournalRing(this.options);
    files = new JournalFiles(disk, directory, this.options, id);
    rounds = new RoundQueue(world, this.options.maxRoundBytes());
    writers = new WriterThreads(world.threads(), this::writeOnWriterThread);
    spaceManager =
        new JournalSpaceManager(
            world, files, mark, ring, this::knownLogs, this::scheduleRound, this::fail);
    turns = new WriteTurns(world.threads().newMonitor());
  }

  /**
   * Returns the journal's state for a log, and creates it if necessary. It is the same object for
   * as long as the journal may have entries of that log.
   */
  public JournalledLog stateOf(Uuid topicId, String folder) {
    logsLock.lock();
    try {
      return logs.computeIfAbsent(
          new Key(topicId, folder), _ -> new JournalledLog(topicId, folder));
    } finally {
      logsLock.unlock();
    }
  }

  /** Registers an open log, whose owner is notified of durable entries until {@link #close}. */
  public JournalledLog open(Uuid topicId, String folder, JournalledLog.Owner owner) {
    logsLock.lock();
    try {
      JournalledLog log = stateOf(topicId, folder);
      log.open(owner);
      return log;
    } finally {
      logsLock.unlock();
    }
  }

  /**
   * Adds bytes that were just appended to a segment to the current round. The caller holds the
   * log's lock.
   *
   * @param end the log's end including these bytes
   * @param soon whether the journal's writer thread writes the round. Otherwise the caller calls
   *     {@link #write}
   * @return false if the journal cannot accept the bytes now, so that the segment must be fsynced
   */
  public boolean add(
      JournalledLog log,
      long baseOffset,
      int position,
      ByteBuffer bytes,
      JournalledLog.End end,
      boolean soon) {
    if (options.isNone() || !spaceManager.isReady()) {
      return false;
    }
    boolean isAdded = rounds.add(log, baseOffset, position, bytes, end);
    // A full round gains nothing from waiting until its callers have finished their appends.
    if ((isAdded && soon) || rounds.size() > 1) {
      writers.requestWrite();
    }
    return isAdded;
  }

  /**
   * Waits while appends arrive faster than the journal can write them, because they would otherwise
   * each cause an fsync. It does not wait for a journal that has stalled. The caller must hold no
   * lock of a log, and must not be a callback of the journal.
   */
  public void awaitSpace() {
    rounds.awaitSpace();
  }

  /** Asks the journal's writer thread to write the waiting entries. Returns without waiting. */
  public void scheduleWrite() {
    if (rounds.size() > 0) {
      writers.requestWrite();
    }
  }

  /** Asks the writer thread to write a round, even if no entry is waiting. */
  private void scheduleRound() {
    rounds.beginRoundIfEmpty();
    scheduleWrite();
  }

  /**
   * Writes the waiting entries on the calling platform thread, unless another thread does so first.
   * When it returns, all earlier entries are durable, unless the journal has failed.
   */
  public void write() {
    long wanted = rounds.begunRounds();
    for (JournalRound round = writeOldest(wanted); round != null; round = writeOldest(wanted)) {
      notifyOwnersAndRecycle(round);
    }
  }

  private void writeOnWriterThread() {
    long wanted = rounds.begunRounds();
    JournalRound round = writeOldest(wanted);
    if (round == null) {
      return;
    }
    if (round.number() + 1 < wanted) {
      writers.requestWrite();
    }
    if (round.parts().size() < MANY_LOGS) {
      notifyOwnersAndRecycle(round);
    } else {
      writers.runWithoutDelayingWrites(() -> notifyOwnersAndRecycle(round));
    }
  }

  /**
   * Writes the oldest waiting round, and returns it. Returns null if the wanted number of rounds is
   * durable, or if the journal has stopped or failed.
   */
  private @Nullable JournalRound writeOldest(long wantedRounds) {
    if (!turns.awaitTurn(wantedRounds)) {
      return null;
    }
    long written = 0;
    try {
      JournalRound round = rounds.takeOldest();
      if (round == null || !write(round)) {
        return null;
      }
      written = round.number() + 1;
      return round;
    } finally {
      turns.endTurn(written);
    }
  }

  private void notifyOwnersAndRecycle(JournalRound round) {
    for (JournalRound.Part part : round.parts()) {
      part.notifyOwner();
    }
    rounds.recycle(round);
  }

  /**
   * Writes a round, and first waits for space if the journal is full. Returns false if the journal
   * has stopped or failed.
   */
  private boolean write(JournalRound round) {
    try {
      Optional<JournalRing.Place> place = ring.allocate(round.blockBytes(), newestRound + 1);
      while (place.isEmpty()) {
        if (!releaseFsyncedFiles() && !disk.measureWait(spaceManager::awaitSpace)) {
          return false;
        }
        place = ring.allocate(round.blockBytes(), newestRound + 1);
      }
      write(round, place.get());
      return true;
    } catch (IOException e) {
      fail(e);
      return false;
    }
  }

  private void fail(IOException cause) {
    stopAcceptingEntries();
    onFailure.accept(cause);
  }

  private void write(JournalRound round, JournalRing.Place place) throws IOException {
    long sequence = newestRound + 1;
    int bytes = round.blockBytes();
    long beganNanos = world.clock().nanoTime();
    place
        .file()
        .write(round.finish(id, sequence, newestRound, place.oldestRound()), place.position());
    writeTimes.add(world.clock().nanoTime() - beganNanos);
    newestRound = sequence;
    ring.onRoundWritten(round, sequence);
    spaceManager.onRoundWritten(place.position(), bytes);
  }

  /**
   * Writes an empty round that marks fully fsynced journal files as reusable. Returns false if
   * there are none.
   */
  private boolean releaseFsyncedFiles() throws IOException {
    Optional<JournalRing.Place> place = ring.allocateForEmptyRound();
    if (place.isPresent()) {
      emptyRound.clear(0);
      write(emptyRound, place.get());
    }
    return place.isPresent();
  }

  /**
   * Records that a log's entries up to this number are no longer needed, because its segments are
   * fsynced or deleted.
   *
   * @param entry the result of {@link JournalledLog#newestEntry} before the fsync began
   */
  public void markFsynced(JournalledLog log, long entry) {
    log.markFsynced(entry);
    spaceManager.onLogFsynced();
  }

  /**
   * Durably invalidates a log's entries before a segment and position, so that a replay does not
   * write them. Call this before anything but an append changes the log's files. The caller must
   * hold no lock that an fsync needs, unless it has already passed all of the log's entries to
   * {@link #markFsynced}.
   *
   * @throws IOException if the journal has failed
   */
  public void invalidateEntries(JournalledLog log, long baseOffset, int position)
      throws IOException {
    if (!log.isInJournalSince(ring.oldestReplayedRound())) {
      return;
    }
    for (int copy = 0; copy < JournalEntry.INVALIDATION_MARKER_COPIES; copy++) {
      // Writing the waiting rounds makes space, even if no memory is left for another round.
      while (!rounds.addInvalidationMarker(log, baseOffset, position) && !rounds.hasEnded()) {
        write();
      }
      write();
    }
    if (rounds.hasEnded()) {
      throw new IOException("The journal has failed");
    }
  }

  /**
   * Fsyncs the segments of a closed log, and then durably invalidates all of its journal entries.
   * This precedes reloading the log, because the load may truncate it.
   */
  public void fsyncAndInvalidate(JournalledLog closed) throws IOException {
    if (!closed.isFsynced()) {
      files.fsyncSegments(closed);
      spaceManager.onLogFsynced();
    }
    invalidateEntries(closed, Long.MAX_VALUE, 0);
  }

  /**
   * Records that a log is closed. Its entries are kept until they are passed to {@link
   * #markFsynced}.
   */
  public void close(JournalledLog log) {
    log.close();
    long oldest = ring.oldestReplayedRound();
    logsLock.lock();
    try {
      if (!log.isInJournalSince(oldest)) {
        logs.remove(new Key(log.topicId, log.folder), log);
      }
    } finally {
      logsLock.unlock();
    }
  }

  /**
   * Returns the logs that the journal tracks, after it has dropped the closed logs that have no
   * entries left.
   */
  List<JournalledLog> knownLogs() {
    long oldest = ring.oldestReplayedRound();
    logsLock.lock();
    try {
      logs.values().removeIf(log -> log.owner() == null && !log.isInJournalSince(oldest));
      return new ArrayList<>(logs.values());
    } finally {
      logsLock.unlock();
    }
  }

  /** Returns an upper bound for the bytes that a replay would have to write into segments. */
  public long usedBytes() {
    return ring.usedBytes();
  }

  /**
   * Stops accepting and writing entries. Logs are no longer fsynced from this point, so the journal
   * could not free any space.
   */
  public void stopAcceptingEntries() {
    rounds.end();
    writers.end();
    spaceManager.end();
  }

  /**
   * Stops accepting entries, and waits until the journal's threads have ended. The files stay for a
   * replay.
   *
   * @see #removeIfFsynced
   */
  public void stop() {
    stopAcceptingEntries();
    spaceManager.join();
    writers.join();
    var _ = turns.awaitTurn(Long.MAX_VALUE);
    try {
      ring.close();
    } finally {
      turns.endTurn(0);
    }
  }

  /**
   * Deletes the journal's files after {@link #stop}, if all entries are fsynced in their segments.
   * Otherwise the next startup replays them.
   *
   * @return whether the journal was deleted
   */
  public boolean removeIfFsynced() throws IOException {
    boolean isNeeded = !knownLogs().stream().allMatch(JournalledLog::isFsynced);
    if (!isNeeded) {
      spaceManager.removeFiles();
    }
    return !isNeeded;
  }
}
