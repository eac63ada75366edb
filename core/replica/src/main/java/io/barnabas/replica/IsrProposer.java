package io.barnabas.replica;

import io.barnabas.replica.isr.Role;
import io.barnabas.replica.link.IsrProposals;
import io.barnabas.replica.link.IsrProposals.IsrProposal;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the ISR changes that this node's leaders propose to the active controller, and periodically
 * checks for lagging followers. One request is in flight at a time, and the next one carries all
 * proposals that were made meanwhile. The thread starts when the node first leads a partition that
 * has followers. Thread-safe.
 */
public final class IsrProposer {
  private static final Logger LOG = LoggerFactory.getLogger(IsrProposer.class);

  /** The name of the counter of accepted proposals that have enlarged an ISR. */
  private static final String EXPANSIONS = "isr-expansions";

  /** The name of the counter of accepted proposals that have shrunk an ISR. */
  private static final String SHRINKS = "isr-shrinks";

  private static final int MAX_BATCH = 5_000;
  private static final int CHECKS_PER_LAG_TIME = 4;
  private static final long MAX_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MIN_CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long FAILED_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final World world;
  private final IsrProposals proposals;
  private final LongSupplier brokerEpoch;
  private final long lagNanos;
  private final Monitor monitor;
  private final Set<ReplicationState> watched = new LinkedHashSet<>();

  /** The proposals that wait to be sent, each with its replica. A replica has at most one. */
  private final Map<IsrProposal, ReplicationState> waiting = new LinkedHashMap<>();

  private boolean stopped;
  private @Nullable WorldThread thread;

  // Only the proposer's thread uses the following fields.

  /**
   * The replicas whose last proposal was refused or has an unknown outcome. They are checked again
   * after a short pause, instead of at the next regular check.
   */
  private final Set<ReplicationState> toRecheck = new LinkedHashSet<>();

  private long recheckAtNanos;

  public IsrProposer(World world, IsrProposals proposals, LongSupplier brokerEpoch, long lagNanos) {
    this.world = world;
    this.proposals = proposals;
    this.brokerEpoch = brokerEpoch;
    this.lagNanos = lagNanos;
    monitor = world.threads().newMonitor();
  }

  /** Includes a leader with followers in the periodic checks for lagging followers. */
  void watch(ReplicationState replica) {
    monitor.lock();
    try {
      if (!stopped) {
        watched.add(replica);
        if (thread == null) {
          thread = world.threads().startVirtual("barnabas-isr", this::run);
        }
      }
    } finally {
      monitor.unlock();
    }
  }

  void unwatch(ReplicationState replica) {
    monitor.runLocked(() -> watched.remove(replica));
  }

  /**
   * Queues a proposal for the next request to the controller. The replica is notified of the
   * outcome.
   */
  void submit(ReplicationState replica, IsrProposal proposal) {
    monitor.update(() -> waiting.put(proposal, replica));
  }

  private void run() {
    long everyNanos =
        Math.clamp(
            lagNanos / CHECKS_PER_LAG_TIME, MIN_CHECK_INTERVAL_NANOS, MAX_CHECK_INTERVAL_NANOS);
    long nextFullCheckNanos = now() + everyNanos;
    while (true) {
      long nextCheckNanos =
          toRecheck.isEmpty() ? nextFullCheckNanos : Math.min(nextFullCheckNanos, recheckAtNanos);
      Map<IsrProposal, ReplicationState> batch = awaitProposals(nextCheckNanos);
      if (batch == null) {
        return;
      }
      if (!batch.isEmpty()) {
        propose(batch);
      }
      if (now() - nextFullCheckNanos >= 0) {
        proposeDueIsrChanges(watchedReplicas());
        nextFullCheckNanos = now() + everyNanos;
      } else if (now() - nextCheckNanos >= 0) {
        proposeDueIsrChanges(List.copyOf(toRecheck));
      }
    }
  }

