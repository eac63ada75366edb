package io.barnabas.net;

import io.barnabas.world.Monitor;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;

/**
 * The answers of one connection, in the order of their requests. The reading thread writes an
 * answer that is ready at once if the queue is empty. The writing thread writes all others; it
 * starts with the first call that is queued. {@link Call#answerHere} lets a third thread write the
 * oldest answer. Thread-safe.
 *
 * <p>A call begins as OPEN. Only the thread that makes it TAKEN writes its answer.
 *
 * <pre>
 * from        to       thread   when
 * OPEN        DONE     any      done: the handler answers, or wants the connection closed
 * OPEN        TAKEN    third    answerHere: the call is the oldest, and the writing thread waits
 * DONE        TAKEN    reading  handled: the queue is empty, so the call never enters it
 * DONE        TAKEN    writing  takeBatch: the call and all older ones in the queue are DONE
 * OPEN, DONE  DROPPED  any      end, done, handled: the connection has ended or broken
 * </pre>
 */
final class AnswerQueue {
  /** The most calls in the queue. The connection is not read while it is full. */
  static final int MAX_WAITING = 32;

  /**
   * The connection is not read while finished answers in the queue have more bytes than this,
   * without their records.
   */
  static final int MAX_WAITING_BYTES = 256 * 1024;

  /** The reading thread flushes its answers as soon as they have this many bytes. */
  private static final int MAX_UNFLUSHED_BYTES = 4 * 1024;

  private final Monitor monitor;
  private final AnswerWriter writer;
  private final Owner owner;
  private final Deque<PendingCall> queue = new ArrayDeque<>(2);

  /** Whether the reading thread has written since its last flush. Only that thread uses it. */
  private boolean unflushed;

  private long waitingBytes;
  private boolean writerStarted;
  private boolean waited;
  private boolean draining;
  private volatile boolean ended;

  /** The connection that the answers belong to. */
  interface Owner {
    /** Starts a thread that calls {@link #writeLoop}. */
    void startWriter();

    /**
     * Counts a foreign thread that is about to write an answer. Called under this queue's lock,
     * before the connection ends.
     */
    void guestComes();

    /** Has the foreign thread write the answer, then counts it out. */
    void guestWrites(PendingCall call);

    /** Called after {@link #drain} when the queue has become empty. */
    void drained();

    /** Runs callbacks of handlers. Called without locks. */
    void tell(List<Runnable> actions);
  }

  AnswerQueue(Monitor monitor, AnswerWriter writer, Owner owner) {
    this.monitor = monitor;
    this.writer = writer;
    this.owner = owner;
  }

  // --- any thread

  /** Stores the answer of a call; see {@link Call}. */
  void done(PendingCall call, @Nullable ApiMessage response, @Nullable String closeReason) {
    monitor.lock();
    try {
      if (call.state == PendingCall.State.DONE || call.state == PendingCall.State.TAKEN) {
        throw new IllegalStateException("a second answer to " + call);
      }
      if (!ended && call.state == PendingCall.State.OPEN) {
        call.ready(PendingCall.State.DONE, response);
        call.closeReason = closeReason;
        if (waited && queue.peek() == call) {
          monitor.signalAll();
        }
        return;
      }
      call.state = PendingCall.State.DROPPED;
    } finally {
      monitor.unlock();
    }
    AnswerRecords.close(response);
  }

