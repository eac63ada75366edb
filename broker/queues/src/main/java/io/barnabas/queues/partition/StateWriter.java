package io.barnabas.queues.partition;

import io.barnabas.control.FutureFailures;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.ShareStateStore;
import io.barnabas.queues.state.StateRange;
import io.barnabas.queues.state.StateWrite;
import io.barnabas.queues.state.StoredState;
import io.barnabas.world.Monitor;
import io.barnabas.world.Printable;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads one share partition's state, and then stores its changes: one write at a time, which takes
 * all changes so far. The changes of a failed write join the next one, so nothing is ever rolled
 * back. Thread-safe.
 *
 * <p>Writes are numbered. A <em>ticket</em> is the number of the next write. Once that write is
 * confirmed, all earlier changes are durable, and this node still owned the state when the ticket
 * was drawn.
 */
final class StateWriter {
  private static final Logger LOG = LoggerFactory.getLogger(StateWriter.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * The callbacks into the share partition whose state is written. They run on the writer's thread,
   * without the writer's lock.
   */
  interface Owner {
    /**
     * Initializes the share partition from its stored state. If this throws an {@link
     * ApiException}, the state is read again later.
     */
    void loaded(StoredState state);

    StateWrite takeChanges(List<StateRange> unwritten);

    /**
     * Applies the share coordinator's limit on deliverable unfinished records, which is empty if
     * there is none. It is called before fetches see the write as confirmed.
     */
    void setStorableRecords(OptionalInt records);

    void confirmed();

    void end(ApiException reason);
  }

  private final World world;
  private final ShareStateStore store;
  private final SharePartitionKey key;
  private final int leaderEpoch;
  private final Owner owner;
  private final Monitor monitor;
  private volatile Optional<String> problem = Optional.empty();

  private volatile long busySinceNanos;

  // Written under the monitor: the numbers of the last write begun and the last write confirmed.
  private volatile long begun;
  private volatile long confirmed;

  private volatile boolean closed;
  private long wanted;
  private boolean running;

  StateWriter(QueueContext context, SharePartitionKey key, int leaderEpoch, Owner owner) {
    world = context.world();
    store = context.store();
    this.key = key;
    this.leaderEpoch = leaderEpoch;
    this.owner = owner;
    monitor = world.threads().newMonitor();
  }

  long nextTicket() {
    return begun + 1;
  }

  /** Requests a write of all changes so far, and returns its ticket without waiting. */
  long flush() {
    long ticket = nextTicket();
    request(ticket);
    return ticket;
  }

  /**
   * Starts the writer thread if the write with this ticket has not begun yet. The write is made
   * even if there are no changes.
   */
  void request(long ticket) {
    monitor.runLocked(() -> {
      wanted = Math.max(wanted, ticket);
      if (!running && !closed && wanted > begun) {
        running = true;
        busySinceNanos = world.clock().nanoTime();
        world.threads().startVirtual("barnabas-share-state", this::run);
      }
    });
  }

  boolean isConfirmed(long ticket) {
    return confirmed >= ticket;
  }

  /**
   * Waits until the write with a requested ticket is confirmed. Returns false if the deadline
   * passes or the writer is closed first.
   */
  boolean await(long ticket, long deadlineNanos) {
    return monitor.locked(() -> {
      boolean waiting = true;
      while (!isConfirmed(ticket) && !closed && waiting) {
        waiting = monitor.awaitUntil(deadlineNanos);
      }
      return isConfirmed(ticket);
    });
  }

  /** Returns the time of the writer's last successful write, or of its start if that is later. */
  long busySinceNanos() {
    return busySinceNanos;
  }

  boolean isIdle() {
    return monitor.locked(() -> !running);
  }

  Optional<String> problem() {
    return problem;
  }

  void close() {
    monitor.update(() -> closed = true);
  }

  private void run() {
    try {
      boolean isLoaded = begun > 0;
      while (!isLoaded && !closed) {
        isLoaded = attempt(() -> owner.loaded(store.read(key, leaderEpoch).join()));
      }
      List<StateRange> unwritten = List.of();
      while (beginWrite()) {
        StateWrite write = owner.takeChanges(unwritten);
        if (attempt(() -> owner.setStorableRecords(store.write(key, write).join()))) {
          busySinceNanos = world.clock().nanoTime();
          monitor.update(() -> confirmed = begun);
          owner.confirmed();
          unwritten = List.of();
        } else {
          unwritten = write.ranges();
          request(nextTicket());
        }
      }
    } catch (RuntimeException e) {
      LOG.error("A defect: a share partition is loaded again", e);
      owner.end(Errors.UNKNOWN_SERVER_ERROR.exception());
    }
  }

  private boolean beginWrite() {
    return monitor.locked(() -> {
      running = !closed && wanted > begun;
      if (running) {
        begun = nextTicket();
      }
      return running;
    });
  }

  private boolean attempt(Runnable request) {
    try {
      request.run();
      problem = Optional.empty();
      return true;
    } catch (CompletionException | ApiException e) {
      failed(FutureFailures.cause(e));
      return false;
    }
  }

  private void failed(Throwable failure) {
    Errors error = Errors.forException(failure);
    switch (error) {
      case FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH ->
          owner.end(
              new NotLeaderOrFollowerException(
                  "The partition has a new leader, or the group's offsets were changed."));
      case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID ->
          owner.end(error.exception("The share group has no state for this partition."));
      default -> {
        if (problem.isEmpty()) {
          LOG.warn(
              "Share partition {} delivers nothing until its state can be stored: {}",
              Printable.line(key.coordinatorKey()),
              Printable.line(String.valueOf(failure.getMessage())));
        }
        problem =
            Optional.of("The state cannot be stored in __share_group_state: %s.".formatted(error));
        world.threads().sleep(RETRY_NANOS);
      }
    }
  }
}
