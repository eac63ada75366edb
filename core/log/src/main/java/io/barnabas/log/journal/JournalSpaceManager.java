package io.barnabas.log.journal;

import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.settings.JournalOptions;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps space available in the journal: it creates and deletes the journal's files, and requests
 * fsyncs of the logs whose entries occupy them. Its thread starts when the first log needs the
 * journal. Thread-safe.
 *
 * <p>Each active log must be fsynced once while the journal's files in use are written. The number
 * of those files therefore grows with the number of active logs. In a journal that has grown, the
 * fsyncs are spread evenly over the writes, so that rounds never queue behind thousands of them.
 */
final class JournalSpaceManager {
  private static final Logger LOG = LoggerFactory.getLogger(JournalSpaceManager.class);

  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(IdleLogs.CHECK_INTERVAL_MS);
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(IdleLogs.STEP_INTERVAL_MS);

  /** How often a journal that has grown requests fsyncs while one of its files is written. */
  private static final int STEPS_PER_FILE = 8;

  /**
   * The delay before another attempt to create a journal file after the disk had no space for it.
   */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final World world;
  private final JournalOptions options;
  private final JournalFiles files;
  private final JournalMarker mark;
  private final JournalRing ring;
  private final Supplier<List<JournalledLog>> logs;
  private final Runnable scheduleRound;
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

  private final AtomicBoolean hasBegunFile = new AtomicBoolean();

  /** The bytes that were written to the journal since fsyncs were last requested for them. */
  private final AtomicLong writtenBytes = new AtomicLong();

  /**
   * How many logs are fsynced ahead of need while one file is written. It is 0 unless the journal
   * may exceed its usual size. Only the manager's thread changes it.
   */
  private volatile double earlyFsyncsPerFile;

  // Only the manager's thread uses the following fields.
  private final IdleLogs idleLogs;

  /** The fraction of an early fsync that is left over from the last step. */
  private double owedFsyncs;

  /**
   * Creates the manager without starting its thread.
   *
   * @param logs supplies the logs that have journal entries, or may get some
   * @param scheduleRound asks the journal to write a round, which marks fsynced files as free
   * @param onFailure is notified of an I/O error, and ends the journal
   */
  JournalSpaceManager(
      World world,
      JournalFiles files,
      JournalMarker mark,
      JournalRing ring,
      Supplier<List<JournalledLog>> logs,
      Runnable scheduleRound,
      Consumer<IOException> onFailure) {
    this.onFailure = onFailure;
    this.world = world;
    this.scheduleRound = scheduleRound;
    this.files = files;
    this.mark = mark;
    this.ring = ring;
    this.logs = logs;
    options = files.options();
    idleLogs = new IdleLogs(options.maxUnsyncedLogs());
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
    work.sleepUnlessClosed(TimeUnit.MILLISECONDS.toNanos(options.delayMs()));
    while (!ready && !work.isClosed()) {
      if (!tryCreateFile()) {
        work.sleepUnlessClosed(RETRY_NANOS);
      }
    }
    long checkNanos = nanoTime() + CHECK_NANOS;
    long stepNanos = checkNanos;
    while (!work.isClosed()) {
      work.pause(Math.max(0, (idleLogs.hasDueLogs() ? stepNanos : checkNanos) - nanoTime()));
      if (checkNanos - nanoTime() <= 0) {
        checkLogs();
        stepNanos = nanoTime();
        checkNanos = stepNanos + CHECK_NANOS;
      }
      if (idleLogs.hasDueLogs() && stepNanos - nanoTime() <= 0) {
        idleLogs.takeNext().forEach(this::fsync);
        stepNanos = nanoTime() + STEP_NANOS;
      }
      makeSpace();
    }
  }

  private long nanoTime() {
    return world.clock().nanoTime();
  }

  private List<JournalledLog> unsyncedLogs() {
    return logs.get().stream().filter(log -> !log.isFsynced()).toList();
  }

  private void checkLogs() {
    List<JournalledLog> unsynced = unsyncedLogs();
    idleLogs.check(unsynced);
    adjustSize(unsynced.size());
    // One check deletes only one file, because a load that returns would have to create it again.
    if (ring.hasSurplusFiles() && !tryDeleteSurplusFile()) {
      scheduleRound.run();
    }
    writeCheckpointFile();
  }

  /** Sets the journal's size limit for this number of logs and for the disk's free space. */
  private void adjustSize(int unsyncedLogs) {
    int usual = options.usualFiles() - options.spareFiles();
    long wanted = options.filesInUseFor(unsyncedLogs);
    boolean isLarge = wanted > usual || ring.size() > options.usualFiles();
    long affordable = isLarge ? files.affordableFilesInUse() : usual;
    int inUse = ring.limitToFilesInUse(Math.min(wanted, affordable));
    earlyFsyncsPerFile = inUse > usual ? (double) unsyncedLogs / inUse : 0;
    boolean mayDelete = true;
    while (mayDelete && ring.size() > affordable + options.spareFiles()) {
      mayDelete = tryDeleteSurplusFile();
    }
  }

  private void makeSpace() {
    do {
      if (hasBegunFile.getAndSet(false)) {
        adjustSize(unsyncedLogs().size());
      }
      requestEarlyFsyncs();
    } while (!work.isClosed() && ring.needsAnotherFile() && tryCreateFile());
    ring.requestOverdueFsyncs().forEach(this::fsync);
  }

  private void requestEarlyFsyncs() {
    owedFsyncs += earlyFsyncsPerFile * writtenBytes.getAndSet(0) / options.fileBytes();
    int count = (int) owedFsyncs;
    if (count > 0) {
      owedFsyncs -= count;
      ring.requestOldestFsyncs(count).forEach(this::fsync);
    }
  }

  private boolean tryDeleteSurplusFile() {
    Optional<RingFile> surplus = work.isClosed() ? Optional.empty() : ring.takeSurplusFile();
    if (surplus.isEmpty()) {
      return false;
    }
    try {
      // Recovery would take a file that the checkpoint counts and the disk lacks for corruption.
      files.writeCheckpoint(ring.size(), ring.newestRound());
      files.deleteFile(surplus.get());
      return true;
    } catch (NotWrittenException e) {
      LOG.debug("A surplus file of the journal is deleted later: {}", e.getMessage());
      ring.add(surplus.get());
    } catch (IOException e) {
      surplus.get().close();
      onFailure.accept(e);
    }
    return false;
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
   * Is called after each round. It wakes the manager's thread if a file has been begun, so that it
   * frees or adds another, or if early fsyncs are due.
   *
   * @param position the round's position in its file
   */
  void onRoundWritten(int position, int bytes) {
    boolean isStepDue =
        earlyFsyncsPerFile > 0
            && writtenBytes.addAndGet(bytes) >= options.fileBytes() / STEPS_PER_FILE;
    if (position == 0) {
      hasBegunFile.set(true);
    }
    if (position == 0 || isStepDue) {
      work.wake();
    }
  }

  /** Waits until the journal may have space again. Returns false if the journal has ended. */
  boolean awaitSpace() {
    work.wake();
    spaceFreed.pause(CHECK_NANOS);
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
