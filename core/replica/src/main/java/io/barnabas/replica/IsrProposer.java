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
  private static final int LOOKS_PER_LAG = 4;
  private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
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
  private final Set<ReplicationState> unsettled = new LinkedHashSet<>();

  private long unsettledNanos;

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
    long everyNanos = Math.clamp(lagNanos / LOOKS_PER_LAG, LEAST_NANOS, MOST_NANOS);
    long allNanos = now() + everyNanos;
    while (true) {
      long lookNanos = unsettled.isEmpty() ? allNanos : Math.min(allNanos, unsettledNanos);
      Map<IsrProposal, ReplicationState> batch = next(lookNanos);
      if (batch == null) {
        return;
      }
      if (!batch.isEmpty()) {
        propose(batch);
      }
      if (now() - allNanos >= 0) {
        look(watchedNow());
        allNanos = now() + everyNanos;
      } else if (now() - lookNanos >= 0) {
        look(List.copyOf(unsettled));
      }
    }
  }

  /**
   * Lets each replica propose the ISR change that is due, if any. Replicas with an earlier proposal
   * of unknown outcome are checked again after a short pause.
   */
  private void look(List<ReplicationState> replicas) {
    unsettled.clear();
    for (ReplicationState replica : replicas) {
      if (replica.proposeShrinking(lagNanos)) {
        lookSoonAt(replica);
      }
    }
  }

  private void lookSoonAt(ReplicationState replica) {
    if (unsettled.isEmpty()) {
      unsettledNanos = now() + FAILED_PAUSE_NANOS;
    }
    unsettled.add(replica);
  }

  private long now() {
    return world.clock().nanoTime();
  }

  private List<ReplicationState> watchedNow() {
    return monitor.locked(() -> List.copyOf(watched));
  }

  /**
   * Waits for proposals and removes a batch of them from the queue. Returns an empty map when the
   * given time of the next check has come, and null when the proposer is stopped.
   */
  private @Nullable Map<IsrProposal, ReplicationState> next(long lookNanos) {
    monitor.lock();
    try {
      while (!stopped && waiting.isEmpty() && now() - lookNanos < 0) {
        monitor.awaitUntil(lookNanos);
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
    List<Integer> before = batch.values().stream().map(IsrProposer::inSync).toList();
    List<IsrResponse> responses = await(proposals.propose(brokerEpoch.getAsLong(), all));
    for (int i = 0; i < all.size(); i++) {
      IsrResponse response = i < responses.size() ? responses.get(i) : null;
      ReplicationState replica = batch.get(all.get(i));
      if (replica != null) {
        replica.responded(all.get(i), response);
        if (response == null || response.error() != Errors.NONE) {
          lookSoonAt(replica);
        } else {
          count(response.isr().size() - before.get(i));
        }
      }
    }
  }

  /** Returns the size of the replica's ISR, or 0 if this node does not lead the partition. */
  private static int inSync(ReplicationState replica) {
    return replica.role() instanceof Role.Leader leader ? leader.isr().size() : 0;
  }

  private void count(int more) {
    if (more != 0) {
      world.counters().count(more > 0 ? EXPANSIONS : SHRINKS).increment();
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
