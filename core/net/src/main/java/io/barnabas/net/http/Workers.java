package io.barnabas.net.http;

import io.barnabas.net.http.OpenConnections.Slot;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs one kind of slow request, a few at a time, each on a platform thread of its own. A virtual
 * thread that computes would keep one of the few system threads that serve Kafka's clients. All
 * workers and their queues together must stay well below the number of connections.
 *
 * <p>Each request has an owner, a user or an address. The owner with the fewest requests goes
 * first, and in a full queue it displaces a request of the owner with the most. Of three or more
 * workers, one owner never gets the last. Thread-safe.
 */
public final class Workers {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long STALL_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The policy for a running request whose client has stopped sending or reading. */
  public enum Stalled {
    /** A stalled request's connection is closed as soon as another request needs its worker. */
    GIVES_WAY,
    /** A stalled request keeps its worker until its own time limit expires. */
    STAYS
  }

  @FunctionalInterface
  public interface Task {
    void run() throws IOException;
  }

  private record Place(String owner, Slot slot) {}

  private final World world;
  private final String name;
  private final int maxRunning;
  private final int maxWaiting;
  private final Stalled stalled;
  private final Monitor monitor;
  private final List<Place> running = new ArrayList<>();

  /** The requests that wait for a worker, the oldest first. */
  private final List<Place> waiting = new ArrayList<>();

  public Workers(World world, String name, int maxRunning, int maxWaiting, Stalled stalled) {
    this.world = world;
    this.name = name;
    this.maxRunning = maxRunning;
    this.maxWaiting = maxWaiting;
    this.stalled = stalled;
    monitor = world.threads().newMonitor();
  }

  /**
   * Waits for a free worker, runs the task on it, and blocks until the task ends. Rethrows the
   * task's exception.
   *
   * @return false if the task did not run, because the queue was full or no worker became free in
   *     time
   */
  public boolean run(String owner, Reply reply, Task task) throws IOException {
    Place place = new Place(owner, reply.slot());
    try {
      boolean isAdmitted = monitor.locked(() -> awaitWorker(place));
      if (isAdmitted) {
        runOnPlatformThread(task);
      }
      return isAdmitted;
    } finally {
      monitor.update(() -> {
        running.remove(place);
        waiting.remove(place);
        assignFreeWorkers();
      });
      place.slot().setEvictionProtected(false);
    }
  }

  private boolean awaitWorker(Place place) {
    long deadlineNanos = world.clock().nanoTime() + WAIT_NANOS;
    place.slot().setEvictionProtected(true);
    waiting.add(place);
    assignFreeWorkers();
    if (waiting.size() > maxWaiting) {
      waiting.remove(Collections.max(waiting.reversed(), byRequestCountOfOwner()));
    }
    monitor.signalAll();
    while (waiting.contains(place) && world.clock().nanoTime() - deadlineNanos < 0) {
      closeStalledRequestFor(place);
      var _ = monitor.awaitUntil(world.clock().nanoTime() + STALL_CHECK_NANOS);
    }
    waiting.remove(place);
    return running.contains(place);
  }

  private void assignFreeWorkers() {
    while (running.size() < maxRunning) {
      Optional<Place> next =
          waiting.stream().filter(this::isWithinShare).min(byRequestCountOfOwner());
      if (next.isEmpty()) {
        return;
      }
      waiting.remove(next.get());
      running.add(next.get());
    }
  }

  private boolean isWithinShare(Place place) {
    return count(running, place) < Math.max(2, maxRunning - 1);
  }

  private Comparator<Place> byRequestCountOfOwner() {
    return Comparator.comparingLong(place -> count(running, place) + count(waiting, place));
  }

  private static long count(List<Place> places, Place ofOwner) {
    return places.stream().filter(each -> each.owner().equals(ofOwner.owner())).count();
  }

  /**
   * Closes the connection of one stalled request whose worker the waiting request could use. The
   * stalled task then fails and frees its worker.
   */
  private void closeStalledRequestFor(Place waiter) {
    running.stream()
        .filter(each -> isWithinShare(waiter) || each.owner().equals(waiter.owner()))
        .map(Place::slot)
        .filter(slot -> stalled == Stalled.GIVES_WAY && slot.blockedNanos() >= STALL_NANOS)
        .findFirst()
        .ifPresent(slot -> slot.connection().close());
  }

  private void runOnPlatformThread(Task task) throws IOException {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Runnable body =
        () -> {
          try {
            task.run();
            done.complete(null);
          } catch (IOException | RuntimeException | Error e) {
            Defects.rethrowIfFatal(e);
            done.completeExceptionally(e);
          }
        };
    world.threads().startPlatform(name, body).join();
    done.completeExceptionally(new IllegalStateException(name + " has ended with an error"));
    try {
      done.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException broken) {
        throw broken;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
