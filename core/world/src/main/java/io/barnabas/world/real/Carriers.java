package io.barnabas.world.real;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * Keeps one carrier thread of the virtual threads free of file calls. Linux blocks even a buffered
 * write when writeback falls behind, and the JDK adds no carrier for that, so a slow disk could
 * stop all connections, including those with heartbeats. If all other carriers are in file calls, a
 * further call runs on a platform thread. Thread-safe.
 */
final class Carriers {
  private static final String PARALLELISM = "jdk.virtualThreadScheduler.parallelism";

  static final int MAX_PLATFORM_THREADS = 64;

  interface FileCall<T> {
    T run() throws IOException;
  }

  private final Semaphore carriers;
  private final Semaphore platformThreadPermits = new Semaphore(MAX_PLATFORM_THREADS);
  private final Executor threads;
  private final Map<Object, Carriers> byDevice = new ConcurrentHashMap<>();

  /** Creates a limit that lets all but one of {@code count} carrier threads be in file calls. */
  Carriers(int count) {
    this(
        new Semaphore(count - 1),
        Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("barnabas-files").factory()));
  }

  private Carriers(Semaphore carriers, Executor threads) {
    this.carriers = carriers;
    this.threads = threads;
  }

  /** Creates the limit for the number of carrier threads that this JVM is configured with. */
  static Carriers ofProcess() {
    return new Carriers(
        Integer.getInteger(PARALLELISM, Runtime.getRuntime().availableProcessors()));
  }

  /**
   * Configures the JVM with one more carrier thread than there are processors, unless the operator
   * has set the number. This must be called before the first virtual thread starts.
   */
  static void configureExtraCarrier() {
    if (System.getProperty(PARALLELISM) == null) {
      System.setProperty(
          PARALLELISM, Integer.toString(Runtime.getRuntime().availableProcessors() + 1));
    }
  }

  /**
   * Returns the limit for the files of one device. It shares the carrier threads, but has its own
   * {@link #MAX_PLATFORM_THREADS}, so that a hung disk does not hold up the calls for other disks.
   */
  Carriers forDevice(Object device) {
    return byDevice.computeIfAbsent(device, _ -> new Carriers(carriers, threads));
  }

  <T> T run(FileCall<T> call) throws IOException {
    if (!Thread.currentThread().isVirtual()) {
      return call.run();
    }
    if (!carriers.tryAcquire()) {
      return runOnPlatformThread(call);
    }
    try {
      return call.run();
    } finally {
      carriers.release();
    }
  }

  private <T> T runOnPlatformThread(FileCall<T> call) throws IOException {
    platformThreadPermits.acquireUninterruptibly();
    try {
      return CompletableFuture.supplyAsync(() -> runUnchecked(call), threads).join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case UncheckedIOException failure -> throw Objects.requireNonNull(failure.getCause());
        case RuntimeException failure -> throw failure;
        case Error failure -> throw failure;
        case null, default -> throw e;
      }
    } finally {
      platformThreadPermits.release();
    }
  }

  private static <T> T runUnchecked(FileCall<T> call) {
    try {
      return call.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
