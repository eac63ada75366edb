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
 * The journal of one data directory. Logs add the bytes that they have just appended to their own
 * files. One write brings all that waits to the disk, and then each log hears how far it is there.
 *
 * <p>A log whose bytes the journal does not take has its file fsynced instead: while there is no
 * journal yet, for very large batches, and when the journal is full. So no append waits for the
 * journal with a lock that an fsync needs. Thread-safe.
 */
public final class Journal {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  private record Key(Uuid topicId, String folder) {}

  private final World world;
  private final JournalOptions options;
  private final WatchedDisk disk;
  private final JournalRing ring;
  private final JournalFiles files;
  private final JournalSpaceManager keeper;
  private final Consumer<IOException> onFailure;
  private final long id;
  private final Durations writeTimes;

  private final WriteTurns turns;

  private final Monitor monitor;

  // Under the monitor.
  private final Map<Key, JournalledLog> logs = new HashMap<>();
  private final Deque<JournalRound> spare = new ArrayDeque<>();
  private Optional<WorldThread> writer = Optional.empty();
  private @Nullable JournalRound filling;
  private boolean isWriterIdle;

  /** Written under the monitor: whether the writer is to take the round that is filling. */
  private volatile boolean isUrgent;

  private boolean ended;

  /** Written under the monitor: how many rounds were begun. */
  private volatile long rounds;

  /** Used in a turn. It is made beforehand, because a full journal cannot do without it. */
  private final JournalRound announcement = new JournalRound(WriteThroughFile.BLOCK_BYTES);

  /** The newest round on the disk. Used in a turn. */
  private long newestRound;

  /**
   * A journal without files. It makes them when the first log needs them.
   *
   * @param disk has none of another journal in this directory
   * @param mark says in the directory that it has a journal
   * @param onFailure hears of an error of the disk; must not block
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
    this.options = options.onDisk(disk.totalBytes(directory));
    this.onFailure = onFailure;
    id = world.randomness().nextLong();
    ring = new JournalRing(this.options);
    files = new JournalFiles(disk, directory, this.options, id);
    keeper =
        new JournalSpaceManager(
            world, options.delayMs(), files, mark, ring, this::knownLogs, this::fail);
    monitor = world.threads().newMonitor();
    turns = new WriteTurns(world.threads().newMonitor());
  }

  /**
   * The journal's state for a log. It is the same object for as long as the journal may have
   * entries of this log.
   */
  public JournalledLog log(Uuid topicId, String folder) {
    monitor.lock();
    try {
      return logs.computeIfAbsent(
          new Key(topicId, folder), _ -> new JournalledLog(topicId, folder));
    } finally {
      monitor.unlock();
    }
  }