  /** See {@link Call#answerHere}. */
  void answerHere(PendingCall call, ApiMessage response) {
    boolean here;
    monitor.lock();
    try {
      // The writing thread sleeps, and cannot wake before this call, the oldest, is done.
      here = waited && !ended && call.state == PendingCall.State.OPEN && queue.peek() == call;
      if (here) {
        call.ready(PendingCall.State.TAKEN, response);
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

  /** Writes the oldest answer on a foreign thread, which {@link Owner#guestComes} has counted. */
  void writeAsGuest(PendingCall call) throws IOException {
    write(call);
    writer.flush();
    finished(new ArrayList<>(List.of(call)));
  }

  /** See {@link Call#onDisconnect}. */
  void onDisconnect(PendingCall call, Runnable action) {
    monitor.lock();
    try {
      if (call.onDisconnect != null) {
        throw new IllegalStateException("a second action for " + call);
      }
      if (!ended && call.state != PendingCall.State.DROPPED) {
        if (call.state == PendingCall.State.OPEN) {
          call.onDisconnect = action;
        }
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
      if (call.onDrain != null) {
        throw new IllegalStateException("a second action for " + call);
      }
      if (ended || call.state != PendingCall.State.OPEN) {
        return;
      }
      if (!draining) {
        call.onDrain = action;
        return;
      }
    } finally {
      monitor.unlock();
    }
    action.run();
  }

  /** Whether the connection has ended. */
  boolean isEnded() {
    return ended;
  }

  /** Whether the oldest call is unanswered, so that the client waits for this node. */
  boolean isOwing() {
    monitor.lock();
    try {
      PendingCall oldest = queue.peek();
      return oldest != null && oldest.state == PendingCall.State.OPEN;
    } finally {
      monitor.unlock();
    }
  }

  /** The number of calls in the queue, including those that the writing thread is sending. */
  int size() {
    return count(_ -> true);
  }

  /** The number of calls in the queue that are in one of some states. */
  int count(Predicate<PendingCall.State> which) {
    monitor.lock();
    try {
      return (int) queue.stream().filter(call -> which.test(call.state)).count();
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
      queue.forEach(call -> takeDrainAction(call, actions));
    } finally {
      monitor.unlock();
    }
    owner.tell(actions);
  }

  private static void takeDrainAction(PendingCall call, List<Runnable> actions) {
    if (call.onDrain != null) {
      actions.add(call.onDrain);
      call.onDrain = null;
    }
  }

  /**
   * Ends the connection's answers and drops all that are not sent.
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
        if (call.state != PendingCall.State.TAKEN) {
          drop(call, actions);
          dropped.add(call);
        }
      }
      queue.clear();
      monitor.signalAll();
    } finally {
      monitor.unlock();
    }
    dropped.forEach(call -> AnswerRecords.close(call.response));
    return actions;
  }

  private static void drop(PendingCall call, List<Runnable> actions) {
    call.state = PendingCall.State.DROPPED;
    call.onDrain = null;
    if (call.onDisconnect != null) {
      actions.add(call.onDisconnect);
      call.onDisconnect = null;
    }
  }

  // --- the reading thread

  /**
   * Takes a call whose handler has returned. Writes its answer if that is ready and the queue is
   * empty; queues the call otherwise. Returns when the queue has room for the next call. If the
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
      weigh(call);
      added = add(call);
    } finally {
      if (!added) {
        drop(call);
      }
    }
    awaitPlace();
  }

  private void drop(PendingCall call) {
    List<Runnable> actions = new ArrayList<>();
    monitor.lock();
    try {
      drop(call, actions);
    } finally {
      monitor.unlock();
    }
    AnswerRecords.close(call.response);
    owner.tell(actions);
  }

  private boolean takeDirect(PendingCall call) {
    monitor.lock();
    try {
      boolean direct = !ended && call.state == PendingCall.State.DONE && queue.isEmpty();
      if (direct) {
        call.state = PendingCall.State.TAKEN;
      }
      return direct;
    } finally {
      monitor.unlock();
    }
  }

  private void writeDirect(PendingCall call) throws IOException, CloseException {
    write(call);
    unflushed = true;
    if (writer.unflushedBytes() >= MAX_UNFLUSHED_BYTES || call.closeReason != null) {
      flush();
    }
    if (call.closeReason != null) {
      throw new CloseException(call.closeReason);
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

  /**
   * Counts the bytes of an answer that is ready but must wait for its turn. It may be much larger
   * than its request.
   */
  private void weigh(PendingCall call) {
    ApiMessage response;
    monitor.lock();
    try {
      response = call.response;
    } finally {
      monitor.unlock();
    }
    if (response != null) {
      MessageSizeAccumulator size = new MessageSizeAccumulator();
      response.addSize(size, new ObjectSerializationCache(), call.version());
      call.waitingBytes = size.sizeExcludingZeroCopy();
      call.holdResponse(call.waitingBytes);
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
      waitingBytes += call.waitingBytes;
      if (!writerStarted) {
        writerStarted = true;
        owner.startWriter();
      } else if (queue.peek() == call && call.state == PendingCall.State.DONE) {
        monitor.signalAll();
      }
      if (draining) {
        takeDrainAction(call, actions);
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

  /** Waits until the connection ends or has no more answers to send. */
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

  // --- the writing thread

  /** Writes answers until the connection ends. */
  void writeLoop() throws IOException, CloseException {
    List<PendingCall> batch = new ArrayList<>();
    while (takeBatch(batch)) {
      int next = 0;
      try {
        while (next < batch.size()) {
          PendingCall call = batch.get(next++);
          write(call);
          if (call.closeReason != null) {
            writer.flush();
            throw new CloseException(call.closeReason);
          }
        }
        writer.flush();
      } finally {
        batch.subList(next, batch.size()).forEach(call -> AnswerRecords.close(call.response));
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
        if (call.state != PendingCall.State.DONE) {
          break;
        }
        call.state = PendingCall.State.TAKEN;
        batch.add(call);
      }
      return true;
    } finally {
      monitor.unlock();
    }
  }

  private boolean isHeadDone() {
    PendingCall head = queue.peek();
    return head != null && head.state == PendingCall.State.DONE;
  }

  private void finished(List<PendingCall> batch) {
    boolean drained;
    monitor.lock();
    try {
      boolean full = isFull();
      for (int i = 0; i < batch.size() && !queue.isEmpty(); i++) {
        waitingBytes -= queue.remove().waitingBytes;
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

  private void write(PendingCall call) throws IOException {
    call.answered();
    try {
      if (call.response != null) {
        writer.write(call, Objects.requireNonNull(call.response));
      }
    } finally {
      AnswerRecords.close(call.response);
    }
  }
}
