package io.barnabas.log.directory;

import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.segment.Segment;
import io.barnabas.world.DiskFile;
import io.barnabas.world.FileRegion;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs reads of records that are not in the page cache on a few platform threads. A virtual
 * thread that waits for the disk blocks its carrier thread, of which there is one per processor, so
 * a few readers of old records would otherwise stall all requests. Thread-safe.
 *
 * <p>The same threads prefetch the ranges that readers will ask for next. A prefetch is only a
 * hint: it yields to every read, never takes the last thread, and is dropped if too many wait.
 */
public final class ColdReads {
  private static final Logger LOG = LoggerFactory.getLogger(ColdReads.class);

  /**
   * The lowest limit on the number of reader threads. That many keep a small machine's disk busy
   * and still leave it time for writes.
   */
  private static final int MIN_THREAD_LIMIT = 4;

  private static final int MAX_THREADS = 32;
  private static final int BUFFER_BYTES = 128 * 1024;
  private static final int MAX_WAITING_PREFETCHES = 256;

  /** A search for the batches that a read returns. It may wait for the disk. */
  public interface Search {
    LogSlice run() throws IOException;
  }

  private sealed interface Task {}

  private record Read(Search search, CompletableFuture<LogSlice> result) implements Task {}

  private record Prefetch(Segment segment, int position, int length) implements Task {}

  private final World world;
  private final int threadLimit;
  private final Monitor monitor;

  // The monitor guards the following fields.
  private final Deque<Read> waiting = new ArrayDeque<>();
  private final SequencedSet<Prefetch> prefetches = new LinkedHashSet<>();
  private int runningPrefetches;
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
    Read task = new Read(search, new CompletableFuture<>());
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

  private boolean submit(Read task) {
    monitor.lock();
    try {
      if (stopped) {
        return false;
      }
      // The queue is bounded, because each task has a waiting thread and the number of those is
      // bounded.
      waiting.add(task);
      wakeOrStartThread();
      return true;
    } finally {
      monitor.unlock();
    }
  }

  /** Loads a range of a segment into the page cache in the background, if there is capacity. */
  public void prefetch(Segment segment, int position, int length) {
    monitor.runLocked(() -> {
      if (!stopped
          && prefetches.size() < MAX_WAITING_PREFETCHES
          && prefetches.add(new Prefetch(segment, position, length))) {
        wakeOrStartThread();
      }
    });
  }

  private void wakeOrStartThread() {
    if (waiting.size() + prefetches.size() > idle && threads.size() < threadLimit) {
      String name = "barnabas-cold-reads-" + threads.size();
      threads.add(world.threads().startPlatform(name, this::run));
    } else {
      monitor.signal();
    }
  }

  private void run() {
    ByteBuffer buffer = null;
    for (Task task = awaitNextTask(); task != null; task = awaitNextTask()) {
      try {
        buffer = buffer == null ? ByteBuffer.allocateDirect(BUFFER_BYTES) : buffer;
        switch (task) {
          case Read read -> read.result.complete(loadIntoPageCache(read.search.run(), buffer));
          case Prefetch range -> loadIntoPageCache(range, buffer);
        }
      } catch (Throwable e) {
        // Errors are caught too, because the caller waits for the result and later tasks need this
        // thread.
        switch (task) {
          case Read read -> read.result.completeExceptionally(e);
          case Prefetch _ -> LOG.debug("A prefetch failed. The read itself will report why", e);
        }
      }
      if (task instanceof Prefetch) {
        monitor.runLocked(() -> runningPrefetches--);
      }
    }
  }

  private static LogSlice loadIntoPageCache(LogSlice found, ByteBuffer buffer) throws IOException {
    boolean isLoaded = false;
    try {
      for (FileRegion region : found.regions()) {
        loadIntoPageCache(region, buffer);
      }
      isLoaded = true;
      return found.asCold();
    } finally {
      if (!isLoaded) {
        found.close();
      }
    }
  }

  private static void loadIntoPageCache(Prefetch range, ByteBuffer buffer) throws IOException {
    if (range.segment.retain()) {
      try {
        DiskFile file = range.segment.file.unwatched();
        // The reader may have overtaken the prefetch while that waited.
        if (!file.isInMemory(range.position, range.length)) {
          loadIntoPageCache(new FileRegion(file, range.position, range.length), buffer);
        }
      } finally {
        range.segment.release();
      }
    }
  }

  private static void loadIntoPageCache(FileRegion region, ByteBuffer buffer) throws IOException {
    long end = region.position() + region.length();
    for (long at = region.position(); at < end; at += buffer.capacity()) {
      buffer.clear().limit((int) Math.min(buffer.capacity(), end - at));
      region.file().read(buffer, at);
    }
  }

  private @Nullable Task awaitNextTask() {
    monitor.lock();
    try {
      idle++;
      while (waiting.isEmpty() && !mayPrefetch() && !stopped) {
        monitor.await();
      }
      idle--;
      if (!waiting.isEmpty() || stopped) {
        return waiting.poll();
      }
      runningPrefetches++;
      return prefetches.removeFirst();
    } finally {
      monitor.unlock();
    }
  }

  private boolean mayPrefetch() {
    return !prefetches.isEmpty() && runningPrefetches < threadLimit - 1;
  }

  /**
   * Stops the reader threads after they have finished the waiting reads. Later reads run on their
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
