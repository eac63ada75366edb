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
 * Proposes changes of in-sync replicas to the controller, and checks at intervals for lagging
 * followers. One request at a time carries all proposals that have come up meanwhile. The thread
 * starts with the first led partition that has followers. Thread-safe.
 */
public final class IsrProposer {
  private static final Logger LOG = LoggerFactory.getLogger(IsrProposer.class);

  /** The counter of partitions that got more in-sync replicas. */
  private static final String EXPANSIONS = "isr-expansions";

  /** The counter of partitions that got fewer. */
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

  /** The proposals to send, at most one for each watched replica. */
  private final Map<IsrProposal, ReplicationState> waiting = new LinkedHashMap<>();

  private boolean stopped;
  private @Nullable WorldThread thread;

  // Only the thread uses these.

  /** Replicas with a failed proposal or one of unknown outcome. They are checked again sooner. */
  private final Set<ReplicationState> unsettled = new LinkedHashSet<>();

  private long unsettledNanos;

  public IsrProposer(World world, IsrProposals proposals, LongSupplier brokerEpoch, long lagNanos) {
    this.world = world;
    this.proposals = proposals;
    this.brokerEpoch = brokerEpoch;
    this.lagNanos = lagNanos;
    monitor = world.threads().newMonitor();
  }

  /** Watches a replica that leads and has followers. */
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

  /** Queues a proposal. The replica gets the outcome. */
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

  /** Makes replicas propose what is due. Those in doubt are checked again soon. */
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

  /** The next proposals, or none when a check is due; null at the end. */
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

  /** The number of in-sync replicas, as far as this node knows; 0 if it does not lead. */
  private static int inSync(ReplicationState replica) {
    return replica.role() instanceof Role.Leader leader ? leader.isr().size() : 0;
  }

  private void count(int more) {
    if (more != 0) {
      world.counters().count(more > 0 ? EXPANSIONS : SHRINKS).increment();
    }
  }

  /** Waits for the responses. Returns none if the outcome is unknown or the node stops. */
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

  /** Stops proposing, without waiting for the response to the present request. */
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