  /** A log is open from now on, until {@link #close}. */
  public JournalledLog open(Uuid topicId, String folder, JournalledLog.Owner owner) {
    monitor.lock();
    try {
      JournalledLog log = log(topicId, folder);
      log.open(owner);
      return log;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Takes bytes that were just appended to a segment. The caller holds the log's lock.
   *
   * @param end the log's end with them
   * @param soon whether the journal's own thread writes them; else the caller calls {@link #write}
   * @return false if the journal cannot take them now
   */
  public boolean add(
      JournalledLog log,
      long baseOffset,
      int position,
      ByteBuffer bytes,
      JournalledLog.End end,
      boolean soon) {
    if (options.isNone() || !keeper.isReady()) {
      return false;
    }
    monitor.lock();
    try {
      JournalRound round = filling();
      if (ended || !round.add(log.prefix, baseOffset, position, bytes)) {
        return false;
      }
      log.added(round, end);
      if (soon) {
        hurry();
      }
      return true;
    } catch (OutOfMemoryError e) {
      // This is memory outside the heap: the JVM ends if its heap is full.
      return false;
    } finally {
      monitor.unlock();
    }
  }

  private JournalRound filling() {
    JournalRound round = filling;
    if (round == null) {
      round = spare.isEmpty() ? new JournalRound(options.mostRoundBytes()) : spare.pop();
      round.clear(rounds);
      rounds = round.number() + 1;
      filling = round;
    }
    return round;
  }

  /** Has the journal's own thread write the entries that are not on the disk yet. */
  public void writeSoon() {
    if (isUrgent) {
      return;
    }
    monitor.lock();
    try {
      if (filling != null) {
        hurry();
      }
    } finally {
      monitor.unlock();
    }
  }

  private void hurry() {
    isUrgent = true;
    if (writer.isEmpty()) {
      writer = Optional.of(world.threads().startPlatform("barnabas-journal", this::run));
    } else if (isWriterIdle) {
      monitor.signal();
    }
  }

  private void run() {
    while (awaitUrgent()) {
      write();
    }
  }

  private boolean awaitUrgent() {
    monitor.lock();
    try {
      isWriterIdle = true;
      while (!isUrgent && !ended) {
        monitor.await();
      }
      isWriterIdle = false;
      return !ended;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Writes the waiting entries on this thread, unless another one does so first. When it returns,
   * all earlier entries are on the disk, unless the journal has failed. Only for platform threads.
   */
  public void write() {
    if (!turns.take(rounds)) {
      return;
    }
    JournalRound round;
    long written = 0;
    try {
      round = take();
      if (round == null || !write(round)) {
        return;
      }
      written = round.number() + 1;
    } finally {
      turns.end(written);
    }
    for (JournalRound.Part part : round.parts()) {
      part.acknowledge();
    }
    giveBack(round);
  }

  private @Nullable JournalRound take() {
    monitor.lock();
    try {
      JournalRound taken = ended ? null : filling;
      filling = null;
      isUrgent = false;
      return taken;
    } finally {
      monitor.unlock();
    }
  }

  private void giveBack(JournalRound round) {
    monitor.lock();
    try {
      spare.push(round);
    } finally {
      monitor.unlock();
    }
  }

  /** Whether the round is on the disk; if not, the journal has ended. */
  private boolean write(JournalRound round) {
    try {
      Optional<JournalRing.Place> place = ring.place(round.blockBytes(), newestRound + 1);
      while (place.isEmpty()) {
        if (!announce() && !disk.await(keeper::awaitSpace)) {
          return false;
        }
        place = ring.place(round.blockBytes(), newestRound + 1);
      }
      write(round, place.get());
      return true;
    } catch (IOException e) {
      fail(e);
      return false;
    }
  }

  private void fail(IOException cause) {
    end();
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
    ring.written(round, sequence);
    if (place.position() == 0) {
      keeper.look();
    }
  }

  /** Calls files free that no log needs any more; false if there are none. */
  private boolean announce() throws IOException {
    Optional<JournalRing.Place> place = ring.placeForAnnouncement();
    if (place.isPresent()) {
      announcement.clear(0);
      write(announcement, place.get());
    }
    return place.isPresent();
  }

  /**
   * The log's own files have all up to an entry on the disk, or they are not wanted any more.
   *
   * @param entry from {@link JournalledLog#newestEntry} before the files were fsynced
   */
  public void fsynced(JournalledLog log, long entry) {
    log.fsynced(entry);
    keeper.hasFsynced();
  }

  /**
   * Keeps a replay from writing a log's entries for segments and positions before these. Call it
   * before anything but an append changes the log's files. When it returns, a crash does not change
   * that. The caller must hold no lock that fsyncing needs, unless {@link #fsynced} was told of all
   * entries of this log.
   *
   * @throws IOException if the journal has failed
   */
  public void forget(JournalledLog log, long baseOffset, int position) throws IOException {
    if (!log.isInJournalSince(ring.oldestRound())) {
      return;
    }
    for (int copy = 0; copy < JournalEntry.FORGETTING_COPIES; copy++) {
      while (!addForgetting(log, baseOffset, position)) {
        write();
      }
      write();
    }
    if (hasEnded()) {
      throw new IOException("The journal has failed");
    }
  }

  /**
   * Like {@link #forget}, for all entries of a closed log that is to be loaded again: the load may
   * truncate it. Its files are fsynced first.
   */
  public void settle(JournalledLog closed) throws IOException {
    if (!closed.isFsynced()) {
      files.fsync(closed);
      keeper.hasFsynced();
    }
    forget(closed, Long.MAX_VALUE, 0);
  }

  private boolean addForgetting(JournalledLog log, long baseOffset, int position) {
    monitor.lock();
    try {
      return ended || filling().add(log.prefix, baseOffset, position, NOTHING);
    } catch (OutOfMemoryError e) {
      // Outside the heap. A round that has been written brings its memory back.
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

  /** Notes that a log is closed. Its entries are needed until {@link #fsynced}. */
  public void close(JournalledLog log) {
    log.close();
    long oldest = ring.oldestRound();
    monitor.lock();
    try {
      if (!log.isInJournalSince(oldest)) {
        logs.remove(new Key(log.topicId, log.folder), log);
      }
    } finally {
      monitor.unlock();
    }
  }

  /** The known logs, except closed logs without entries. */
  List<JournalledLog> knownLogs() {
    long oldest = ring.oldestRound();
    monitor.lock();
    try {
      logs.values().removeIf(log -> log.owner() == null && !log.isInJournalSince(oldest));
      return new ArrayList<>(logs.values());
    } finally {
      monitor.unlock();
    }
  }

  /** The bytes that a replay may have to write into the logs' files. */
  public long usedBytes() {
    return ring.usedBytes();
  }

  /** Takes and writes nothing more: no log is fsynced any more, so there would be no space. */
  public void end() {
    monitor.update(() -> ended = true);
    keeper.end();
  }

  /**
   * Takes nothing more and ends the threads. The journal's files stay for a replay.
   *
   * @see #remove
   */
  public void stop() {
    end();
    keeper.join();
    Optional<WorldThread> last;
    monitor.lock();
    try {
      last = writer;
    } finally {
      monitor.unlock();
    }
    last.ifPresent(WorldThread::join);
    var _ = turns.take(Long.MAX_VALUE);
    try {
      ring.close();
    } finally {
      turns.end(0);
    }
  }

  /**
   * Removes the journal, after {@link #stop}, if all logs' own files have all of it. Else the next
   * start replays it.
   *
   * @return whether it is removed
   */
  public boolean remove() throws IOException {
    boolean isNeeded = !knownLogs().stream().allMatch(JournalledLog::isFsynced);
    if (!isNeeded) {
      keeper.removeFiles();
    }
    return !isNeeded;
  }
}
