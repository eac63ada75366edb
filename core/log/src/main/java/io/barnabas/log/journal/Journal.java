package io.barnabas.log.journal;

import io.barnabas.log.disk.WatchedDisk;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.world.Durations;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.WriteThroughFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
 * journal has files, for very large batches, and when the journal is full. An append therefore
 * never waits for the journal while it holds a lock that an fsync needs.
 */
public final class Journal {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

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

  private final WriteTurns turns;

  private final Monitor monitor;

  // The monitor guards the following fields.
  private final Map<Key, JournalledLog> logs = new HashMap<>();
  private final Deque<JournalRound> spare = new ArrayDeque<>();
  private Optional<WorldThread> writer = Optional.empty();
  private @Nullable JournalRound currentRound;
  private boolean isWriterIdle;

  /**
   * Whether the writer thread has been asked to write the current round. Written under the monitor.
   */
  private volatile boolean isWriteRequested;

  private boolean ended;

  /** The number of rounds that have been begun. Written under the monitor. */
  private volatile long rounds;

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
    this.options = options.scaledToDisk(disk.totalBytes(directory));
    this.onFailure = onFailure;
    id = world.randomness().nextLong();
    ring = new JournalRing(this.options);
    files = new JournalFiles(disk, directory, this.options, id);
    spaceManager =
        new JournalSpaceManager(
            world, options.delayMs(), files, mark, ring, this::knownLogs, this::fail);
    monitor = world.threads().newMonitor();
    turns = new WriteTurns(world.threads().newMonitor());
  }

  /**
   * Returns the journal's state for a log, and creates it if necessary. It is the same object for
   * as long as the journal may have entries of that log.
   */
  public JournalledLog stateOf(Uuid topicId, String folder) {
    monitor.lock();
    try {
      return logs.computeIfAbsent(
          new Key(topicId, folder), _ -> new JournalledLog(topicId, folder));
    } finally {
      monitor.unlock();
    }
  }

  /** Registers an open log, whose owner is notified of durable entries until {@link #close}. */
  public JournalledLog open(Uuid topicId, String folder, JournalledLog.Owner owner) {
    monitor.lock();
    try {
      JournalledLog log = stateOf(topicId, folder);
      log.open(owner);
      return log;
    } finally {
      monitor.unlock();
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
    monitor.lock();
    try {
      JournalRound round = currentRound();
      if (ended || !round.add(log.prefix, baseOffset, position, bytes)) {
        return false;
      }
      log.onEntryAdded(round, end);
      if (soon) {
        wakeWriter();
      }
      return true;
    } catch (OutOfMemoryError e) {
      // Memory outside the heap has run out. A full heap would have ended the JVM.
      return false;
    } finally {
      monitor.unlock();
    }
  }

  private JournalRound currentRound() {
    JournalRound round = currentRound;
    if (round == null) {
      round = spare.isEmpty() ? new JournalRound(options.maxRoundBytes()) : spare.pop();
      round.clear(rounds);
      rounds = round.number() + 1;
      currentRound = round;
    }
    return round;
  }

  /** Asks the journal's writer thread to write the waiting entries. Returns without waiting. */
  public void scheduleWrite() {
    if (isWriteRequested) {
      return;
    }
    monitor.lock();
    try {
      if (currentRound != null) {
        wakeWriter();
      }
    } finally {
      monitor.unlock();
    }
  }

  private void wakeWriter() {
    isWriteRequested = true;
    if (writer.isEmpty()) {
      writer = Optional.of(world.threads().startPlatform("barnabas-journal", this::runWriter));
    } else if (isWriterIdle) {
      monitor.signal();
    }
  }

  private void runWriter() {
    while (awaitWriteRequest()) {
      write();
    }
  }

  private boolean awaitWriteRequest() {
    monitor.lock();
    try {
      isWriterIdle = true;
      while (!isWriteRequested && !ended) {
        monitor.await();
      }
      isWriterIdle = false;
      return !ended;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Writes the waiting entries on the calling platform thread, unless another thread does so first.
   * When it returns, all earlier entries are durable, unless the journal has failed.
   */
  public void write() {
    if (!turns.awaitTurn(rounds)) {
      return;
    }
    JournalRound round;
    long written = 0;
    try {
      round = takeCurrentRound();
      if (round == null || !write(round)) {
        return;
      }
      written = round.number() + 1;
    } finally {
      turns.endTurn(written);
    }
    for (JournalRound.Part part : round.parts()) {
      part.notifyOwner();
    }
    recycle(round);
  }

  private @Nullable JournalRound takeCurrentRound() {
    monitor.lock();
    try {
      JournalRound taken = ended ? null : currentRound;
      currentRound = null;
      isWriteRequested = false;
      return taken;
    } finally {
      monitor.unlock();
    }
  }

  private void recycle(JournalRound round) {
    monitor.lock();
    try {
      spare.push(round);
    } finally {
      monitor.unlock();
    }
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
    long beganNanos = world.clock().nanoTime();
    place
        .file()
        .write(round.finish(id, sequence, newestRound, place.oldestRound()), place.position());
    writeTimes.add(world.clock().nanoTime() - beganNanos);
    newestRound = sequence;
    ring.onRoundWritten(round, sequence);
    if (place.position() == 0) {
      spaceManager.onFileFull();
    }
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
      while (!addInvalidationMarker(log, baseOffset, position)) {
        write();
      }
      write();
    }
    if (hasEnded()) {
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

  private boolean addInvalidationMarker(JournalledLog log, long baseOffset, int position) {
    monitor.lock();
    try {
      return ended || currentRound().add(log.prefix, baseOffset, position, NOTHING);
    } catch (OutOfMemoryError e) {
      // Memory outside the heap has run out. The buffer of a written round can be reused, so the
      // caller writes one and retries.
      return false;
    } finally {
      monitor.unlock();
    }
  }

  private boolean hasEnded() {
    monitor.lock();
    try {
      return ended;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Records that a log is closed. Its entries are kept until they are passed to {@link
   * #markFsynced}.
   */
  public void close(JournalledLog log) {
    log.close();
    long oldest = ring.oldestReplayedRound();
    monitor.lock();
    try {
      if (!log.isInJournalSince(oldest)) {
        logs.remove(new Key(log.topicId, log.folder), log);
      }
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Returns the logs that the journal tracks, after it has dropped the closed logs that have no
   * entries left.
   */
  List<JournalledLog> knownLogs() {
    long oldest = ring.oldestReplayedRound();
    monitor.lock();
    try {
      logs.values().removeIf(log -> log.owner() == null && !log.isInJournalSince(oldest));
      return new ArrayList<>(logs.values());
    } finally {
      monitor.unlock();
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
    monitor.update(() -> ended = true);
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
    Optional<WorldThread> last;
    monitor.lock();
    try {
      last = writer;
    } finally {
      monitor.unlock();
    }
    last.ifPresent(WorldThread::join);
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
