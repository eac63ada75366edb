package io.barnabas.plugins;

import io.barnabas.api.SharedDeclarations;
import io.barnabas.net.PluginException;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import io.barnabas.world.RareLog;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.BoundedExecutor;
import io.barnabas.world.concurrent.Mutex;
import io.barnabas.world.tasks.TaskStatus;
import java.lang.reflect.InvocationTargetException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the calls of one plug-in on its own platform threads, with a time limit, and reports those
 * that throw, are slow or do not return. On a virtual thread a plug-in could block the carrier
 * threads that all connections share. A call that does not return keeps its thread, because Java
 * cannot end it. Thread-safe.
 */
final class PluginCalls {
  private static final Logger LOG = LoggerFactory.getLogger(PluginCalls.class);
  private static final int MAX_WAITING_CALLS = 4_096;
  private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_MESSAGE_CHARACTERS = 500;
  private static final int MAX_CAUSES = 32;

  /** A call is reported as slow if it takes this fraction of its time limit. */
  private static final int SLOW_DIVISOR = 5;

  private final World world;
  private final PluginLoader loader;
  private final String name;
  private final int maxThreads;
  private final long timeoutNanos;
  private final BoundedExecutor threads;
  private final TaskStatus status;
  private final RareLog lines;
  private final Mutex lock = new Mutex();

  /** The number of calls that still run after their time limit. Written under {@link #lock}. */
  private final AtomicInteger overdue = new AtomicInteger();

  /**
   * Creates an instance without threads. They start with the calls, and end when they are idle.
   *
   * @param name the setting that names the plug-in, and its listener if it has one
   */
  PluginCalls(World world, PluginLoader loader, String name, int maxThreads, long timeoutNanos) {
    this.world = world;
    this.loader = loader;
    this.name = name;
    this.maxThreads = maxThreads;
    this.timeoutNanos = timeoutNanos;
    threads =
        new BoundedExecutor(
            world,
            "barnabas-plugin",
            new BoundedExecutor.Limits(() -> maxThreads, MAX_WAITING_CALLS, IDLE_NANOS));
    status = world.tasks().of(SharedDeclarations.PLUGINS);
    lines = new RareLog(world.clock(), TimeUnit.MINUTES.toNanos(1), 16);
  }

  String name() {
    return name;
  }

  PluginLoader loader() {
    return loader;
  }

  long timeoutNanos() {
    return timeoutNanos;
  }

  /**
   * Runs a call and waits for its result. The call must catch the exceptions that are a verdict.
   *
   * @throws PluginException if it throws, or has not returned in time
   */
  <T> T call(Callable<T> body) {
    return await(submit(timeoutNanos, body));
  }

