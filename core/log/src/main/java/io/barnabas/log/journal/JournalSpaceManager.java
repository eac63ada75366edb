package io.barnabas.log.journal;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.world.RareLog;
import io.barnabas.world.Signal;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.concurrent.Mutex;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps space available in the journal: it creates the journal's files, and requests fsyncs of the
 * logs whose entries occupy them. Its thread starts when the first log needs the journal.
 * Thread-safe.
 */
final class JournalSpaceManager {
  private static final Logger LOG = LoggerFactory.getLogger(JournalSpaceManager.class);

  /**
   * The time without new journal entries after which a log's segments are fsynced, so that they can
   * be closed.
   */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * The delay before another attempt to create a journal file after the disk had no space for it.
   */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final World world;
  private final int delayMs;
  private final JournalFiles files;
  private final JournalMarker mark;
  private final JournalRing ring;
  private final Supplier<List<JournalledLog>> logs;
  private final Consumer<IOException> onFailure;
  private final Signal work;
  private final Signal spaceFreed;
  private final RareLog complaints;
  private final Mutex lock = new Mutex();

  // The lock guards the following fields.
  private Optional<WorldThread> thread = Optional.empty();
  private boolean ended;

  private volatile boolean begun;
  private volatile boolean ready;

  /**
   * Creates the manager without starting its thread.
   *
   * @param delayMs how long after the first use the journal's files are created
   * @param logs supplies the logs that have journal entries, or may get some
   * @param onFailure is notified of an I/O error, and ends the journal
   */
  JournalSpaceManager(
      World world,
      int delayMs,
      JournalFiles files,
      JournalMarker mark,
      JournalRing ring,
      Supplier<List<JournalledLog>> logs,
      Consumer<IOException> onFailure) {
    this.onFailure = onFailure;
    this.world = world;
    this.delayMs = delayMs;
    this.files = files;
    this.mark = mark;
    this.ring = ring;
    this.logs = logs;
    work = new Signal(world);
    spaceFreed = new Signal(world);
    complaints = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(10), 1);
  }

  /**
   * Returns whether the journal has its first files. The first call starts the thread that creates
   * them.
   */
  boolean isReady() {
    if (!begun) {
      startThread();
    }
    return ready;
  }

  private void startThread() {
    lock.lock();
    try {
      if (!begun && !ended) {
        thread = Optional.of(world.threads().startPlatform("barnabas-journal-keeper", this::run));
      }
      begun = true;
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    work.sleepUnlessClosed(TimeUnit.MILLISECONDS.toNanos(delayMs));
    while (!ready && !work.isClosed()) {
      if (!tryCreateFile()) {
        work.sleepUnlessClosed(RETRY_NANOS);
      }
    }
    long idleNanos = world.clock().nanoTime() + IDLE_NANOS;
    while (!work.isClosed()) {
      work.pause(Math.max(0, idleNanos - world.clock().nanoTime()));
      if (idleNanos - world.clock().nanoTime() <= 0) {
        logs.get().stream().filter(JournalledLog::pollIdle).forEach(this::fsync);
        writeCheckpointFile();
        idleNanos = world.clock().nanoTime() + IDLE_NANOS;
      }
      addFilesIfNeeded();
      ring.logsToFsync().forEach(this::fsync);
    }
  }

  private void addFilesIfNeeded() {
    while (!work.isClosed() && ring.needsAnotherFile()) {
      if (!tryCreateFile()) {
        LOG.debug("The journal stays as small as it is for now");
        return;
      }
    }
  }

  private void fsync(JournalledLog log) {
    if (work.isClosed()) {
      return;
    }
    JournalledLog.Owner owner = log.owner();
    if (owner != null) {
      owner.scheduleFsync();
      return;
    }
    try {
      files.fsyncInBackground(log);
      spaceFreed.wake();
    } catch (NoSuchFileException | TooManyFilesException e) {
      // The log's folder may have been renamed meanwhile. The journal keeps the log's entries.
      LOG.info("The fsync of {} is postponed: {}", log.folder, e.getMessage());
    } catch (IOException e) {
      // The fsync is not retried: a second one would succeed without writing, and release the log's
      // entries.
      onFailure.accept(e);
    }
  }

  private void writeCheckpointFile() {
    try {
      if (!work.isClosed()) {
        files.writeCheckpoint(ring.size(), ring.newestRound());
      }
    } catch (NotWrittenException e) {
      LOG.debug("The journal's checkpoint is written later: {}", e.getMessage());
    } catch (IOException e) {
      onFailure.accept(e);
    }
  }

  private boolean tryCreateFile() {
    try {
      if (!ready) {
        files.recordJournalCreation(mark);
      }
      ring.add(files.createFile());
      spaceFreed.wake();
      // The journal needs two files, because the file that is being written is never freed.
      if (ring.size() > 1) {
        writeCheckpointFile();
        ready = true;
      }
      world.tasks().of(LogDeclarations.JOURNAL_FILES).succeeded(files.directory().toString());
      return true;
    } catch (IOException e) {
      world
          .tasks()
          .of(LogDeclarations.JOURNAL_FILES)
          .failed(files.directory().toString(), String.valueOf(e.getMessage()));
      if (complaints.isDue("")) {
        LOG.warn(
            "The journal cannot create another file ({}). Until it can, segments are fsynced more"
                + " often, which is slower",
            e.getMessage());
      }
      return false;
    }
  }

  /**
   * Wakes the manager's thread because a journal file is full, so that it frees or adds another.
   */
  void onFileFull() {
    work.wake();
  }

  /** Waits until the journal may have space again. Returns false if the journal has ended. */
  boolean awaitSpace() {
    work.wake();
    spaceFreed.pause(IDLE_NANOS);
    return !spaceFreed.isClosed();
  }

  /**
   * Wakes a writer that waits for space, because a log has been fsynced. It also ends a wait that
   * is about to begin.
   */
  void onLogFsynced() {
    spaceFreed.wake();
  }

  void end() {
    lock.runLocked(() -> ended = true);
    work.close();
    spaceFreed.close();
  }

  /** Waits until the manager's thread has ended. Call this after {@link #end}. */
  void join() {
    Optional<WorldThread> last;
    lock.lock();
    try {
      last = thread;
    } finally {
      lock.unlock();
    }
    last.ifPresent(WorldThread::join);
  }

  /** Durably removes the journal's files. Call this after {@link #join}. */
  void removeFiles() throws IOException {
    files.remove(mark);
  }
}
