package io.barnabas.quorum.ratis.transport;

import io.barnabas.quorum.ratis.HangCheck;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * A gate that lets other servers' Raft requests through to Ratis only while its group runs. Closing
 * the gate waits for the requests that Ratis is processing, so that none reaches a group that is
 * stopping. That wait is limited, in case the group hangs.
 */
public final class RaftRequestAdmission {
  private static final long PATIENCE_NANOS = 2_000_000_000L;
  private static final long LOOK_AGAIN_NANOS = 1_000_000L;

  /**
   * The longest time that a leadership transfer's election waits for the leader's final commit
   * entry. It leaves most of the transfer's one second for the election.
   */
  private static final long COMMIT_ENTRY_NANOS = 300_000_000L;

  /**
   * If the last entries arrived longer ago than this, a leadership transfer does not wait for their
   * commit, because the leader's disk may hang.
   */
  private static final long STALLED_NANOS = 1_000_000_000L;

  /** An incoming gRPC call from another Raft server, which carries one or more requests. */
  interface Call {
    /** Aborts the gRPC call, so that the other server opens a new one. */
    void abort();
  }

  /**
   * The state for delivering entries to Ratis. Each start of Raft has its own, because a hung
   * thread may keep the lock.
   *
   * @param turn held from the check for unflushed entries until Ratis has the request
   */
  private record Writing(LongPredicate isUnderWay, ReentrantLock turn) {}

  private final World world;
  private final Monitor monitor;
  private volatile boolean open;
  private volatile long ledNanos;
  private volatile Writing writing = new Writing(_ -> false, new ReentrantLock());
  private final OfferedEntries entries;

  // Under the monitor.
  private final Set<Call> calls = new HashSet<>();

  /** The requests that Ratis is currently processing, the oldest first. */
  private final Set<Request> taking = new LinkedHashSet<>();

  private static final class Request {
    private final long beganNanos;

    Request(long beganNanos) {
      this.beganNanos = beganNanos;
    }
  }

  public RaftRequestAdmission(World world) {
    this.world = world;
    monitor = world.threads().newMonitor();
    entries = new OfferedEntries(world.clock());
  }

  public boolean isOpen() {
    return open;
  }

  public void open() {
    ledNanos = world.clock().nanoTime();
    open = true;
  }

  /**
   * Sets the test for which indexes have unflushed entries, for a newly started Raft group. {@link
   * #deliverAfterOverlapsFlushed} delays requests that overlap them.
   */
  public void setUnflushedEntries(LongPredicate entriesUnderWay) {
    writing = new Writing(entriesUnderWay, new ReentrantLock());
  }

  /**
   * Passes a request with entries to Ratis, after waiting until no earlier request has an unflushed
   * entry at any of their indexes. Call it within {@link #runIfOpen}, so that {@link HangCheck}
   * detects a wait that is too long.
   *
   * @return false if the gate closed first
   */
  boolean deliverAfterOverlapsFlushed(long firstIndex, long lastIndex, Runnable request) {
    return deliverWhen(
        () -> LongStream.rangeClosed(firstIndex, lastIndex).noneMatch(writing.isUnderWay), request);
  }

  /**
   * Passes a request that changes the log to Ratis, as soon as the condition holds. No other such
   * request passes between the check and the delivery.
   *
   * @return false if the gate closed first
   */
  boolean deliverWhen(BooleanSupplier condition, Runnable request) {
    while (!tryDeliver(writing, condition, request)) {
      if (!open) {
        return false;
      }
      world.threads().sleep(LOOK_AGAIN_NANOS);
    }
    return true;
  }

  private static boolean tryDeliver(Writing now, BooleanSupplier condition, Runnable request) {
    if (!now.turn.tryLock()) {
      return false;
    }
    try {
      if (!condition.getAsBoolean()) {
        return false;
      }
      request.run();
      return true;
    } finally {
      now.turn.unlock();
    }
  }

  /**
   * Delays the election of a leadership transfer until this node's log is as long as the leader's
   * will be. Ratis (3.3.0) triggers the successor as soon as it has the last entry, but appends
   * another entry when that is committed. Voters with the longer log would refuse their votes.
   */
  void awaitCommitEntry(BooleanSupplier isDue) {
    long sinceNanos = world.clock().nanoTime();
    if (sinceNanos - entries.lastNanos() > STALLED_NANOS) {
      return;
    }
    while (open
        && world.clock().nanoTime() - sinceNanos < COMMIT_ENTRY_NANOS
        && isDue.getAsBoolean()) {
      world.threads().sleep(LOOK_AGAIN_NANOS);
    }
  }

  public OfferedEntries entries() {
    return entries;
  }

  /** Records that a leader is alive now, because it has sent a request or is this node. */
  public void recordLeaderContact() {
    ledNanos = world.clock().nanoTime();
  }

  /**
   * Returns the time since a leader was last known to be alive, or since the Raft group started if
   * that is more recent.
   */
  public long nanosSinceLeaderContact() {
    return world.clock().nanoTime() - ledNanos;
  }

  /**
   * Returns for how long Ratis has been processing its oldest unfinished request, or 0 if there is
   * none.
   */
  public long oldestRequestAgeNanos() {
    return monitor.locked(() ->
        taking.isEmpty() ? 0 : world.clock().nanoTime() - taking.iterator().next().beganNanos);
  }

  void registerCall(Call call) {
    monitor.runLocked(() -> calls.add(call));
  }

  void unregisterCall(Call call) {
    monitor.runLocked(() -> calls.remove(call));
  }

  /**
   * Stops admitting Raft requests, and waits up to two seconds for those in progress. If one hangs,
   * aborts all incoming calls.
   */
  public void close() {
    List<Call> hung = List.of();
    monitor.lock();
    try {
      open = false;
      long deadlineNanos = world.clock().nanoTime() + PATIENCE_NANOS;
      boolean inTime = true;
      while (!taking.isEmpty() && inTime) {
        inTime = monitor.awaitUntil(deadlineNanos);
      }
      if (!taking.isEmpty()) {
        taking.clear();
        hung = List.copyOf(calls);
        calls.clear();
      }
    } finally {
      monitor.unlock();
    }
    hung.forEach(Call::abort);
  }

  /**
   * Runs a Raft request and tracks it as in progress meanwhile. Returns false without running it if
   * the gate is closed.
   */
  boolean runIfOpen(Runnable request) {
    Request passing = new Request(world.clock().nanoTime());
    monitor.lock();
    try {
      if (!open) {
        return false;
      }
      taking.add(passing);
    } finally {
      monitor.unlock();
    }
    try {
      request.run();
      return true;
    } finally {
      markRequestFinished(passing);
    }
  }

  private void markRequestFinished(Request request) {
    monitor.update(() -> taking.remove(request));
  }
}
