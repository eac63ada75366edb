package io.barnabas.log.directory;

import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the first I/O error of a data directory, and notifies listeners of it. A failure lasts
 * until the node restarts. Thread-safe.
 */
public final class DirectoryFailure {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryFailure.class);

  private final World world;
  private final Path path;
  private final Runnable afterFailure;
  private final AtomicReference<Optional<IOException>> failure =
      new AtomicReference<>(Optional.empty());
  private final CompletableFuture<IOException> failed = new CompletableFuture<>();
  private final AtomicReference<Optional<WorldThread>> thread =
      new AtomicReference<>(Optional.empty());

  /**
   * Creates the state of a data directory that has not failed.
   *
   * @param afterFailure runs once after a failure, on its own thread, and may wait for locks
   */
  public DirectoryFailure(World world, Path path, Runnable afterFailure) {
    this.world = world;
    this.path = path;
    this.afterFailure = afterFailure;
  }

  public Optional<IOException> get() {
    return failure.get();
  }

  /**
   * Registers a listener that is called once when the directory fails, or at once if it has already
   * failed.
   */
  public void onFailure(Consumer<IOException> listener) {
    CompletableFuture<Void> _ = failed.thenAccept(listener);
  }

  /** Marks the data directory as failed, and returns the exception for the caller to throw. */
  public KafkaStorageException fail(IOException cause) {
    if (failure.compareAndSet(Optional.empty(), Optional.of(cause))) {
      LOG.error("The data directory {} has failed and accepts no more writes", path, cause);
      failed.complete(cause);
      // This needs its own thread, because the caller may hold locks and the housekeeper may be
      // waiting for the disk.
      thread.set(Optional.of(world.threads().startPlatform("barnabas-log-failed", afterFailure)));
    }
    return new KafkaStorageException("The data directory " + path + " has failed", cause);
  }

  /** Waits until the {@code afterFailure} action has finished, if the directory has failed. */
  public void awaitFailureHandled() {
    thread.get().ifPresent(WorldThread::join);
  }

  /**
   * Handles the error of a read-only call, and returns the exception for the caller to throw. It
   * fails the data directory, unless the cause is that too many files are open.
   */
  public KafkaStorageException handleReadError(IOException cause) {
    return cause instanceof TooManyFilesException
        ? new KafkaStorageException("Too many files are open to read " + path, cause)
        : fail(cause);
  }
}
