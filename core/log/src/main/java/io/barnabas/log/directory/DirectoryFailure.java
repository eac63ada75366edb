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

/** The failure of a data directory, which is final, and its listeners. Thread-safe. */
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
   * The directory works.
   *
   * @param afterFailure runs once after a failure, on a thread of its own, and may wait for locks
   */
  public DirectoryFailure(World world, Path path, Runnable afterFailure) {
    this.world = world;
    this.path = path;
    this.afterFailure = afterFailure;
  }

  public Optional<IOException> get() {
    return failure.get();
  }

  /** Calls a listener once; at once if the directory has failed already. */
  public void onFailure(Consumer<IOException> listener) {
    CompletableFuture<Void> _ = failed.thenAccept(listener);
  }

  /** Notes a failure. The caller throws the result. */
  public KafkaStorageException fail(IOException cause) {
    if (failure.compareAndSet(Optional.empty(), Optional.of(cause))) {
      LOG.error("The data directory {} has failed and accepts no more writes", path, cause);
      failed.complete(cause);
      // The caller may hold locks, and the housekeeper may wait for the disk.
      thread.set(Optional.of(world.threads().startPlatform("barnabas-log-failed", afterFailure)));
    }
    return new KafkaStorageException("The data directory " + path + " has failed", cause);
  }

  /** Waits until {@code afterFailure} has run, if there was a failure. */
  public void awaitTold() {
    thread.get().ifPresent(WorldThread::join);
  }

  /** Notes the failure of a call that only reads. Too many open files are no failure then. */
  public KafkaStorageException unseen(IOException cause) {
    return cause instanceof TooManyFilesException
        ? new KafkaStorageException("Too many files are open to read " + path, cause)
        : fail(cause);
  }
}
