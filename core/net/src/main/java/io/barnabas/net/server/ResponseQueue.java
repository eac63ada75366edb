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
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The responses of one connection, in the order of their requests. The reading thread writes a
 * response that is ready at once if the queue is empty. The writing thread writes all others; it
 * starts with the first call that is queued. {@link Call#respondOnCurrentThread} lets a third
 * thread write the oldest response. Thread-safe.
 *
 * <p>A call begins as OPEN. Only the thread that makes it TAKEN writes its response.
 *
 * <pre>
 * from        to       thread   when
 * OPEN        DONE     any      completeCall: the handler responds, or closes the connection
 * OPEN        TAKEN    third    respondOnCurrentThread: oldest call, and idle writing thread
 * DONE        TAKEN    reading  writeOrEnqueue: the queue is empty, so the call never enters it
 * DONE        TAKEN    writing  awaitReadyCalls: the call and all older ones in the queue are DONE
 * OPEN, DONE  DROPPED  any      the connection has ended or broken
 * </pre>
 */
final class ResponseQueue {
  /**
   * The maximum number of calls in the response queue. The connection is not read while the queue
   * is full.
   */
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
  private boolean isWriterIdle;

  /**
   * Whether the reading thread waits for the queue to empty. The idle writing thread waits on the
   * same monitor, and a signal that the reading thread does not need would wake it for nothing.
   */
  private boolean isEmptyAwaited;

  private boolean draining;
  private volatile boolean ended;

  interface Owner {
    /** Starts a thread that calls {@link #writeLoop}. */
    void startWriter();

    /**
     * Registers that a handler's own thread is about to write a response, so that the connection
     * keeps its buffers until that thread is done. Called under the queue's lock, before the
     * connection has ended.
     */
    void registerHandlerThread();

    /**
     * Writes the call's response on the current thread, which belongs to the handler, and then
     * unregisters that thread from the connection.
     */
    void writeOnHandlerThread(PendingCall call);

    /**
     * Called on the reading thread when the response queue is full, before that thread waits for
     * space.
     */
    void onQueueFull();

    /** Called after {@link #drain} when the queue has become empty. */
    void onQueueDrained();

    /**
     * Runs callbacks that handlers have registered, and logs their failures. Called without holding
     * locks.
     */
    void runCallbacks(List<Runnable> actions);
  }

  ResponseQueue(Monitor monitor, ResponseWriter writer, Owner owner) {
    this.monitor = monitor;
    this.writer = writer;
    this.owner = owner;
  }

  // --- any thread

  /**
   * Stores a handler's response, or its reason to close the connection, and wakes the writing
   * thread if this is the oldest call. Discards the response if the connection has ended.
   */
  void completeCall(PendingCall call, @Nullable ApiMessage response, @Nullable String closeReason) {
    monitor.lock();
    try {
      if (call.state() == State.DONE || call.state() == State.TAKEN) {
        throw new IllegalStateException("a second response to " + call);
      }
      if (!ended && call.state() == State.OPEN) {
        call.setResult(State.DONE, response, closeReason);
        if (isWriterIdle && queue.peek() == call) {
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

  /**
   * Writes the response on the calling thread if its call is the oldest and the writing thread is
   * idle. Otherwise leaves the response to the connection's own threads.
   */
  void respondOnCurrentThread(PendingCall call, ApiMessage response) {
    boolean here;
    monitor.lock();
    try {
      // The writing thread is idle and cannot proceed before this call, the oldest, is done. So
      // this thread may use the writer.
      here = isWriterIdle && !ended && call.state() == State.OPEN && queue.peek() == call;
      if (here) {
        call.setResult(State.TAKEN, response, null);
        owner.registerHandlerThread();
      }
    } finally {
      monitor.unlock();
    }
    if (here) {
      owner.writeOnHandlerThread(call);
    } else {
      completeCall(call, response, null);
    }
  }

  /**
   * Writes and flushes the oldest response on a handler's own thread, and removes its call from the
   * queue. That thread must have been registered with {@link Owner#registerHandlerThread}.
   */
  void writeOnHandlerThread(PendingCall call) throws IOException {
    call.writeTo(writer);
    writer.flush();
    removeWrittenCalls(new ArrayList<>(List.of(call)));
  }

  /**
   * Registers an action to run if the connection closes before the call has a response. Runs it at
   * once if the connection is already closed.
   */
  void onDisconnect(PendingCall call, Runnable action) {
    monitor.lock();
    try {
      if (!call.registerDisconnectCallback(action, ended)) {
        return;
      }
    } finally {
      monitor.unlock();
    }
    action.run();
  }

  /**
   * Registers an action to run if the node begins to shut down before the call has a response. Runs
   * it at once if the shutdown has already begun.
   */
  void onDrain(PendingCall call, Runnable action) {
    monitor.lock();
    try {
      if (!call.registerDrainCallback(action, ended, draining)) {
        return;
      }
    } finally {
      monitor.unlock();
    }
    action.run();
  }

  /**
   * Counts an unsent response that keeps the given file pinned in the node's cache of tiered
   * storage.
   */
  void pin(MemoryFile file) {
    lastPinned = file;
    pinning.incrementAndGet();
  }

  void unpin() {
    pinning.decrementAndGet();
  }

  /**
   * Returns the number of socket writes so far if an unsent response pins a file in the cache of
   * tiered storage while downloads wait for space. Otherwise returns -1.
   */
  long writeCountWhilePinningCache() {
    MemoryFile file = lastPinned;
    return file != null && pinning.get() > 0 && file.isCacheScarce() ? writer.writeCount() : -1;
  }

  boolean isEnded() {
    return ended;
  }

  /**
   * Returns whether the oldest call still has no response from its handler, so that the client is
   * waiting for this node.
   */
  boolean isAwaitingHandler() {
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

  /** Returns the number of queued calls that match the predicate. */
  int count(Predicate<PendingCall> which) {
    monitor.lock();
    try {
      return (int) queue.stream().filter(which).count();
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Begins a graceful shutdown of the connection: runs the drain callbacks of all queued calls, and
   * of each call that is queued later.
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
    owner.runCallbacks(actions);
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
   * Accepts a call whose handler has returned. Writes its response if that is ready and the queue
   * is empty, and otherwise queues the call. Blocks until the queue has space for the next call. If
   * the connection has ended or breaks, runs the call's disconnect callback.
   */
  void writeOrEnqueue(PendingCall call) throws IOException, CloseException {
    if (tryClaimForDirectWrite(call)) {
      writeDirect(call);
      return;
    }
    boolean added = false;
    try {
      flush();
      if (hasResponse(call)) {
        call.measureWaitingResponse();
      }
      added = add(call);
    } finally {
      if (!added) {
        drop(call);
      }
    }
    if (monitor.locked(this::isFull)) {
      owner.onQueueFull();
      awaitQueueSpace();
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
    owner.runCallbacks(actions);
  }

  private boolean tryClaimForDirectWrite(PendingCall call) {
    monitor.lock();
    try {
      return !ended && queue.isEmpty() && call.tryClaimForWriting();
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
      throw call.newCloseException();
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
    owner.runCallbacks(actions);
    return true;
  }

  private void awaitQueueSpace() {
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
      isEmptyAwaited = true;
      while (!queue.isEmpty() && !ended) {
        monitor.await();
      }
    } finally {
      isEmptyAwaited = false;
      monitor.unlock();
    }
  }

  // --- the writing thread

  /** Writes responses until the connection ends. */
  void writeLoop() throws IOException, CloseException {
    List<PendingCall> batch = new ArrayList<>();
    while (awaitReadyCalls(batch)) {
      int next = 0;
      try {
        while (next < batch.size()) {
          PendingCall call = batch.get(next++);
          call.writeTo(writer);
          if (call.closesConnection()) {
            writer.flush();
            throw call.newCloseException();
          }
        }
        writer.flush();
      } finally {
        batch.subList(next, batch.size()).forEach(PendingCall::releaseRecords);
      }
      removeWrittenCalls(batch);
    }
  }

  private boolean awaitReadyCalls(List<PendingCall> batch) {
    monitor.lock();
    try {
      isWriterIdle = true;
      while (!ended && !isHeadDone()) {
        monitor.await();
      }
      isWriterIdle = false;
      if (ended) {
        return false;
      }
      for (PendingCall call : queue) {
        if (!call.tryClaimForWriting()) {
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

  private void removeWrittenCalls(List<PendingCall> batch) {
    boolean drained;
    monitor.lock();
    try {
      boolean full = isFull();
      for (int i = 0; i < batch.size() && !queue.isEmpty(); i++) {
        waitingBytes -= queue.remove().waitingBytes();
      }
      drained = draining && queue.isEmpty();
      if (full || (isEmptyAwaited && queue.isEmpty()) || (isWriterIdle && isHeadDone())) {
        monitor.signalAll();
      }
    } finally {
      monitor.unlock();
    }
    batch.clear();
    if (drained) {
      owner.onQueueDrained();
    }
  }
}