  /** Waits for a future that {@link #submit} has returned. */
  static <T> T await(CompletableFuture<T> result) {
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof PluginException failure ? failure : e;
    }
  }

  /**
   * Starts a call. The future fails with a {@link PluginException} if it throws, or has not
   * returned in time.
   */
  <T> CompletableFuture<T> submit(long limitNanos, Callable<T> body) {
    var call = new Call<>(body, limitNanos);
    if (overdue.get() >= maxThreads) {
      return CompletableFuture.failedFuture(
          fail("has no free thread, because earlier calls do not return"));
    }
    Clock.Timer timer = world.clock().schedule(limitNanos, call::onTimeLimit);
    var _ = call.result.whenComplete((_, _) -> timer.cancel());
    if (!threads.execute(call::run)) {
      call.result.completeExceptionally(
          threads.isClosed()
              ? new PluginException("the plug-in of %s is closed".formatted(name))
              : fail("has too many waiting calls"));
    }
    return call.result;
  }

  /**
   * Reports a failure, and returns the exception for the caller.
   *
   * @param predicate the rest of a sentence whose subject is the plug-in
   */
  PluginException fail(String predicate) {
    report(predicate, null);
    return exception(predicate);
  }

  private PluginException exception(String predicate) {
    return new PluginException("the plug-in of %s %s".formatted(name, predicate));
  }

  /** Puts a failure on the task board and into the log. */
  void report(String predicate, @Nullable Throwable cause) {
    status.failed(name, "The plug-in %s.".formatted(predicate));
    if (lines.isDue(cause == null ? predicate.replaceAll("\\d", "") : cause.getClass().getName())) {
      LOG.warn("The plug-in of {} {}.", name, predicate, cause == null ? null : unwrap(cause));
    }
  }

  private static Throwable unwrap(Throwable failure) {
    boolean isWrapper =
        failure instanceof InvocationTargetException
            || failure instanceof ExceptionInInitializerError
            || failure instanceof CompletionException;
    return isWrapper && failure.getCause() != null ? unwrap(failure.getCause()) : failure;
  }

  /** Describes a plug-in's exception in one line, with advice if its libraries are wrong. */
  static String describe(Throwable failure) {
    Throwable cause = unwrap(failure);
    String text = Printable.line(cause.toString(), MAX_MESSAGE_CHARACTERS).replaceFirst("\\.$", "");
    Optional<String> missing =
        causesOf(failure)
            .filter(PluginCalls::isMissingClass)
            .map(it -> String.valueOf(it.getMessage()))
            .findFirst();
    if (missing
        .filter(name -> name.replace('/', '.').startsWith("org.apache.kafka.common."))
        .isPresent()) {
      return text + ". The plug-in was built for another version of Kafka, and no jar is missing";
    }
    if (missing.isPresent()) {
      return text
          + ". Add the library with that class to the plug-in's own directory, because a plug-in"
          + " cannot use the libraries of the node or of other plug-ins";
    }
    return causesOf(failure).anyMatch(LinkageError.class::isInstance)
        ? text + ". Check that the versions of the plug-in's jars fit together"
        : text;
  }

  /** The JVM also throws NoClassDefFoundError for a class whose initializer has failed before. */
  private static boolean isMissingClass(Throwable failure) {
    return failure instanceof ClassNotFoundException
        || (failure instanceof NoClassDefFoundError
            && !String.valueOf(failure.getMessage()).startsWith("Could not initialize"));
  }

  /** Returns an exception and its causes. A limit ends a chain that is a cycle. */
  static Stream<Throwable> causesOf(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }

  /** Refuses further calls. Those that run continue. */
  void close() {
    threads.close();
  }

  private final class Call<T> {
    private final Callable<T> body;
    private final long limitNanos;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    // Guarded by lock.
    private boolean isRunning;
    private boolean isLate;

    Call(Callable<T> body, long limitNanos) {
      this.body = body;
      this.limitNanos = limitNanos;
    }

    void run() {
      if (!begin()) {
        return;
      }
      long beganNanos = world.clock().nanoTime();
      T value;
      try {
        value = loader.runAsContext(body);
      } catch (Exception | Error e) {
        // Every Error is caught, because a plug-in must not end the process. Scala throws one for a
        // method that is not implemented.
        onReturn();
        String predicate = "threw " + describe(e);
        report(predicate, e);
        result.completeExceptionally(exception(predicate));
        return;
      }
      long tookNanos = world.clock().nanoTime() - beganNanos;
      boolean isInTime = onReturn();
      if (tookNanos >= limitNanos / SLOW_DIVISOR) {
        report("took %s ms for a call".formatted(TimeUnit.NANOSECONDS.toMillis(tookNanos)), null);
      }
      if (isInTime) {
        result.complete(value);
      }
    }

    /** Notes that the call runs, unless its time limit has passed in the queue. */
    private boolean begin() {
      return lock.locked(() -> {
        isRunning = !isLate;
        return isRunning;
      });
    }

    /** Notes that the plug-in has returned, and returns whether that was within the time limit. */
    private boolean onReturn() {
      return lock.locked(() -> {
        isRunning = false;
        if (isLate && overdue.decrementAndGet() == 0) {
          status.markNotDue(overdueSubject());
        }
        return !isLate;
      });
    }

    void onTimeLimit() {
      lock.runLocked(() -> {
        isLate = true;
        if (isRunning && overdue.getAndIncrement() == 0) {
          // This entry lasts as long as the call does, whereas a failure is forgotten after a
          // while.
          status.recordAttemptStart(overdueSubject(), 0);
        }
      });
      if (!result.isDone()) {
        result.completeExceptionally(
            fail(
                "has not returned within %s ms"
                    .formatted(TimeUnit.NANOSECONDS.toMillis(limitNanos))));
      }
    }

    private String overdueSubject() {
      return "a call of " + name;
    }
  }
}
