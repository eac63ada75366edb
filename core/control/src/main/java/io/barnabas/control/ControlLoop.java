package io.barnabas.control;

import io.barnabas.control.PendingBatch.Decided;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.quorum.Leadership;
import io.barnabas.quorum.NotAppendedException;
import io.barnabas.quorum.Quorum;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The main loop of the controller's thread. While this node leads the quorum, it takes requests
 * from two bounded queues, with those of cluster nodes before those of clients. It decides them one
 * after the other on the newest image, and proposes their metadata records to the quorum as one
 * entry. If there are no records, the quorum must instead confirm that the image is the newest. The
 * loop then notifies the listeners and responds to the requests.
 * <p>Only one entry is in flight, and the requests of a refused entry are decided again. The first
 * entry of each epoch names the new active controller. Any thread may call the methods, except
 * {@link #run}.
 */
final class ControlLoop {
  static final int MAX_ENTRY_BYTES = 4 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
  private static final int THROTTLE_MS = 1_000;

  /** How long the loop pauses after the quorum has refused an entry. */
  private static final long PAUSE_NANOS = 50_000_000;

  private static final long MILLISECOND_NANOS = 1_000_000;

  /**
   * How long the loop waits for the outcome of an entry in flight after the entry's epoch has
   * ended, or after the controller was told to stop. The next epoch's first entry usually reveals
   * the outcome.
   */
  private static final long LOST_NANOS = 1_000 * MILLISECOND_NANOS;

  /** How long the loop waits for the quorum to confirm that the image is the newest. */
  private static final long CONFIRM_NANOS = 1_000 * MILLISECOND_NANOS;

  private final World world;
  private final Quorum quorum;
  private final Consumer<IOException> onFailure;
  private final Monitor monitor;
  private final CommittedState state;
  private final Function<ClusterImage, List<MetadataRecord>> firstRecords;
  private final ImageListeners listeners;

  /** The requests that are not decided yet. Guarded by the monitor. */
  private final RequestQueues waiting = new RequestQueues();

  private volatile OptionalLong closedNanos = OptionalLong.empty();

  /**
   * The batch of requests that has been decided but not responded to, or null if there is none.
   * Only the control thread changes this field.
   */
  private volatile @Nullable PendingBatch pending;

  // Only the control thread uses the following fields.
  private final ImageMemory memory;
  private boolean pausing;
  private long pausedUntilNanos;

  /** When the loop noticed that the pending batch's epoch had ended; empty if it has not ended. */
  private OptionalLong lostNanos = OptionalLong.empty();

  ControlLoop(
      World world,
      Quorum quorum,
      Monitor monitor,
      CommittedState state,
      Function<ClusterImage, List<MetadataRecord>> firstRecords,
      ImageListeners listeners,
      Consumer<IOException> onFailure) {
    this.world = world;
    this.quorum = quorum;
    this.monitor = monitor;
    this.state = state;
    this.firstRecords = firstRecords;
    this.listeners = listeners;
    this.onFailure = onFailure;
    memory = new ImageMemory(world.clock(), world.heap()::of, ImageBytes::of);
  }

  /**
   * Returns the quorum's leader and epoch. The leadership counts as active only once the listeners
   * have the image that contains the epoch's first entry.
   */
  Leadership leadership() {
    Leadership now = state.leadership();
    boolean active = now.active() && isActivated(listeners.image(), now);
    return new Leadership(now.leaderId(), now.epoch(), active);
  }

  /**
   * Queues a request for a decision. Fails it instead if the controller is stopping or not active,
   * or if too many requests are pending.
   */
  void add(ControllerRequest<?> request) {
    Optional<ApiException> refusal =
        monitor.locked(() -> {
          Optional<ApiException> cause = refusal(request.kind());
          if (cause.isEmpty()) {
            waiting.add(request);
            monitor.signalAll();
          }
          return cause;
        });
    refusal.ifPresent(request::fail);
  }

  private Optional<ApiException> refusal(ControllerRequest.Kind kind) {
    PendingBatch decided = pending;
    long withoutResponse =
        waiting.count(kind)
            + (decided == null
                ? 0
                : decided.requests().stream().filter(each -> each.kind() == kind).count());
    if (isStopping()) {
      return Optional.of(stopping());
    } else if (!state.leadership().active()) {
      return Optional.of(notActive());
    } else if (withoutResponse >= RequestQueues.MOST) {
      return Optional.of(
          new ThrottlingQuotaExceededException(
              THROTTLE_MS, "Too many changes wait for the controller; try again later."));
    }
    return Optional.empty();
  }

  /** Tells the loop to stop deciding requests, so that {@link #run} returns soon. */
  void stop() {
    if (closedNanos.isEmpty()) {
      closedNanos = OptionalLong.of(world.clock().nanoTime());
    }
    wake();
  }

  /**
   * Runs the loop on the calling thread until {@link #stop} is called or the quorum fails, and then
   * fails all remaining requests.
   */
  void run() {
    for (Runnable step = nextStep(); step != null; step = nextStep()) {
      step.run();
    }
    PendingBatch left = pending;
    if (left != null) {
      fail(left, left instanceof PendingWrite ? unknownOutcome() : stopping());
    }
    refuse(request -> true, stopping());
    listeners.end();
    state.failure().ifPresent(onFailure);
  }

  /**
   * Blocks until the loop has work to do, and returns that work. Returns null when the loop must
   * end.
   */
  private @Nullable Runnable nextStep() {
    monitor.lock();
    try {
      while (!isOver()) {
        long now = world.clock().nanoTime();
        pausing = pausing && now - pausedUntilNanos < 0;
        Optional<Runnable> step = step(now);
        if (step.isPresent()) {
          return step.get();
        }
        OptionalLong wake = wakeNanos();
        if (wake.isPresent()) {
          boolean _ = monitor.awaitUntil(wake.getAsLong());
        } else {
          monitor.await();
        }
      }
      return null;
    } finally {
      monitor.unlock();
    }
  }

  /**
   * Returns whether the loop must end, because of a permanent failure or a stop. After a stop, the
   * loop continues while the outcome of an entry in flight can still arrive.
   */
  private boolean isOver() {
    return state.failure().isPresent()
        || (closedNanos.isPresent() && !mayStillEnd(pending, closedNanos.getAsLong()));
  }

  /**
   * Returns whether a stopping controller should keep waiting for the outcome of the entry in
   * flight. The wait has a time limit, because a hung disk must not keep the node from stopping.
   */
  private boolean mayStillEnd(@Nullable PendingBatch decided, long sinceNanos) {
    return decided instanceof PendingWrite proposed
        && !proposed.isUnclear()
        && state.leadership().active()
        && world.clock().nanoTime() - sinceNanos < LOST_NANOS;
  }

  /**
   * Returns the earliest deadline or end of a pause, at which the loop must wake even without a
   * signal; empty if there is none.
   */
  private OptionalLong wakeNanos() {
    LongStream deadlines =
        Stream.concat(waiting.all(), decided())
            .filter(request -> !request.hasResponded())
            .mapToLong(ControllerRequest::deadlineNanos);
    LongStream due = pausing ? LongStream.of(pausedUntilNanos) : LongStream.empty();
    LongStream given =
        switch (pending) {
          case PendingRead asked -> LongStream.of(asked.decided().beganNanos() + CONFIRM_NANOS);
          case PendingWrite _ ->
              LongStream.concat(lostNanos.stream(), closedNanos.stream())
                  .map(since -> since + LOST_NANOS);
          case null -> LongStream.empty();
        };
    return LongStream.concat(LongStream.concat(due, given), deadlines).min();
  }

  private Stream<ControllerRequest<?>> decided() {
    PendingBatch decided = pending;
    return decided == null ? Stream.empty() : decided.requests().stream();
  }

  /** Returns the next action of the loop, or empty if none is due now. */
  private Optional<Runnable> step(long nowNanos) {
    Leadership now = state.leadership();
    if (hasNews()) {
      return Optional.of(this::tell);
    } else if (!now.active() && !waiting.isEmpty()) {
      return Optional.of(() -> refuse(request -> true, notActive()));
    } else if (Stream.concat(waiting.all(), decided()).anyMatch(each -> each.isOverdue(nowNanos))) {
      return Optional.of(() -> endOverdue(nowNanos));
    }
    return switch (pending) {
      case PendingWrite proposed -> after(proposed, nowNanos);
      case PendingRead asked -> after(asked, nowNanos);
      case null -> begin(state.image(), now);
    };
  }

  private boolean hasNews() {
    return listeners.image().version() != state.image().version()
        || !listeners.leadership().equals(leadership());
  }

  private Optional<Runnable> after(PendingWrite proposed, long nowNanos) {
    boolean lost = isLost(proposed);
    boolean shown = state.image().version() > proposed.decided().base();
    if (proposed.refusal().isPresent() || (shown && (lost || proposed.hasResponse()))) {
      return Optional.of(() -> settle(proposed));
    } else if (!lost) {
      return proposed.isUnclear() && !pausing
          ? Optional.of(() -> propose(proposed.again()))
          : Optional.empty();
    } else if (lostNanos.isEmpty()) {
      return Optional.of(() -> lostNanos = OptionalLong.of(nowNanos));
    }
    // If this node leads again, it must propose the next entry itself, so waiting would not reveal
    // the outcome.
    boolean over = nowNanos - lostNanos.getAsLong() >= LOST_NANOS;
    return over || state.leadership().active()
        ? Optional.of(() -> giveUp(proposed))
        : Optional.empty();
  }

  private Optional<Runnable> after(PendingRead asked, long nowNanos) {
    boolean over = nowNanos - asked.decided().beganNanos() >= CONFIRM_NANOS;
    return over || asked.isHeard() || isLost(asked)
        ? Optional.of(() -> settle(asked))
        : Optional.empty();
  }

  /** Returns whether the quorum leadership under which the batch was decided has ended. */
  private boolean isLost(PendingBatch batch) {
    Leadership now = state.leadership();
    return !now.active() || now.epoch() != batch.decided().epoch();
  }

  private Optional<Runnable> begin(ClusterImage image, Leadership now) {
    if (!now.active() || pausing || closedNanos.isPresent()) {
      return Optional.empty();
    } else if (image.activeController().epoch() < now.epoch()) {
      return Optional.of(() -> activate(image, now));
    }
    return isActivated(image, now) && !waiting.isEmpty()
        ? Optional.of(() -> decide(image, now.epoch()))
        : Optional.empty();
  }

  /**
   * Returns whether the image contains the entry that activated the controller of this leadership's
   * epoch.
   */
  private static boolean isActivated(ClusterImage image, Leadership leadership) {
    return image.activeController().epoch() == leadership.epoch();
  }

  /** Proposes the first entry of a new active controller. */
  private void activate(ClusterImage image, Leadership now) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.ControllerActivated(now.leaderId().orElseThrow(), now.epoch()));
    records.addAll(Features.bootstrapping(image));
    records.addAll(firstRecords.apply(image));
    propose(image, now.epoch(), records, List.of(), () -> {});
  }

  private void decide(ClusterImage base, int epoch) {
    List<ControllerRequest<?>> requests = monitor.locked(waiting::next);
    DecisionBatch batch =
        DecisionBatch.decide(
            world, memory, base, requests, MAX_ENTRY_BYTES - MetadataEntry.HEAD_BYTES);
    List<ControllerRequest<?>> decided = requests.subList(0, batch.requests());
    monitor.runLocked(() -> waiting.remove(decided));
    if (batch.records().isEmpty()) {
      confirm(base.version(), epoch, decided, batch::respond);
    } else {
      propose(base, epoch, batch.records(), decided, batch::respond);
    }
  }

  private void propose(
      ClusterImage base,
      int epoch,
      List<MetadataRecord> records,
      List<ControllerRequest<?>> requests,
      Runnable respond) {
    byte[] entry = MetadataEntry.encoded(base, epoch, world.clock().wallTimeMillis(), records);
    state.expect(base.version() + 1, entry, records);
    long now = world.clock().nanoTime();
    propose(
        new PendingWrite(new Decided(base.version(), epoch, requests, respond, now), entry, false));
  }

  private void propose(PendingWrite proposed) {
    pendingIs(proposed);
    pauseIf(true);
    CompletableFuture<Boolean> _ =
        quorum
            .propose(proposed.decided().base(), proposed.entry())
            .whenComplete((taken, failure) -> {
              if (taken != null) {
                proposed.taken(taken);
              } else {
                proposed.failed(failure);
              }
              wake();
            });
  }

  private void confirm(
      long base, int epoch, List<ControllerRequest<?>> requests, Runnable respond) {
    long now = world.clock().nanoTime();
    PendingRead asked = new PendingRead(new Decided(base, epoch, requests, respond, now));
    pendingIs(asked);
    CompletableFuture<Long> _ =
        quorum
            .readIndex()
            .whenComplete((version, failure) -> {
              asked.heard(version == null ? OptionalLong.empty() : OptionalLong.of(version));
              wake();
            });
  }

  private void pendingIs(@Nullable PendingBatch decided) {
    pending = decided;
    lostNanos = OptionalLong.empty();
  }

  private void settle(PendingWrite proposed) {
    IOException refusal = proposed.refusal().orElse(null);
    CommittedState.Fate fate = state.fate();
    boolean hidden = fate == CommittedState.Fate.UNKNOWN;
    boolean committed =
        fate == CommittedState.Fate.COMMITTED || (hidden && proposed.taken().orElse(false));
    pendingIs(null);
    pauseIf(refusal != null);
    if (refusal instanceof NotAppendedException) {
      LOG.warn("The cluster metadata could not be changed: {}", refusal.getMessage());
      fail(proposed, new KafkaStorageException(refusal.getMessage(), refusal));
    } else if (refusal == null && committed) {
      tell();
      proposed.decided().respond().run();
    } else if (refusal == null && hidden && !proposed.isNotTaken()) {
      fail(proposed, unknownOutcome());
    } else {
      putBack(proposed.requests());
    }
  }

  /**
   * Fails the requests of a proposed entry with "outcome unknown", because the outcome could not be
   * learnt in time.
   */
  private void giveUp(PendingWrite proposed) {
    pendingIs(null);
    pauseIf(false);
    fail(proposed, unknownOutcome());
  }

  private void settle(PendingRead asked) {
    pendingIs(null);
    pauseIf(!asked.holds());
    if (asked.holds()) {
      asked.decided().respond().run();
    } else if (asked.isUnknown() && isLost(asked)) {
      fail(asked, notActive());
    } else {
      putBack(asked.requests());
    }
  }

  private static void fail(PendingBatch decided, ApiException cause) {
    decided.requests().forEach(request -> request.fail(cause));
  }

  private void endOverdue(long nowNanos) {
    refuse(
        request -> request.isOverdue(nowNanos),
        new TimeoutException("The request timed out in the controller's queue; nothing changed."));
    decided()
        .filter(request -> request.isOverdue(nowNanos))
        .forEach(request -> request.fail(unknownOutcome()));
  }

  private void pauseIf(boolean due) {
    pausing = due;
    pausedUntilNanos = world.clock().nanoTime() + PAUSE_NANOS;
  }

  private void tell() {
    listeners.tell(state.image(), this::leadership);
  }

  private void wake() {
    monitor.runLocked(monitor::signalAll);
  }

  private void refuse(Predicate<ControllerRequest<?>> which, ApiException cause) {
    monitor.locked(() -> waiting.take(which)).forEach(request -> request.fail(cause));
  }

  /**
   * Puts requests back at the front of their queues to be decided again. Drops those that have
   * already timed out.
   */
  private void putBack(List<ControllerRequest<?>> requests) {
    List<ControllerRequest<?>> again =
        requests.stream().filter(each -> !each.hasResponded()).toList();
    monitor.runLocked(() -> waiting.putBack(again));
  }

  private boolean isStopping() {
    return closedNanos.isPresent() || state.failure().isPresent();
  }

  private NotControllerException stopping() {
    return new NotControllerException(whyStopping());
  }

  private TimeoutException unknownOutcome() {
    return new TimeoutException(
        "It is not known whether the change was made. "
            + (isStopping() ? whyStopping() : "Another controller has taken over."));
  }

  private String whyStopping() {
    return state
        .failure()
        .map(cause -> "The controller has failed: " + cause.getMessage())
        .orElse("The controller is stopping.");
  }

  private static NotControllerException notActive() {
    return new NotControllerException("Another node is the active controller, or none.");
  }
}
