package io.barnabas.log.disk;

import io.barnabas.world.Monitor;
import io.barnabas.world.TooManyFilesException;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.tasks.BackgroundTask;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a data directory's delayed and periodic tasks on one platform thread. */
public final class Housekeeper {
  private static final Logger LOG = LoggerFactory.getLogger(Housekeeper.class);

  /** The delay before a task is retried after too many files were open. */
  private static final long RETRY_MS = 1_000;

  public interface Task {
    void run() throws IOException;
  }

  private record Due(long atNanos, long number, Task task) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final World world;
  private final Path directory;
  private final Consumer<IOException> onFailure;
  private final Monitor monitor;
  private final PriorityQueue<Due> tasks = new PriorityQueue<>();
  private final WorldThread thread;
  private long number;
  private boolean stopped;

  /**
   * Starts the housekeeper's thread.
   *
   * @param onFailure receives the I/O errors that tasks throw
   */
  public Housekeeper(World world, Path directory, Consumer<IOException> onFailure, String name) {
    this.world = world;
    this.directory = directory;
    this.onFailure = onFailure;
    monitor = world.threads().newMonitor();
    thread = world.threads().startPlatform(name, this::run);
  }

  /**
   * Runs a task once after a delay. The task is retried if it fails because too many files are
   * open.
   */
  public void schedule(long delayMs, Task task) {
    long now = world.clock().nanoTime();
    long delay = TimeUnit.MILLISECONDS.toNanos(delayMs);
    long at = delay > Long.MAX_VALUE - Math.max(0, now) ? Long.MAX_VALUE : now + delay;
    monitor.lock();
    try {
      tasks.add(new Due(at, number++, task));
      monitor.signal();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Runs a task periodically, and reports each outcome as the status of a background task.
   *
   * @param part distinguishes the task from others of its kind in this data directory
   */
  public void schedulePeriodically(long pauseMs, BackgroundTask kind, String part, Task task) {
    TaskStatus status = world.tasks().of(kind);
    String subject = "%s in %s".formatted(part, directory);
    schedule(
        pauseMs,
        () -> {
          try {
            task.run();
            status.succeeded(subject);
          } catch (TooManyFilesException e) {
            status.failed(subject, String.valueOf(e.getMessage()));
            throw new NotWrittenException(directory, e);
          } catch (IOException | KafkaStorageException e) {
            status.failed(subject, String.valueOf(e.getMessage()));
            throw e;
          } finally {
            schedulePeriodically(pauseMs, kind, part, task);
          }
        });
  }

  private void run() {
    for (Task task = awaitNextTask(); task != null; task = awaitNextTask()) {
      try {
        task.run();
      } catch (NotWrittenException e) {
        LOG.warn("A write to the data directory is postponed: {}", e.getMessage());
      } catch (TooManyFilesException e) {
        LOG.warn("A task of the data directory is tried again soon: {}", e.getMessage());
        schedule(RETRY_MS, task);
      } catch (KafkaStorageException e) {
        LOG.warn("The directory has failed: {}", e.getMessage());
      } catch (IOException e) {
        onFailure.accept(e);
      }
    }
  }

  private @Nullable Task awaitNextTask() {
    monitor.lock();
    try {
      while (!stopped) {
        Due due = tasks.peek();
        if (due == null) {
          monitor.await();
        } else if (due.atNanos <= world.clock().nanoTime()) {
          tasks.poll();
          return due.task;
        } else {
          monitor.awaitUntil(due.atNanos);
        }
      }
      return null;
    } finally {
      monitor.unlock();
    }
  }

  public void stop() {
    monitor.update(() -> stopped = true);
    thread.join();
  }
}
