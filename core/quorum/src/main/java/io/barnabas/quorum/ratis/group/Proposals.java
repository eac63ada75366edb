package io.barnabas.quorum.ratis.group;

import io.barnabas.world.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this node's proposals whose outcome is not known yet. Once an entry is in the Raft log,
 * only an applied entry decides its outcome, because the next leader may still commit an entry that
 * Ratis has reported as failed. Thread-safe.
 */
public final class Proposals {
  static final class Proposal {
    private final long callId;
    private final long expectedIndex;
    private final long beganNanos;
    private final CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    private volatile boolean reachedLog;

    private Proposal(long callId, long expectedIndex, long beganNanos) {
      this.callId = callId;
      this.expectedIndex = expectedIndex;
      this.beganNanos = beganNanos;
    }

    long callId() {
      return callId;
    }

    CompletableFuture<Boolean> outcome() {
      return outcome;
    }
  }

  private final Map<Long, Proposal> open = new LinkedHashMap<>();
  private final Clock clock;
  private final int max;
  private long lastCallId;
  private @Nullable IOException ended;

  public Proposals(Clock clock, int max) {
    this.clock = clock;
    this.max = max;
  }

  /**
   * Registers a new pending proposal and returns it, or returns null if too many are pending.
   * Throws if the quorum has ended.
   */
  synchronized @Nullable Proposal add(long expectedIndex) throws IOException {
    if (ended != null) {
      throw new IOException(ended.getMessage(), ended);
    }
    if (open.size() >= max) {
      return null;
    }
    Proposal proposal = new Proposal(++lastCallId, expectedIndex, clock.nanoTime());
    open.put(proposal.callId, proposal);
    return proposal;
  }

  synchronized boolean hasPending() {
    return !open.isEmpty();
  }

  /** For how long the oldest entry has waited for Ratis to take it into its log; 0 if none does. */
  synchronized long waitingNanos() {
    return open.values().stream()
        .filter(proposal -> !proposal.reachedLog)
        .findFirst()
        .map(proposal -> clock.nanoTime() - proposal.beganNanos)
        .orElse(0L);
  }

  /** Returns a fresh Ratis call id for a request that is not a proposal. */
  synchronized long nextCallId() {
    return ++lastCallId;
  }

  /**
   * Records that a proposal has entered the Raft log. From now on it may be committed, whatever
   * failure Ratis reports.
   */
  synchronized void markInRaftLog(long callId) {
    Proposal proposal = open.get(callId);
    if (proposal != null) {
      proposal.reachedLog = true;
    }
  }

  /**
   * Fails a proposal that Ratis has rejected, unless its entry has already entered the Raft log and
   * so may still be committed.
   */
  void failUnlessInRaftLog(Proposal proposal, IOException reason) {
    synchronized (this) {
      if (proposal.reachedLog || open.remove(proposal.callId) == null) {
        return;
      }
    }
    proposal.outcome.completeExceptionally(reason);
  }

  /**
   * Completes pending proposals after a committed Raft entry was processed: the entry's own
   * proposal, and with false all proposals whose expected index is now stale.
   *
   * @param callId the call id if this process proposed the entry, and otherwise 0
   * @param taken whether the entry was accepted and now has the given {@code index}
   * @param index the index of the last accepted entry
   */
  void completeAfterApply(long callId, boolean taken, long index) {
    List<Proposal> beaten = new ArrayList<>();
    Proposal own;
    synchronized (this) {
      own = callId == 0 ? null : open.remove(callId);
      Iterator<Proposal> proposals = open.values().iterator();
      while (proposals.hasNext()) {
        Proposal proposal = proposals.next();
        if (proposal.expectedIndex < index) {
          proposals.remove();
          beaten.add(proposal);
        }
      }
    }
    if (own != null) {
      own.outcome.complete(taken);
    }
    beaten.forEach(proposal -> proposal.outcome.complete(false));
  }

  /**
   * Fails the pending proposals that a newly loaded snapshot has passed. Their outcome is unknown,
   * because the snapshot does not show which entries it includes.
   */
  void failProposalsCoveredBySnapshot(long index) {
    fail(index, new IOException("The outcome is unknown: a snapshot replaced the log"));
  }

  /**
   * Fails all pending proposals with the given reason and rejects new ones, because no more entries
   * will be applied.
   */
  public void failAllAndClose(IOException reason) {
    synchronized (this) {
      if (ended == null) {
        ended = reason;
      }
    }
    fail(Long.MAX_VALUE, reason);
  }

  private void fail(long belowIndex, IOException reason) {
    List<Proposal> unknown = new ArrayList<>();
    synchronized (this) {
      open.values()
          .removeIf(proposal -> proposal.expectedIndex < belowIndex && unknown.add(proposal));
    }
    unknown.forEach(proposal -> proposal.outcome.completeExceptionally(reason));
  }
}
