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
import io.barnabas.world.tasks.BackgroundTask;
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
 * Moves replicas to other data directories of this node. Each pair of directories has a thread of
 * its own, which copies one replica at a time, so that a hung disk delays only the moves from and
 * to it. A replica is served while it is copied, and is unavailable for a moment when the copy
 * replaces it. Thread-safe.
 */
final class ReplicaMover {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMover.class);
  private static final int STEP_BYTES = 1 << 20;

  /**
   * The pause while no move can continue, because of the copy quota or because the replicas are not
   * served.
   */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final World world;
  private final OpenReplicas roles;
  private final ReplicationQuota quota;
  private final Consumer<LogMove> takeOver;
  private final Map<TopicIdPartition, Move> underWay = new ConcurrentHashMap<>();

  /** The moves whose copies replace their replicas now. */
  private final Map<TopicIdPartition, LogMove> ending = new ConcurrentHashMap<>();

  private final Mutex lock = new Mutex();

  /** By source and target. Guarded by the lock. */
  private final Map<List<DataDirectory>, Way> ways = new LinkedHashMap<>();

  /**
   * The way of each replica's last order. Opening a copy waits for a disk, and meanwhile its move
   * may be cancelled or replaced. Guarded by the lock.
   */
  private final Map<TopicIdPartition, Way> ordered = new HashMap<>();

  private record Move(LogMove log, Way way) {}

  /**
   * Has no moves yet.
   *
   * @param quota limits the copying
   * @param takeOver replaces a replica by its copy, which has nearly all records. Runs on the
   *     thread that copied, and may wait for both disks
   */
  ReplicaMover(
      World world, OpenReplicas roles, ReplicationQuota quota, Consumer<LogMove> takeOver) {
    this.world = world;
    this.roles = roles;
    this.quota = quota;
    this.takeOver = takeOver;
  }

  List<LogMove> all() {
    List<LogMove> all = new ArrayList<>(ending.values());
    underWay.values().forEach(each -> all.add(each.log()));
    return all;
  }

  /**
   * Begins to move replicas, or cancels the move of a replica whose target is its present
   * directory. Replaces earlier moves of the same replicas. Completes with the result for each.
   */
  CompletableFuture<Map<TopicIdPartition, Errors>> begin(Map<PartitionLog, LogDirectory> targets) {
    Map<TopicIdPartition, Errors> results = new ConcurrentHashMap<>();
    Map<Way, Map<PartitionLog, LogDirectory>> byWay = new LinkedHashMap<>();
    targets.forEach((log, target) -> {
      Optional<Way> way =
          log.directory() == target ? Optional.empty() : Optional.of(way(log, target));
      order(log.id(), way);
      if (way.isEmpty() || underWay.containsKey(log.id())) {
        results.put(log.id(), Errors.NONE);
      } else if (roles.replica(log.id()).isEmpty()) {
        // It may have been deleted just before the order, which nothing would cancel then.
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

  private Way way(PartitionLog log, LogDirectory target) {
    return lock.locked(
        () -> ways.computeIfAbsent(List.of(log.directory(), target), _ -> new Way()));
  }

  /**
   * Cancels the move of a replica, if there is one. Never waits for a disk. A copy that already
   * replaces its replica goes on.
   */
  void cancel(TopicIdPartition id) {
    order(id, Optional.empty());
  }

  /** Notes a replica's way, and cancels its move on any other. */
  private void order(TopicIdPartition id, Optional<Way> way) {
    Optional<Move> replaced =
        lock.locked(() -> {
          way.ifPresentOrElse(it -> ordered.put(id, it), () -> ordered.remove(id));
          return Optional.ofNullable(underWay.get(id))
              .filter(move -> !isOrdered(move) && underWay.remove(id, move));
        });
    replaced.ifPresent(move -> move.way().cancel(move.log()));
  }

  /** Lets a move with an open copy go ahead. Returns false if it was cancelled or replaced. */
  private boolean admit(Move move) {
    return lock.locked(() -> {
      if (!isOrdered(move)) {
        return false;
      }
      underWay.put(move.log().id(), move);
      return true;
    });
  }

  private boolean isOrdered(Move move) {
    return ordered.get(move.log().id()) == move.way();
  }

  /**
   * Begins to replace a replica by its copy. Until {@link #ended}, nothing else may open, close or
   * delete the replica. Returns false if the move was cancelled or replaced.
   */
  boolean end(LogMove move) {
    Move known = underWay.get(move.id());
    if (known == null || known.log() != move) {
      return false;
    }
    ending.put(move.id(), move);
    if (underWay.remove(move.id(), known)) {
      return true;
    }
    ending.remove(move.id());
    return false;
  }

  /** Whether a copy replaces this replica now. */
  boolean isEnding(TopicIdPartition id) {
    return ending.containsKey(id);
  }

  /** Removes a move that has succeeded or failed. */
  void ended(LogMove move) {
    ending.remove(move.id(), move);
  }

  /** Removes the copy of a move that was cancelled or has failed. */
  void remove(LogMove move) {
    Move next = underWay.get(move.id());
    if (next != null && next.log().target() == move.target()) {
      // The next move continues with the same copy.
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

  /** Stops copying. The next restart continues the moves. */
  void stop() {
    List<Way> all = lock.locked(() -> List.copyOf(ways.values()));
    all.forEach(each -> each.worker.stop());
  }

  /** The moves from one directory to another. */
  private final class Way {
    private final Worker worker = new Worker(world, "barnabas-moves");
    private final Queue<LogMove> cancelled = new ConcurrentLinkedQueue<>();

    /** The moves whose present problem was logged. Only the worker uses it. */
    private final Set<LogMove> held = new HashSet<>();

    CompletableFuture<Boolean> begin(
        Map<PartitionLog, LogDirectory> logs, Map<TopicIdPartition, Errors> results) {
      return worker.offer(() -> {
        removeCancelled();
        logs.forEach((log, target) -> results.put(log.id(), begin(log, target)));
        worker.later(0, this::copySome);
        return true;
      });
    }

    private Errors begin(PartitionLog log, LogDirectory target) {
      try {
        LogMove move = LogMove.begin(log, target);
        if (!admit(new Move(move, this))) {
          remove(move);
        }
        return Errors.NONE;
      } catch (IOException | RuntimeException e) {
        LOG.error("{} cannot be moved to {}", log.id(), target.path(), e);
        return Errors.KAFKA_STORAGE_ERROR;
      }
    }

    void cancel(LogMove move) {
      cancelled.add(move);
      worker.later(0, this::copySome);
    }

    private void removeCancelled() {
      for (LogMove each = cancelled.poll(); each != null; each = cancelled.poll()) {
        remove(each);
      }
    }

    private void copySome() {
      removeCancelled();
      List<LogMove> own =
          underWay.values().stream().filter(each -> each.way() == this).map(Move::log).toList();
      boolean goesOn = own.stream().anyMatch(this::goesOn);
      if (!own.isEmpty()) {
        worker.later(goesOn ? 0 : PAUSE_NANOS, this::copySome);
      }
    }

    private boolean goesOn(LogMove move) {
      Optional<Replica> replica = roles.replica(move.id());
      if (replica.isEmpty() || quota.isExceeded()) {
        return false;
      }
      try {
        PartitionLog log = replica.get().log();
        long end = log.view().logEndOffset();
        quota.record(move.copy(log, STEP_BYTES));
        held.remove(move);
        status().succeeded(move.id().topicPartition().toString());
        if (move.endOffset() >= end) {
          // The copy lacks only records that have arrived during the last step.
          takeOver.accept(move);
        }
        return true;
      } catch (IOException | RuntimeException e) {
        if (isUnderWay(move)) {
          failed(move, e);
        }
        return false;
      }
    }

    private TaskStatus status() {
      return world.tasks().of(BackgroundTask.DIRECTORY_MOVES);
    }

    private boolean isUnderWay(LogMove move) {
      Move known = underWay.get(move.id());
      return known != null && known.log() == move;
    }

    /** Ends a move that cannot succeed. Other failures may pass, so those moves are tried again. */
    private void failed(LogMove move, Exception cause) {
      status().failed(move.id().topicPartition().toString(), String.valueOf(cause.getMessage()));
      if (move.target().failure().isPresent()) {
        LOG.error("{} stays in its data directory: {} has failed", move.id(), move.target().path());
        underWay.remove(move.id(), new Move(move, this));
      } else if (!move.isPossible()) {
        LOG.error(
            "{} stays in its data directory: the copy was corrupt and is removed",
            move.id(),
            cause);
        if (underWay.remove(move.id(), new Move(move, this))) {
          remove(move);
        }
      } else if (held.add(move)) {
        LOG.warn("{} cannot be copied to {}; trying again", move.id(), move.target().path(), cause);
      }
      held.removeIf(each -> !isUnderWay(each));
    }
  }
}
