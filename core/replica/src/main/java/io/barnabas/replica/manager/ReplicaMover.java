package io.barnabas.replica.manager;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.LogMove;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.directory.DataDirectory;
import io.barnabas.replica.Replica;
import io.barnabas.replica.Worker;
import io.barnabas.replica.throttle.ReplicationQuota;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Mutex;
import io.barnabas.world.tasks.TaskStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves replicas between the data directories of this node. Each pair of source and target
 * directories has its own thread, which copies one replica at a time, so a hung disk delays only
 * the moves from and to it. A replica is served while it is copied, and is unavailable for a moment
 * when the copy replaces it. Thread-safe.
 */
final class ReplicaMover {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMover.class);
  private static final int STEP_BYTES = 1 << 20;

  /**
   * The pause between attempts while no move can make progress, because the throttle is exceeded or
   * the replicas are not open.
   */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final World world;
  private final OpenReplicas openReplicas;
  private final ReplicationQuota quota;
  private final Consumer<LogMove> swapInCopy;
  private final Map<TopicIdPartition, Move> running = new ConcurrentHashMap<>();

  /** The moves in their last step, in which the copy replaces the replica. */
  private final Map<TopicIdPartition, LogMove> swapping = new ConcurrentHashMap<>();

  private final Mutex lock = new Mutex();

  /** The queue of moves for each pair of source and target directories. Guarded by the lock. */
  private final Map<List<DataDirectory>, MoveQueue> queues = new LinkedHashMap<>();

  /**
   * For each replica, the queue of its most recently requested move. Opening a copy waits for a
   * disk, and the move may be cancelled or replaced meanwhile. Guarded by the lock.
   */
  private final Map<TopicIdPartition, MoveQueue> requestedQueues = new HashMap<>();

  private record Move(LogMove log, MoveQueue queue) {}

  /**
   * Creates a mover, whose threads start with their first moves.
   *
   * @param quota limits the rate of copying
   * @param swapInCopy replaces a replica with its copy once that has nearly all records. It runs on
   *     the thread that has copied, and may wait for both disks
   */
  ReplicaMover(
      World world,
      OpenReplicas openReplicas,
      ReplicationQuota quota,
      Consumer<LogMove> swapInCopy) {
    this.world = world;
    this.openReplicas = openReplicas;
    this.quota = quota;
    this.swapInCopy = swapInCopy;
  }

  List<LogMove> all() {
    List<LogMove> all = new ArrayList<>(swapping.values());
    running.values().forEach(each -> all.add(each.log()));
    return all;
  }

  /**
   * Begins to move replicas to other data directories, replacing earlier moves of the same
   * replicas. A target that is the replica's current directory cancels its move. The future
   * completes with each replica's result when the moves have begun.
   */
  CompletableFuture<Map<TopicIdPartition, Errors>> begin(Map<PartitionLog, LogDirectory> targets) {
    Map<TopicIdPartition, Errors> results = new ConcurrentHashMap<>();
    Map<MoveQueue, Map<PartitionLog, LogDirectory>> byWay = new LinkedHashMap<>();
    targets.forEach((log, target) -> {
      Optional<MoveQueue> way =
          log.directory() == target ? Optional.empty() : Optional.of(queueFor(log, target));
      recordRequestedMove(log.id(), way);
      if (way.isEmpty() || running.containsKey(log.id())) {
        results.put(log.id(), Errors.NONE);
      } else if (openReplicas.replica(log.id()).isEmpty()) {
        // The replica may have been deleted just before the move was requested, and nothing else
        // would cancel the move then.
        cancel(log.id());
        results.put(log.id(), Errors.REPLICA_NOT_AVAILABLE);
      } else {
        byWay.computeIfAbsent(way.get(), _ -> new LinkedHashMap<>()).put(log, target);
      }
    });
    List<CompletableFuture<Boolean>> begun = new ArrayList<>();
    byWay.forEach((way, logs) -> begun.add(way.begin(logs, results)));
    return CompletableFuture.allOf(begun.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> results);
  }

  private MoveQueue queueFor(PartitionLog log, LogDirectory target) {
    return lock.locked(
        () -> queues.computeIfAbsent(List.of(log.directory(), target), _ -> new MoveQueue()));
  }

  /**
   * Cancels the move of a replica, if there is one, without waiting for a disk. A move whose copy
   * is already replacing the replica is not cancelled.
   */
  void cancel(TopicIdPartition id) {
    recordRequestedMove(id, Optional.empty());
  }

  /**
   * Records the queue of a replica's requested move, or that it should have none, and cancels a
   * running move in any other queue.
   */
  private void recordRequestedMove(TopicIdPartition id, Optional<MoveQueue> way) {
    Optional<Move> replaced =
        lock.locked(() -> {
          way.ifPresentOrElse(it -> requestedQueues.put(id, it), () -> requestedQueues.remove(id));
          return Optional.ofNullable(running.get(id))
              .filter(move -> !isStillRequested(move) && running.remove(id, move));
        });
    replaced.ifPresent(move -> move.queue().cancel(move.log()));
  }

  /**
   * Registers a move as running after its copy has been opened. Returns false if it was cancelled
   * or replaced meanwhile.
   */
  private boolean registerIfStillRequested(Move move) {
    return lock.locked(() -> {
      if (!isStillRequested(move)) {
        return false;
      }
      running.put(move.log().id(), move);
      return true;
    });
  }

  private boolean isStillRequested(Move move) {
    return requestedQueues.get(move.log().id()) == move.queue();
  }

  /**
   * Begins the last step of a move, in which the copy replaces the replica. Nothing else may open,
   * close or delete the replica until {@link #endSwap}. Returns false if the move was cancelled or
   * replaced.
   */
  boolean beginSwap(LogMove move) {
    Move known = running.get(move.id());
    if (known == null || known.log() != move) {
      return false;
    }
    swapping.put(move.id(), move);
    if (running.remove(move.id(), known)) {
      return true;
    }
    swapping.remove(move.id());
    return false;
  }

  /** Whether this replica is being replaced by its copy in another data directory right now. */
  boolean isSwapping(TopicIdPartition id) {
    return swapping.containsKey(id);
  }

  /** Ends the last step of a move, whether the copy has replaced the replica or not. */
  void endSwap(LogMove move) {
    swapping.remove(move.id(), move);
  }

  /** Deletes the unfinished copy of a move that was cancelled or has failed. */
  void deleteCopy(LogMove move) {
    Move next = running.get(move.id());
    if (next != null && next.log().target() == move.target()) {
      // A newer move has the same target, and continues with this copy.
      return;
    }
    try {
      move.cancel();
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "The unfinished copy of {} in {} cannot be removed before the next restart",
          move.id(),
          move.target().path(),
          e);
    }
  }

  /** Stops all copying. The moves continue after the next restart. */
  void stop() {
    List<MoveQueue> all = lock.locked(() -> List.copyOf(queues.values()));
    all.forEach(each -> each.worker.stop());
  }

  /** The moves from one data directory to another, and the thread that copies them. */
  private final class MoveQueue {
    private final Worker worker = new Worker(world, "barnabas-moves");
    private final Queue<LogMove> cancelled = new ConcurrentLinkedQueue<>();

    /** The moves whose current failure has already been logged. Only the worker thread uses it. */
    private final Set<LogMove> failuresLogged = new HashSet<>();

    CompletableFuture<Boolean> begin(
        Map<PartitionLog, LogDirectory> logs, Map<TopicIdPartition, Errors> results) {
      return worker.offer(() -> {
        removeCancelled();
        logs.forEach((log, target) -> results.put(log.id(), begin(log, target)));
        worker.later(0, this::copyNextChunk);
        return true;
      });
    }

    private Errors begin(PartitionLog log, LogDirectory target) {
      try {
        LogMove move = LogMove.begin(log, target);
        if (!registerIfStillRequested(new Move(move, this))) {
          deleteCopy(move);
        }
        return Errors.NONE;
      } catch (IOException | RuntimeException e) {
        LOG.error("{} cannot be moved to {}", log.id(), target.path(), e);
        return Errors.KAFKA_STORAGE_ERROR;
      }
    }

    void cancel(LogMove move) {
      cancelled.add(move);
      worker.later(0, this::copyNextChunk);
    }

    private void removeCancelled() {
      for (LogMove each = cancelled.poll(); each != null; each = cancelled.poll()) {
        deleteCopy(each);
      }
    }

    private void copyNextChunk() {
      removeCancelled();
      List<LogMove> own =
          running.values().stream().filter(each -> each.queue() == this).map(Move::log).toList();
      boolean goesOn = own.stream().anyMatch(this::tryCopyChunk);
      if (!own.isEmpty()) {
        worker.later(goesOn ? 0 : PAUSE_NANOS, this::copyNextChunk);
      }
    }

    private boolean tryCopyChunk(LogMove move) {
      Optional<Replica> replica = openReplicas.replica(move.id());
      if (replica.isEmpty() || quota.isExceeded()) {
        return false;
      }
      try {
        PartitionLog log = replica.get().log();
        long end = log.view().logEndOffset();
        quota.record(move.copy(log, STEP_BYTES));
        failuresLogged.remove(move);
        status().succeeded(move.id().topicPartition().toString());
        if (move.endOffset() >= end) {
          // The copy lacks only the records that were appended during the last step.
          swapInCopy.accept(move);
        }
        return true;
      } catch (IOException | RuntimeException e) {
        if (isRunning(move)) {
          onCopyFailure(move, e);
        }
        return false;
      }
    }

    private TaskStatus status() {
      return world.tasks().of(ReplicaDeclarations.DIRECTORY_MOVES);
    }

    private boolean isRunning(LogMove move) {
      Move known = running.get(move.id());
      return known != null && known.log() == move;
    }

    /**
     * Handles a failed copying step. The move ends if the target directory has failed or the copy
     * is corrupt. After any other failure it is retried.
     */
    private void onCopyFailure(LogMove move, Exception cause) {
      status().failed(move.id().topicPartition().toString(), String.valueOf(cause.getMessage()));
      if (move.target().failure().isPresent()) {
        LOG.error("{} stays in its data directory: {} has failed", move.id(), move.target().path());
        running.remove(move.id(), new Move(move, this));
      } else if (!move.canContinue()) {
        LOG.error(
            "{} stays in its data directory: the copy was corrupt and is removed",
            move.id(),
            cause);
        if (running.remove(move.id(), new Move(move, this))) {
          deleteCopy(move);
        }
      } else if (failuresLogged.add(move)) {
        LOG.warn("{} cannot be copied to {}; trying again", move.id(), move.target().path(), cause);
      }
      failuresLogged.removeIf(each -> !isRunning(each));
    }
  }
}
