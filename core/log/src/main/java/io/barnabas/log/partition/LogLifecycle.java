package io.barnabas.log.partition;

import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether a log is usable. A log stops being usable when it is closed, when it is found
 * corrupt, or when its data directory fails. Thread-safe.
 */
public final class LogLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(LogLifecycle.class);

  private final LogContext log;
  private final LogSegments segments;
  private final AtomicReference<Optional<CorruptLogException>> corruption =
      new AtomicReference<>(Optional.empty());
  private volatile boolean closed;
  private volatile Runnable failWaiters = () -> {};

  LogLifecycle(LogContext log, LogSegments segments) {
    this.log = log;
    this.segments = segments;
  }

  /**
   * Sets the action that releases all callbacks waiting for a flush when the log is found corrupt.
   */
  void onCorruption(Runnable action) {
    failWaiters = action;
  }

  /**
   * Returns whether the log is open, is not corrupt, and is in a data directory that has not
   * failed.
   */
  public boolean isUsable() {
    return !closed && corruption.get().isEmpty() && log.directory.failure().isEmpty();
  }

  /** Returns the corruption that has taken the log out of use, or empty if none was found. */
  public Optional<CorruptLogException> corruption() {
    return corruption.get();
  }

  /**
   * Returns whether the log's files can still be fsynced. That includes a corrupt log, whose files
   * may be read again.
   */
  boolean isOpen() {
    return !closed && log.directory.failure().isEmpty();
  }

  boolean isClosed() {
    return closed;
  }

  /** Marks the log as closed. The caller holds all of the log's locks. */
  void markClosed() {
    closed = true;
  }

  /** Throws a {@link KafkaStorageException} if the log is known to be corrupt. */
  void checkNotCorrupt() {
    Optional<CorruptLogException> found = corruption.get();
    if (found.isPresent()) {
      throw corruptLogException(found.get());
    }
  }

  /** Throws a {@link KafkaStorageException} unless the log {@link #isUsable}. */
  void checkUsable() {
    checkNotCorrupt();
    Optional<IOException> failure = log.directory.failure();
    if (failure.isPresent()) {
      throw new KafkaStorageException(
          "The data directory of " + log.id + " has failed", failure.get());
    }
    if (closed) {
      throw new KafkaStorageException("The log of " + log.id + " is closed");
    }
  }

  private KafkaStorageException corruptLogException(IOException cause) {
    return new KafkaStorageException("The log of " + log.id + " is corrupt", cause);
  }

  /**
   * Marks the log as corrupt, and releases the callbacks that wait for a flush on the calling
   * thread.
   */
  void markCorruptAndReleaseWaiters(CorruptLogException found) {
    if (markCorrupt(found)) {
      failWaiters.run();
    }
  }

  /**
   * Marks the log as corrupt, and notifies the data directory's listener. Returns false if the log
   * was already marked.
   */
  private boolean markCorrupt(CorruptLogException found) {
    if (!corruption.compareAndSet(Optional.empty(), Optional.of(found))) {
      return false;
    }
    if (log.isFutureLog()) {
      // Only the copy is corrupt and the partition itself is intact, so the listener is not
      // notified.
      LOG.error("The copy that {} is to move to is corrupt: {}", log.id, found.getMessage());
    } else {
      log.directory.notifyCorruption(log.id, found);
    }
    return true;
  }

  /**
   * Handles an I/O error of the log's files, and returns the exception for the caller to throw.
   * Corruption takes only this log out of use, and any other error fails its data directory.
   */
  public KafkaStorageException handleIoError(IOException cause) {
    Optional<CorruptLogException> found = asCorruption(cause);
    if (found.isEmpty()) {
      return log.directory.fail(cause);
    }
    if (markCorrupt(found.get())) {
      // The waiting callbacks run on another thread, because this thread may hold locks.
      log.directory.schedule(0, failWaiters::run);
    }
    return corruptLogException(cause);
  }

  /**
   * Marks the log as corrupt because it lacks acknowledged records from {@code end} up to {@code
   * belowOffset}. Returns the exception for the caller to throw.
   */
  public KafkaStorageException markRecordsMissing(EpochEnd end, long belowOffset, String what) {
    return handleIoError(new CorruptLogException(log.folder, end, belowOffset - 1, what));
  }

  private Optional<CorruptLogException> asCorruption(IOException cause) {
    if (cause instanceof CorruptLogException found) {
      return Optional.of(found);
    }
    boolean isFileGone =
        cause instanceof NoSuchFileException gone
            && Path.of(gone.getFile()).startsWith(log.folder)
            && dataDirectoryExists();
    if (!isFileGone && !(cause instanceof MalformedFileException)) {
      return Optional.empty();
    }
    LogState now = segments.state();
    return Optional.of(
        new CorruptLogException(
            log.folder,
            0,
            now.startOffset(),
            Math.max(now.startOffset(), now.endOffset() - 1),
            "has a file that is gone or was replaced (%s)".formatted(cause.getMessage())));
  }

  private boolean dataDirectoryExists() {
    try {
      return log.disk.exists(log.directory.path().resolve(".lock"));
    } catch (IOException e) {
      var _ = log.directory.fail(e);
      return false;
    }
  }

  /**
   * Runs a task on the log's files. Corruption takes the log out of use, and other I/O errors fail
   * the data directory.
   *
   * @throws NotWrittenException if the disk is full, or too many files are open
   */
  public void runHandlingIoErrors(Housekeeper.Task work) throws NotWrittenException {
    try {
      work.run();
    } catch (NotWrittenException e) {
      throw e;
    } catch (TooManyFilesException e) {
      throw new NotWrittenException(log.directory.path(), e);
    } catch (IOException e) {
      var _ = handleIoError(e);
    }
  }
}
