package io.barnabas.log.directory;

import io.barnabas.log.segment.LogSlice;
import io.barnabas.world.FileRegion;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/**
 * Performs reads of records that are not in the page cache on a few platform threads. A virtual
 * thread that waits for the disk blocks its carrier thread, of which there is one per processor, so
 * a few readers of old records would otherwise stall all requests. Thread-safe.
 */
public final class ColdReads {
  /**
   * The lowest limit on the number of reader threads. That many keep a small machine's disk busy
   * and still leave it time for writes.
   */
  private static final int MIN_THREAD_LIMIT = 4;

  private static final int MAX_THREADS = 32;
  private static final int BUFFER_BYTES = 128 * 1024;

  /** A search for the batches that a read returns. It may wait for the disk. */
  public interface Search {
    LogSlice run() throws IOException;
  }

  private record Task(Search search, CompletableFuture<LogSlice> result) {}

  private final World world;
  private final int threadLimit;
  private final Monitor monitor;

  // The monitor guards the following fields.
  private final Deque<Task> waiting = new ArrayDeque<>();
  private final List<WorldThread> threads = new ArrayList<>();
  private int idle;
  private boolean stopped;

  ColdReads(World world) {
    this.world = world;
    threadLimit = Math.clamp(world.threads().processors(), MIN_THREAD_LIMIT, MAX_THREADS);
    monitor = world.threads().newMonitor();
  }

  /**
   * Runs a search for batches. Unless they are in the page cache, a reader thread runs the search
   * and loads them, while the caller waits.
   *
   * @param inMemory whether the batches seem to be in the page cache, so that the search runs on
   *     the caller's thread
   * @throws KafkaStorageException if the JVM has run out of memory outside the heap
   */
  public LogSlice read(Search search, boolean inMemory) throws IOException {
    try {
      return inMemory ? search.run() : readOnReaderThread(search);
    } catch (OutOfMemoryError e) {
      // A full heap ends the process, so memory outside the heap has run out, which may be
      // temporary. An IOException would make the caller check for corruption, which needs memory
      // too.
      throw new KafkaStorageException("There is no memory to read the records", e);
    }
  }

  private LogSlice readOnReaderThread(Search search) throws IOException {
    Task task = new Task(search, new CompletableFuture<>());
    if (!submit(task)) {
      return search.run();
    }
    try {
      return task.result.join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case OutOfMemoryError cause -> throw cause;
        case null, default -> throw e;
      }
    }
  }

  private boolean submit(Task task) {
    monitor.lock();
    try {
      if (stopped) {
        return false;
      }
      // The queue is bounded, because each task has a waiting thread and the number of those is
      // bounded.
      waiting.add(task);
      if (waiting.size() > idle && threads.size() < threadLimit) {
        String name = "barnabas-cold-reads-" + threads.size();
        threads.add(world.threads().startPlatform(name, this::run));
      } else {
        monitor.signal();
      }
      return true;
    } finally {
      monitor.unlock();
    }
  }

  private void run() {
    ByteBuffer buffer = null;
    for (Task task = awaitNextTask(); task != null; task = awaitNextTask()) {
      try {
        buffer = buffer == null ? ByteBuffer.allocateDirect(BUFFER_BYTES) : buffer;
        task.result.complete(loadIntoPageCache(task.search.run(), buffer));
      } catch (Throwable e) {
        // Errors are caught too, because the caller waits for the result and later tasks need this
        // thread.
        task.result.completeExceptionally(e);
      }
    }
  }

  private static LogSlice loadIntoPageCache(LogSlice found, ByteBuffer buffer) throws IOException {
    boolean isLoaded = false;
    try {
      for (FileRegion region : found.regions()) {
        long end = region.position() + region.length();
        for (long at = region.position(); at < end; at += buffer.capacity()) {
          buffer.clear().limit((int) Math.min(buffer.capacity(), end - at));
          region.file().read(buffer, at);
        }
      }
      isLoaded = true;
      return found;
    } finally {
      if (!isLoaded) {
        found.close();
      }
    }
  }

  private @Nullable Task awaitNextTask() {
    monitor.lock();
    try {
      idle++;
      while (waiting.isEmpty() && !stopped) {
        monitor.await();
      }
      idle--;
      return waiting.poll();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Stops the reader threads after they have finished the waiting tasks. Later reads run on their
   * callers' threads.
   */
  void stop() {
    List<WorldThread> all;
    monitor.lock();
    try {
      stopped = true;
      all = List.copyOf(threads);
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    all.forEach(WorldThread::join);
  }
}