  /**
   * Lets each replica propose the ISR change that is due, if any. Replicas with an earlier proposal
   * of unknown outcome are checked again after a short pause.
   */
  private void proposeDueIsrChanges(List<ReplicationState> replicas) {
    toRecheck.clear();
    for (ReplicationState replica : replicas) {
      if (replica.proposeIsrShrink(lagNanos)) {
        scheduleRecheck(replica);
      }
    }
  }

  private void scheduleRecheck(ReplicationState replica) {
    if (toRecheck.isEmpty()) {
      recheckAtNanos = now() + FAILED_PAUSE_NANOS;
    }
    toRecheck.add(replica);
  }

  private long now() {
    return world.clock().nanoTime();
  }

  private List<ReplicationState> watchedReplicas() {
    return monitor.locked(() -> List.copyOf(watched));
  }

  /**
   * Waits for proposals and removes a batch of them from the queue. Returns an empty map when the
   * given time of the next check has come, and null when the proposer is stopped.
   */
  private @Nullable Map<IsrProposal, ReplicationState> awaitProposals(long nextCheckNanos) {
    monitor.lock();
    try {
      while (!stopped && waiting.isEmpty() && now() - nextCheckNanos < 0) {
        monitor.awaitUntil(nextCheckNanos);
      }
      if (stopped) {
        return null;
      }
      Map<IsrProposal, ReplicationState> batch = new LinkedHashMap<>();
      for (IsrProposal proposal : List.copyOf(waiting.keySet())) {
        if (batch.size() == MAX_BATCH) {
          break;
        }
        batch.put(proposal, waiting.remove(proposal));
      }
      return batch;
    } finally {
      monitor.unlock();
    }
  }

  private void propose(Map<IsrProposal, ReplicationState> batch) {
    List<IsrProposal> all = List.copyOf(batch.keySet());
    List<Integer> before = batch.values().stream().map(IsrProposer::isrSize).toList();
    List<IsrResponse> responses = await(proposals.propose(brokerEpoch.getAsLong(), all));
    for (int i = 0; i < all.size(); i++) {
      IsrResponse response = i < responses.size() ? responses.get(i) : null;
      ReplicationState replica = batch.get(all.get(i));
      if (replica != null) {
        replica.onIsrResponse(all.get(i), response);
        if (response == null || response.error() != Errors.NONE) {
          scheduleRecheck(replica);
        } else {
          countIsrChange(response.isr().size() - before.get(i));
        }
      }
    }
  }

  /** Returns the size of the replica's ISR, or 0 if this node does not lead the partition. */
  private static int isrSize(ReplicationState replica) {
    return replica.role() instanceof Role.Leader leader ? leader.isr().size() : 0;
  }

  private void countIsrChange(int sizeChange) {
    if (sizeChange != 0) {
      world.counters().count(sizeChange > 0 ? EXPANSIONS : SHRINKS).increment();
    }
  }

  /**
   * Waits for the controller's responses to a batch of proposals. Returns an empty list if the
   * request has failed, so that the outcome is unknown, or if the node is stopping.
   */
  private List<IsrResponse> await(CompletableFuture<List<IsrResponse>> future) {
    CompletableFuture<List<IsrResponse>> known =
        future.handle((responses, failure) -> {
          if (failure != null) {
            LOG.info(
                "The outcome of an ISR change is unknown, so it is proposed again: {}",
                reason(failure));
          }
          return failure == null ? responses : List.of();
        });
    var _ = known.thenRun(this::wake);
    monitor.lock();
    try {
      while (!known.isDone() && !stopped) {
        monitor.await();
      }
    } finally {
      monitor.unlock();
    }
    return known.isDone() ? known.join() : List.of();
  }

  private static String reason(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return String.valueOf(cause.getMessage());
  }

  private void wake() {
    monitor.lock();
    try {
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
  }

  /** Stops the proposer's thread. It does not wait for the response to a request in flight. */
  public void stop() {
    WorldThread started;
    monitor.lock();
    try {
      stopped = true;
      started = thread;
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    if (started != null) {
      started.join();
    }
  }
}
