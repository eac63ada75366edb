package io.barnabas.net.server;

import io.barnabas.net.Call;
import io.barnabas.net.server.PendingCall.State;
import io.barnabas.world.MemoryFile;
import io.barnabas.world.Monitor;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The responses of one connection, in the order of their requests. The reading thread writes a
 * response that is ready at once if the queue is empty. The writing thread writes all others; it
 * starts with the first call that is queued. {@link Call#respondHere} lets a third thread write the
 * oldest response. Thread-safe.
 *
 * <p>A call begins as OPEN. Only the thread that makes it TAKEN writes its response.
 *
 * <pre>
 * from        to       thread   when
 * OPEN        DONE     any      done: the handler responds, or wants the connection closed
 * OPEN        TAKEN    third    respondHere: the call is the oldest, and the writing thread waits
 * DONE        TAKEN    reading  handled: the queue is empty, so the call never enters it
 * DONE        TAKEN    writing  takeBatch: the call and all older ones in the queue are DONE
 * OPEN, DONE  DROPPED  any      end, done, handled: the connection has ended or broken
 * </pre>
 */
final class ResponseQueue {
  /** The most calls in the queue. The connection is not read while it is full. */
  static final int MAX_WAITING = 32;

  /**
   * The connection is not read while finished responses in the queue have more bytes than this,
   * without their records.
   */
  static final int MAX_WAITING_BYTES = 256 * 1024;

  /** The reading thread flushes its responses as soon as they have this many bytes. */
  private static final int MAX_UNFLUSHED_BYTES = 4 * 1024;

  private final Monitor monitor;
  private final ResponseWriter writer;
  private final Owner owner;
  private final Deque<PendingCall> queue = new ArrayDeque<>(2);
  private final AtomicInteger pinning = new AtomicInteger();
  private volatile @Nullable MemoryFile lastPinned;

  /** Whether the reading thread has written since its last flush. Only that thread uses it. */
  private boolean unflushed;

  private long waitingBytes;
  private boolean writerStarted;
  private boolean waited;
  private boolean draining;
  private volatile boolean ended;

  interface Owner {
    /** Starts a thread that calls {@link #writeLoop}. */
    void startWriter();

    /**
     * Counts a foreign thread that is about to write a response. Called under this queue's lock,
     * before the connection ends.
     */
    void guestComes();

    /** Has the foreign thread write the response, then counts it out. */
    void guestWrites(PendingCall call);

    /** Called on the reading thread, before it waits for space in the queue. */
    void full();

    /** Called after {@link #drain} when the queue has become empty. */
    void drained();

    /** Runs callbacks of handlers. Called without locks. */
    void tell(List<Runnable> actions);
  }

  ResponseQueue(Monitor monitor, ResponseWriter writer, Owner owner) {
    this.monitor = monitor;
    this.writer = writer;
    this.owner = owner;
  }

  // --- any thread

  /** Stores the response of a call; see {@link Call}. */
  void done(PendingCall call, @Nullable ApiMessage response, @Nullable String closeReason) {
    monitor.lock();
    try {
      if (call.state() == State.DONE || call.state() == State.TAKEN) {
        throw new IllegalStateException("a second response to " + call);
      }
      if (!ended && call.state() == State.OPEN) {
        call.ready(State.DONE, response, closeReason);
        if (waited && queue.peek() == call) {
          monitor.signalAll();
        }
        return;
      }
      call.markDropped();
    } finally {
      monitor.unlock();
    }
    ResponseRecords.close(response);
  }

  /** See {@link Call#respondHere}. */
  void respondHere(PendingCall call, ApiMessage response) {
    boolean here;
    monitor.lock();
    try {
      // The writing thread sleeps, and cannot wake before this call, the oldest, is done.
      here = waited && !ended && call.state() == State.OPEN && queue.peek() == call;
      if (here) {
        call.ready(State.TAKEN, response, null);
        owner.guestComes();
      }
    } finally {
      monitor.unlock();
    }
    if (here) {
      owner.guestWrites(call);
    } else {
      done(call, response, null);
    }
  }

  /** Writes the oldest response on a foreign thread, which {@link Owner#guestComes} has counted. */
  void writeAsGuest(PendingCall call) throws IOException {
    call.writeTo(writer);
    writer.flush();
    finished(new ArrayList<>(List.of(call)));
  }

  /** See {@link Call#onDisconnect}. */
  void onDisconnect(PendingCall call, Runnable action) {
    monitor.lock();
    try {
      if (!call.awaitDisconnect(action, ended)) {
        return;
      }
    } finally {
      monitor.unlock();
    }
    action.run();
  }

  /** See {@link Call#onDrain}. */
  void onDrain(PendingCall call, Runnable action) {
    monitor.lock();
    try {
      if (!call.awaitDrain(action, ended, draining)) {
        return;
      }
    } finally {
      monitor.unlock();
    }
    action.run();
  }

  /** Counts an unsent response that pins a file in the one cache of tiered storage. */
  void pin(MemoryFile file) {
    lastPinned = file;
    pinning.incrementAndGet();
  }

  void unpin() {
    pinning.decrementAndGet();
  }

  /** The number of writes so far if such a response keeps downloads waiting, or else -1. */
  long writesWhilePinning() {
    MemoryFile file = lastPinned;
    return file != null && pinning.get() > 0 && file.isCacheScarce() ? writer.writesSeen() : -1;
  }

  boolean isEnded() {
    return ended;
  }

  /** Whether the oldest call is pending, so that the client waits for this node. */
  boolean isOwing() {
    monitor.lock();
    try {
      PendingCall oldest = queue.peek();
      return oldest != null && oldest.state() == State.OPEN;
    } finally {
      monitor.unlock();
    }
  }

  /** The number of calls in the queue, including those that the writing thread is sending. */
  int size() {
    return count(_ -> true);
  }

  /** The number of calls in the queue that are in one of some states. */
  int count(Predicate<PendingCall> which) {
    monitor.lock();
    try {
      return (int) queue.stream().filter(which).count();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Begins the end of the connection: runs the drain callbacks of all queued calls, and of each
   * call that is queued later.
   */
  void drain() {
    List<Runnable> actions = new ArrayList<>();
    monitor.lock();
    try {
      draining = true;
      queue.forEach(call -> call.takeDrainAction(actions));
    } finally {
      monitor.unlock();
    }
    owner.tell(actions);
  }

  /**
   * Ends the connection's responses and drops all that are not sent.
   *
   * @return the disconnect callbacks, which the caller runs without holding locks; null if the
   *     queue had ended before
   */
  @Nullable List<Runnable> end() {
    List<Runnable> actions = new ArrayList<>();
    List<PendingCall> dropped = new ArrayList<>();
    monitor.lock();
    try {
      if (ended) {
        return null;
      }
      ended = true;
      for (PendingCall call : queue) {
        if (call.state() != State.TAKEN) {
          call.drop(actions);
          dropped.add(call);
        }
      }
      queue.clear();
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    dropped.forEach(PendingCall::releaseRecords);
    return actions;
  }

  // --- the reading thread

  /**
   * Takes a call whose handler has returned. Writes its response if that is ready and the queue is
   * empty; queues the call otherwise. Returns when the queue has space for the next call. If the
   * connection has ended or breaks, the call's disconnect callback runs, as in {@link #end}.
   */
  void handled(PendingCall call) throws IOException, CloseException {
    if (takeDirect(call)) {
      writeDirect(call);
      return;
    }
    boolean added = false;
    try {
      flush();
      if (hasResponse(call)) {
        call.weighResponse();
      }
      added = add(call);
    } finally {
      if (!added) {
        drop(call);
      }
    }
    if (monitor.locked(this::isFull)) {
      owner.full();
      awaitPlace();
    }
  }

  private void drop(PendingCall call) {
    List<Runnable> actions = new ArrayList<>();
    monitor.lock();
    try {
      call.drop(actions);
    } finally {
      monitor.unlock();
    }
    call.releaseRecords();
    owner.tell(actions);
  }

  private boolean takeDirect(PendingCall call) {
    monitor.lock();
    try {
      return !ended && queue.isEmpty() && call.take();
    } finally {
      monitor.unlock();
    }
  }

  private void writeDirect(PendingCall call) throws IOException, CloseException {
    call.writeTo(writer);
    unflushed = true;
    if (writer.unflushedBytes() >= MAX_UNFLUSHED_BYTES || call.closesConnection()) {
      flush();
    }
    if (call.closesConnection()) {
      throw call.closing();
    }
  }

  /**
   * Sends what the reading thread has written. That thread must call this before it waits for
   * anything.
   */
  void flush() throws IOException {
    if (unflushed) {
      unflushed = false;
      writer.flush();
    }
  }

  private boolean hasResponse(PendingCall call) {
    monitor.lock();
    try {
      return call.hasResponse();
    } finally {
      monitor.unlock();
    }
  }

  private boolean isFull() {
    return queue.size() >= MAX_WAITING || waitingBytes > MAX_WAITING_BYTES;
  }

  private boolean add(PendingCall call) {
    List<Runnable> actions = new ArrayList<>(1);
    monitor.lock();
    try {
      if (ended) {
        return false;
      }
      queue.add(call);
      waitingBytes += call.waitingBytes();
      if (!writerStarted) {
        writerStarted = true;
        owner.startWriter();
      } else if (queue.peek() == call && call.state() == State.DONE) {
        monitor.signalAll();
      }
      if (draining) {
        call.takeDrainAction(actions);
      }
    } finally {
      monitor.unlock();
    }
    owner.tell(actions);
    return true;
  }

  private void awaitPlace() {
    monitor.lock();
    try {
      while (isFull() && !ended) {
        monitor.await();
      }
    } finally {
      monitor.unlock();
    }
  }

  /** Waits until the connection ends or has no more responses to send. */
  void awaitEmpty() {
    monitor.lock();
    try {
      while (!queue.isEmpty() && !ended) {
        monitor.await();
      }
    } finally {
      monitor.unlock();
    }
  }

  /** The same with a deadline. Returns whether the queue is empty. */
  boolean awaitEmpty(long deadlineNanos) {
    monitor.lock();
    try {
      while (!queue.isEmpty() && monitor.awaitUntil(deadlineNanos)) {}
      return queue.isEmpty();
    } finally {
      monitor.unlock();
    }
  }

  /** The number of calls if all of them are Produce requests, else 0. */
  int countIfOnlyProduce() {
    monitor.lock();
    try {
      return queue.stream().allMatch(call -> call.api() == ApiKeys.PRODUCE) ? queue.size() : 0;
    } finally {
      monitor.unlock();
    }
  }

  // --- the writing thread

  /** Writes responses until the connection ends. */
  void writeLoop() throws IOException, CloseException {
    List<PendingCall> batch = new ArrayList<>();
    while (takeBatch(batch)) {
      int next = 0;
      try {
        while (next < batch.size()) {
          PendingCall call = batch.get(next++);
          call.writeTo(writer);
          if (call.closesConnection()) {
            writer.flush();
            throw call.closing();
          }
        }
        writer.flush();
      } finally {
        batch.subList(next, batch.size()).forEach(PendingCall::releaseRecords);
      }
      finished(batch);
    }
  }

  private boolean takeBatch(List<PendingCall> batch) {
    monitor.lock();
    try {
      waited = true;
      while (!ended && !isHeadDone()) {
        monitor.await();
      }
      waited = false;
      if (ended) {
        return false;
      }
      for (PendingCall call : queue) {
        if (!call.take()) {
          break;
        }
        batch.add(call);
      }
      return true;
    } finally {
      monitor.unlock();
    }
  }

  private boolean isHeadDone() {
    PendingCall head = queue.peek();
    return head != null && head.state() == State.DONE;
  }

  private void finished(List<PendingCall> batch) {
    boolean drained;
    monitor.lock();
    try {
      boolean full = isFull();
      for (int i = 0; i < batch.size() && !queue.isEmpty(); i++) {
        waitingBytes -= queue.remove().waitingBytes();
      }
      drained = draining && queue.isEmpty();
      if (full || queue.isEmpty() || (waited && isHeadDone())) {
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
    batch.clear();
    if (drained) {
      owner.drained();
    }
  }
}
