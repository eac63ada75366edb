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
 * entry, in {@link EntryParts parts} if necessary. If there are no records, the quorum must instead
 * confirm that the image is the newest. The loop then notifies the listeners and responds to the
 * requests.
 *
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
  private static final long OUTCOME_WAIT_NANOS = 1_000 * MILLISECOND_NANOS;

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
  private OptionalLong epochEndedNanos = OptionalLong.empty();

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
      return Optional.of(stoppingError());
    } else if (!state.leadership().active()) {
      return Optional.of(notActiveError());
    } else if (withoutResponse >= RequestQueues.MAX_PENDING) {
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
    for (Runnable step = awaitNextStep(); step != null; step = awaitNextStep()) {
      step.run();
    }
    PendingBatch left = pending;
    if (left != null) {
      fail(left, left instanceof PendingWrite ? unknownOutcomeError() : stoppingError());
    }
    failQueuedRequests(request -> true, stoppingError());
    listeners.failAllWaiters();
    state.failure().ifPresent(onFailure);
  }

  /**
   * Blocks until the loop has work to do, and returns that work. Returns null when the loop must
   * end.
   */
  private @Nullable Runnable awaitNextStep() {
    monitor.lock();
    try {
      while (!shouldExit()) {
        long now = world.clock().nanoTime();
        pausing = pausing && now - pausedUntilNanos < 0;
        Optional<Runnable> step = dueStep(now);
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
  private boolean shouldExit() {
    return state.failure().isPresent()
        || (closedNanos.isPresent() && !mayStillLearnOutcome(pending, closedNanos.getAsLong()));
  }

  /**
   * Returns whether a stopping controller should keep waiting for the outcome of the entry in
   * flight. The wait has a time limit, because a hung disk must not keep the node from stopping.
   */
  private boolean mayStillLearnOutcome(@Nullable PendingBatch decided, long sinceNanos) {
    return decided instanceof PendingWrite proposed
        && !proposed.isOutcomeUnknown()
        && state.leadership().active()
        && world.clock().nanoTime() - sinceNanos < OUTCOME_WAIT_NANOS;
  }

  /**
   * Returns the earliest deadline or end of a pause, at which the loop must wake even without a
   * signal; empty if there is none.
   */
  private OptionalLong wakeNanos() {
    LongStream deadlines =
        Stream.concat(waiting.all(), pendingRequests())
            .filter(request -> !request.hasResponded())
            .mapToLong(ControllerRequest::deadlineNanos);
    LongStream due = pausing ? LongStream.of(pausedUntilNanos) : LongStream.empty();
    LongStream given =
        switch (pending) {
          case PendingRead asked -> LongStream.of(asked.decided().beganNanos() + CONFIRM_NANOS);
          case PendingWrite _ ->
              LongStream.concat(epochEndedNanos.stream(), closedNanos.stream())
                  .map(since -> since + OUTCOME_WAIT_NANOS);
          case null -> LongStream.empty();
        };
    return LongStream.concat(LongStream.concat(due, given), deadlines).min();
  }

  private Stream<ControllerRequest<?>> pendingRequests() {
    PendingBatch decided = pending;
    return decided == null ? Stream.empty() : decided.requests().stream();
  }

  /** Returns the next action of the loop, or empty if none is due now. */
  private Optional<Runnable> dueStep(long nowNanos) {
    Leadership now = state.leadership();
    if (areListenersBehind()) {
      return Optional.of(this::notifyListeners);
    } else if (!now.active() && !waiting.isEmpty()) {
      return Optional.of(() -> failQueuedRequests(request -> true, notActiveError()));
    } else if (Stream.concat(waiting.all(), pendingRequests())
        .anyMatch(each -> each.isOverdue(nowNanos))) {
      return Optional.of(() -> failOverdueRequests(nowNanos));
    }
    return switch (pending) {
      case PendingWrite proposed -> stepForPendingBatch(proposed, nowNanos);
      case PendingRead asked -> stepForPendingBatch(asked, nowNanos);
      case null -> stepForNewBatch(state.image(), now);
    };
  }

  private boolean areListenersBehind() {
    return listeners.image().version() != state.image().version()
        || !listeners.leadership().equals(leadership());
  }

  private Optional<Runnable> stepForPendingBatch(PendingWrite proposed, long nowNanos) {
    boolean lost = hasEpochEnded(proposed);
    boolean shown = state.image().version() > proposed.decided().baseVersion();
    if (proposed.refusal().isPresent() || (shown && (lost || proposed.hasResponse()))) {
      return Optional.of(() -> completeBatch(proposed));
    } else if (!lost) {
      return proposed.isOutcomeUnknown() && !pausing
          ? Optional.of(() -> propose(proposed.copyForRetry()))
          : Optional.empty();
    } else if (epochEndedNanos.isEmpty()) {
      return Optional.of(() -> epochEndedNanos = OptionalLong.of(nowNanos));
    }
    // If this node leads again, it must propose the next entry itself, so waiting would not reveal
    // the outcome.
    boolean over = nowNanos - epochEndedNanos.getAsLong() >= OUTCOME_WAIT_NANOS;
    return over || state.leadership().active()
        ? Optional.of(() -> failWithUnknownOutcome(proposed))
        : Optional.empty();
  }

  private Optional<Runnable> stepForPendingBatch(PendingRead asked, long nowNanos) {
    boolean over = nowNanos - asked.decided().beganNanos() >= CONFIRM_NANOS;
    return over || asked.hasResponse() || hasEpochEnded(asked)
        ? Optional.of(() -> completeBatch(asked))
        : Optional.empty();
  }

  /** Returns whether the quorum leadership under which the batch was decided has ended. */
  private boolean hasEpochEnded(PendingBatch batch) {
    Leadership now = state.leadership();
    return !now.active() || now.epoch() != batch.decided().epoch();
  }

  private Optional<Runnable> stepForNewBatch(ClusterImage image, Leadership now) {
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
    records.addAll(Features.bootstrapRecords(image));
    records.addAll(firstRecords.apply(image));
    propose(image, now.epoch(), records, List.of(), () -> {});
  }

  private void decide(ClusterImage base, int epoch) {
    List<ControllerRequest<?>> requests = monitor.locked(waiting::peekNextBatch);
    DecisionBatch batch =
        DecisionBatch.decide(
            world, memory, base, requests, MAX_ENTRY_BYTES - MetadataEntry.HEAD_BYTES);
    List<ControllerRequest<?>> decided = requests.subList(0, batch.requests());
    monitor.runLocked(() -> waiting.remove(decided));
    if (batch.records().isEmpty()) {
      confirmImageIsNewest(base.version(), epoch, decided, batch::respond);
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
    proposeInOrder(
        EntryParts.encode(base, epoch, world.clock().wallTimeMillis(), records, MAX_ENTRY_BYTES),
        records,
        new Decided(base.version(), epoch, requests, respond, world.clock().nanoTime()));
  }

  /** Proposes the entries of one batch, each when the previous one is committed. */
  private void proposeInOrder(List<byte[]> entries, List<MetadataRecord> records, Decided batch) {
    List<byte[]> rest = entries.subList(1, entries.size());
    Decided first =
        rest.isEmpty()
            ? batch
            : batch.withRespond(() -> proposeInOrder(rest, records, batch.afterOneEntry()));
    state.trackProposal(batch.baseVersion() + 1, entries.getFirst(), records);
    propose(new PendingWrite(first, entries.getFirst(), false));
  }

  private void propose(PendingWrite proposed) {
    setPendingBatch(proposed);
    pauseIf(true);
    CompletableFuture<Boolean> _ =
        quorum
            .propose(proposed.decided().baseVersion(), proposed.entry())
            .whenComplete((taken, failure) -> {
              if (taken != null) {
                proposed.accepted(taken);
              } else {
                proposed.failed(failure);
              }
              wake();
            });
  }

  private void confirmImageIsNewest(
      long base, int epoch, List<ControllerRequest<?>> requests, Runnable respond) {
    long now = world.clock().nanoTime();
    PendingRead asked = new PendingRead(new Decided(base, epoch, requests, respond, now));
    setPendingBatch(asked);
    CompletableFuture<Long> _ =
        quorum
            .readIndex()
            .whenComplete((version, failure) -> {
              asked.recordNewestVersion(
                  version == null ? OptionalLong.empty() : OptionalLong.of(version));
              wake();
            });
  }

  private void setPendingBatch(@Nullable PendingBatch decided) {
    pending = decided;
    epochEndedNanos = OptionalLong.empty();
  }

  private void completeBatch(PendingWrite proposed) {
    IOException refusal = proposed.refusal().orElse(null);
    CommittedState.ProposalOutcome fate = state.proposalOutcome();
    boolean hidden = fate == CommittedState.ProposalOutcome.UNKNOWN;
    boolean committed =
        fate == CommittedState.ProposalOutcome.COMMITTED
            || (hidden && proposed.accepted().orElse(false));
    setPendingBatch(null);
    pauseIf(refusal != null);
    if (refusal instanceof NotAppendedException) {
      LOG.warn("The cluster metadata could not be changed: {}", refusal.getMessage());
      fail(proposed, new KafkaStorageException(refusal.getMessage(), refusal));
    } else if (refusal == null && committed) {
      notifyListeners();
      proposed.decided().respond().run();
    } else if (refusal == null && hidden && !proposed.isCertainlyNotAccepted()) {
      fail(proposed, unknownOutcomeError());
    } else {
      putBack(proposed.requests());
    }
  }

  /**
   * Fails the requests of a proposed entry with "outcome unknown", because the outcome could not be
   * learnt in time.
   */
  private void failWithUnknownOutcome(PendingWrite proposed) {
    setPendingBatch(null);
    pauseIf(false);
    fail(proposed, unknownOutcomeError());
  }

  private void completeBatch(PendingRead asked) {
    setPendingBatch(null);
    pauseIf(!asked.isConfirmed());
    if (asked.isConfirmed()) {
      asked.decided().respond().run();
    } else if (asked.isUnknown() && hasEpochEnded(asked)) {
      fail(asked, notActiveError());
    } else {
      putBack(asked.requests());
    }
  }

  private static void fail(PendingBatch decided, ApiException cause) {
    decided.requests().forEach(request -> request.fail(cause));
  }

  private void failOverdueRequests(long nowNanos) {
    failQueuedRequests(
        request -> request.isOverdue(nowNanos),
        new TimeoutException("The request timed out in the controller's queue; nothing changed."));
    pendingRequests()
        .filter(request -> request.isOverdue(nowNanos))
        .forEach(request -> request.fail(unknownOutcomeError()));
  }

  private void pauseIf(boolean due) {
    pausing = due;
    pausedUntilNanos = world.clock().nanoTime() + PAUSE_NANOS;
  }

  private void notifyListeners() {
    listeners.notifyListeners(state.image(), this::leadership);
  }

  private void wake() {
    monitor.runLocked(monitor::signalAll);
  }

  private void failQueuedRequests(Predicate<ControllerRequest<?>> which, ApiException cause) {
    monitor.locked(() -> waiting.removeMatching(which)).forEach(request -> request.fail(cause));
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

  private NotControllerException stoppingError() {
    return new NotControllerException(whyStopping());
  }

  private TimeoutException unknownOutcomeError() {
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

  private static NotControllerException notActiveError() {
    return new NotControllerException("This node is not the active controller.");
  }
}
