package io.barnabas.quorum.ratis.transport;

import io.barnabas.quorum.ratis.HangCheck;
import io.barnabas.quorum.ratis.group.UnflushedEntries;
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
 * Lets requests of other servers through to Ratis while its group runs. A close waits for the
 * requests that are being taken, so that none meets a group that is about to stop. It does not wait
 * for a group that hangs.
 */
public final class RaftRequestAdmission {
  private static final long PATIENCE_NANOS = 2_000_000_000L;
  private static final long LOOK_AGAIN_NANOS = 1_000_000L;

  /** Leaves most of a hand-over's second for the election. */
  private static final long COMMIT_ENTRY_NANOS = 300_000_000L;

  /** No commit is expected of older entries: the leader's disk may hang. */
  private static final long STALLED_NANOS = 1_000_000_000L;

  /** A call of another server, which brings requests. */
  interface Call {
    /** Ends the call, so that the other server begins a new one. */
    void cut();
  }

  /**
   * Belongs to one start of Raft, because a thread that hangs may keep the lock.
   *
   * @param turn held from the look at the entries under way until Ratis has the request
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

  /** The requests that are being taken, the oldest first. */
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

  /** From now on {@link #deliver} asks these {@link UnflushedEntries}. */
  public void watch(LongPredicate entriesUnderWay) {
    writing = new Writing(entriesUnderWay, new ReentrantLock());
  }

  /**
   * Gives Ratis a request with entries, once no earlier request's entry at one of their indexes is
   * under way. To be called within {@link #pass}, so that {@link HangCheck} ends a wait that is too
   * long.
   *
   * @return false if the gate has closed before
   */
  boolean deliver(long firstIndex, long lastIndex, Runnable request) {
    while (!tryDeliver(writing, firstIndex, lastIndex, request)) {
      if (!open) {
        return false;
      }
      world.threads().sleep(LOOK_AGAIN_NANOS);
    }
    return true;
  }

  private static boolean tryDeliver(
      Writing now, long firstIndex, long lastIndex, Runnable request) {
    if (!now.turn.tryLock()) {
      return false;
    }
    try {
      if (LongStream.rangeClosed(firstIndex, lastIndex).anyMatch(now.isUnderWay)) {
        return false;
      }
      request.run();
      return true;
    } finally {
      now.turn.unlock();
    }
  }

  /**
   * Delays the election of a hand-over until this log is as long as the leader's will be. Ratis
   * (3.3.0) calls the successor as soon as it has the last entry, but appends another one when that
   * is committed. Voters with the longer log would refuse their votes.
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

  /** A leader runs: it has sent a request, or is this node. */
  public void led() {
    ledNanos = world.clock().nanoTime();
  }

  /** Since a leader was known to run, or since Raft began. */
  public long unledNanos() {
    return world.clock().nanoTime() - ledNanos;
  }

  /** For how long Raft has been taking the oldest request that it takes; 0 if there is none. */
  public long busyNanos() {
    return monitor.locked(() ->
        taking.isEmpty() ? 0 : world.clock().nanoTime() - taking.iterator().next().beganNanos);
  }

  void began(Call call) {
    monitor.runLocked(() -> calls.add(call));
  }

  void ended(Call call) {
    monitor.runLocked(() -> calls.remove(call));
  }

  /** From now on nothing passes. Cuts all calls if a request hangs. */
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
    hung.forEach(Call::cut);
  }

  /** Has a request taken; false, and nothing done, if the gate is closed. */
  boolean pass(Runnable request) {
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
      taken(passing);
    }
  }

  private void taken(Request request) {
    monitor.update(() -> taking.remove(request));
  }
}
