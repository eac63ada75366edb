package io.barnabas.replica;

import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.BoundedExecutor;
import io.barnabas.world.concurrent.BoundedExecutor.Limits;
import io.barnabas.world.concurrent.Defects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A platform thread that runs queued tasks one after the other, for work that blocks on a disk. */
public final class Worker {
  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

  /**
   * The capacity of the queue. The node's own users never fill it, because each submits again only
   * when its last task has begun.
   */
  private static final int MAX_WAITING = 32;

  /**
   * The number of waiting tasks from which clients' tasks are refused. It leaves space for the
   * node's own tasks.
   */
  private static final int MAX_OFFERED = 16;

  private final BoundedExecutor executor;

  /** Closed when the worker stops, to end the pause of a running task. */
  private final Signal stopSignal;

  public Worker(World world, String name) {
    Limits limits = new Limits(() -> 1, MAX_WAITING, BoundedExecutor.UNTIL_CLOSED);
    executor = new BoundedExecutor(world, name, limits);
    stopSignal = new Signal(world);
  }

  /**
   * Queues a task and returns its result. The future fails if the task throws, if the queue is
   * full, or if the worker stops before the task has begun.
   */
  public <T> CompletableFuture<T> submit(Supplier<T> body) {
    return executor.submit(body, MAX_WAITING, this::refusal);
  }

  /**
   * Queues a task that a client has requested. It is refused at a shorter queue than the node's own
   * tasks, because clients can send any number of requests.
   */
  public <T> CompletableFuture<T> offer(Supplier<T> body) {
    return executor.submit(body, MAX_OFFERED, this::refusal);
  }

  private RuntimeException refusal() {
    return isStopping()
        ? stopping()
        : new TimeoutException("Too many tasks wait for the node's disk");
  }

  /**
   * Runs a task after a pause. There is only one delayed task, so this replaces an earlier one that
   * has not begun. An exception from the task is a defect, and is logged.
   */
  public void later(long pauseNanos, Runnable body) {
    executor.executeDelayed(
        pauseNanos,
        () -> {
          try {
            body.run();
          } catch (RuntimeException | Error e) {
            Defects.rethrowIfFatal(e);
            if (!isStopping()) {
              LOG.error("A defect: a delayed task of a data directory failed", e);
            }
          }
        });
  }

  private static KafkaStorageException stopping() {
    return new KafkaStorageException("The node is stopping");
  }

  public boolean isStopping() {
    return executor.isClosed();
  }

  /**
   * Throws if the worker is stopping. Long tasks call this between their steps.
   *
   * @throws KafkaStorageException if the worker is stopping
   */
  public void checkNotStopping() {
    if (isStopping()) {
      throw stopping();
    }
  }

  /**
   * Blocks the running task for the given time, or until the worker is stopped.
   *
   * @throws KafkaStorageException if the worker is stopping
   */
  public void pause(long nanos) {
    stopSignal.sleepUnlessClosed(nanos);
    checkNotStopping();
  }

  /** Fails the waiting tasks, waits for the running task to finish, and ends the thread. */
  public void stop() {
    executor.close();
    stopSignal.close();
    executor.joinThreads();
  }
}
