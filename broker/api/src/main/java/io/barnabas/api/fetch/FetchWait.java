package io.barnabas.api.fetch;

import io.barnabas.world.Clock;
import io.barnabas.world.World;
import io.barnabas.world.concurrent.Defects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A delayed fetch, which waits until there are enough bytes to read or its timeout passes. It holds
 * no files while it waits. Replicas and timers only wake it; its reads run through {@link
 * WokenReads}, one at a time, and the final result is delivered once.
 */
public final class FetchWait<R extends FetchSource.Result> {
  private static final Logger LOG = LoggerFactory.getLogger(FetchWait.class);

  private static final long PAUSE_NANOS = 5_000_000;

  private enum State {
    WAITING,
    /** A read is queued or running, or the fetch pauses briefly after one. */
    READING,
    /** The fetch was woken during a read, so another read must follow. */
    READ_AGAIN,
    ENDED
  }

  private final World world;
  private final WokenReads reads;
  private final FetchSource<R> source;
  private final int minBytes;
  private final DelayedWatermark delayedWatermark;
  private final Consumer<R> response;
  private final Consumer<String> close;
  private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
  private volatile long deadlineNanos;
  private volatile boolean expired;
  private volatile Clock.@Nullable Timer timer;

  /**
   * Creates a delayed fetch, which waits only after {@link #start}.
   *
   * @param source the partitions, which have been read once
   * @param response receives the final result and must close it; not called if the client has
   *     disconnected
   * @param close closes the client's connection with a reason, if a bug prevents a response
   */
  public FetchWait(
      World world,
      WokenReads reads,
      FetchSource<R> source,
      int minBytes,
      DelayedWatermark delayedWatermark,
      Consumer<R> response,
      Consumer<String> close) {
    this.world = world;
    this.reads = reads;
    this.source = source;
    this.minBytes = minBytes;
    this.delayedWatermark = delayedWatermark;
    this.response = response;
    this.close = close;
  }

  /**
   * Starts waiting. Reads again at once if a replica has changed since the first read.
   *
   * @param hasNews whether the first read found a newer high watermark or log start offset for a
   *     follower, which is then sent after a short delay
   */
  public void start(int maxWaitMs, boolean hasNews) {
    long waitNanos = TimeUnit.MILLISECONDS.toNanos(maxWaitMs);
    deadlineNanos = world.clock().nanoTime() + waitNanos;
    timer = world.clock().schedule(waitNanos, this::expire);
    source.listen(this::wake);
    if (hasNews) {
      delayedWatermark.runAfterDelay(this::expire);
    }
    if (state.get() == State.ENDED) {
      release();
    }
  }

  /** Ends the wait without a response, for example because the client has disconnected. */
  public void abandon() {
    state.set(State.ENDED);
    release();
  }

  /**
   * Ends the wait: the partitions are read once more, and the result is sent however small it is.
   */
  public void expire() {
    expired = true;
    wake();
  }

  private void wake() {
    while (true) {
      State now = state.get();
      switch (now) {
        case WAITING -> {
          if (state.compareAndSet(now, State.READING)) {
            reads.start(this::read);
            return;
          }
        }
        case READING -> {
          if (state.compareAndSet(now, State.READ_AGAIN)) {
            return;
          }
        }
        case READ_AGAIN, ENDED -> {
          return;
        }
      }
    }
  }

  private void read(Runnable endTurn) {
    if (state.get() == State.ENDED) {
      endTurn.run();
      return;
    }
    try {
      readOnce(endTurn);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error("A defect: a fetch that waited could not be answered", e);
      abandon();
      close.accept("The response could not be built");
    }
  }

  private void readOnce(Runnable endTurn) {
    boolean last = expired;
    R result;
    try {
      result = source.read();
    } finally {
      // Free the read slot before responding, because a client that does not read can block that.
      endTurn.run();
    }
    if (last || result.isEnough(minBytes)) {
      end(result);
      return;
    }
    result.close();
    if (result.hasNewerOffsetsForFollower()) {
      delayedWatermark.runAfterDelay(this::expire);
    }
    long leftNanos = deadlineNanos - world.clock().nanoTime();
    if (minBytes > 1 && leftNanos > 0) {
      // Without this pause, a fetch with a large minBytes would read again after every record.
      var _ = world.clock().schedule(Math.min(leftNanos, PAUSE_NANOS), this::waitOrReadAgain);
    } else {
      waitOrReadAgain();
    }
  }

  private void waitOrReadAgain() {
    if (!state.compareAndSet(State.READING, State.WAITING)
        && state.compareAndSet(State.READ_AGAIN, State.READING)) {
      reads.start(this::read);
    }
  }

  private void end(R result) {
    State before = state.getAndSet(State.ENDED);
    release();
    if (before == State.ENDED) {
      result.close();
    } else {
      response.accept(result);
    }
  }

  private void release() {
    Clock.Timer set = timer;
    if (set != null) {
      set.cancel();
    }
    source.stopListening();
  }
}
