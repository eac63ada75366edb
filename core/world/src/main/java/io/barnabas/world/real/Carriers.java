package io.barnabas.world.real;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/**
 * Keeps one carrier of the virtual threads out of file calls. Linux puts even a buffered write to
 * sleep when writeback falls behind, and the JDK adds no carrier for that. Without a free one, a
 * slow disk would stop all connections, including those with heartbeats. A call that finds the
 * other carriers taken runs on a platform thread. Thread-safe.
 */
final class Carriers {
  private static final String PARALLELISM = "jdk.virtualThreadScheduler.parallelism";

  private static final int MAX_STAND_INS = 64;

  interface FileCall<T> {
    T run() throws IOException;
  }

  private final Semaphore carriers;
  private final Semaphore standIns = new Semaphore(MAX_STAND_INS);
  private final Executor threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("barnabas-files").factory());

  /** Lets all but one of this many carriers block. */
  Carriers(int count) {
    carriers = new Semaphore(count - 1);
  }

  /** For the carriers that the JDK has by its settings. */
  static Carriers ofProcess() {
    return new Carriers(
        Integer.getInteger(PARALLELISM, Runtime.getRuntime().availableProcessors()));
  }

  /** As {@link RealWorld#addCarrier}. */
  static void add() {
    if (System.getProperty(PARALLELISM) == null) {
      System.setProperty(
          PARALLELISM, Integer.toString(Runtime.getRuntime().availableProcessors() + 1));
    }
  }

  <T> T run(FileCall<T> call) throws IOException {
    if (!Thread.currentThread().isVirtual()) {
      return call.run();
    }
    if (!carriers.tryAcquire()) {
      return runOnStandIn(call);
    }
    try {
      return call.run();
    } finally {
      carriers.release();
    }
  }

  private <T> T runOnStandIn(FileCall<T> call) throws IOException {
    standIns.acquireUninterruptibly();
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
      standIns.release();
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
