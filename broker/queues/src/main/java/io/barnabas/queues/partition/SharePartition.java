package io.barnabas.queues.partition;

import io.barnabas.log.LogView;
import io.barnabas.net.StoredRecords;
import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.StateRange;
import io.barnabas.queues.state.StateWrite;
import io.barnabas.queues.state.StoredState;
import io.barnabas.queues.window.Acknowledgement;
import io.barnabas.queues.window.Acquisition;
import io.barnabas.queues.window.DeliveryWindow;
import io.barnabas.queues.window.StepInputs;
import io.barnabas.replica.ReadLimit;
import io.barnabas.replica.Registration;
import io.barnabas.replica.Replica;
import io.barnabas.reports.queues.QueuePartition;
import io.barnabas.world.Clock;
import io.barnabas.world.Monitor;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * The delivery of one partition to one share group, for as long as this node leads it without
 * interruption. It updates a {@link DeliveryWindow} under a lock, and then starts the resulting
 * work: a state write, dead letters, the timer, and waking the next fetch. No I/O happens under the
 * lock. Thread-safe.
 */
public final class SharePartition {
  private static final int DEAD_LETTER_RANGES = 500;

  /**
   * The interval of a periodic state write, whose failure reveals that the group was deleted or
   * reset.
   */
  private static final long CHECK_INTERVAL_MS = 60_000;

  private static final long MAX_IDLE_MS = 600_000;

  private final QueueContext context;
  private final SharePartitionKey key;
  private final Replica replica;
  private final int leaderEpoch;
  private final Supplier<ShareGroupConfig> config;
  private final Consumer<SharePartition> onEnd;
  private final StateWriter writer;
  private final DeadLetterSender sender;
  private final WaitingFetches line = new WaitingFetches();
  private final Monitor lock;
  private volatile @Nullable ApiException unloadReason;

  // Guarded by lock.
  private final AcquisitionLimits pacing = new AcquisitionLimits();
  private final WindowMemory memory;

  /** The delivery state, or null until it has been loaded from the share coordinator. */
  private @Nullable DeliveryWindow window;

  private Registration listener = () -> {};
  private Clock.Timer timer = () -> {};
  private long timerDueMs = Long.MAX_VALUE;
  private long nextCheckMs;
  private long lastUsedMs;
  private boolean sending;

  SharePartition(
      QueueContext context,
      SharePartitionKey key,
      Replica replica,
      Consumer<SharePartition> onEnd) {
    this.context = context;
    this.key = key;
    this.replica = replica;
    this.onEnd = onEnd;
    leaderEpoch = replica.leaderEpoch();
    config = context.configOf(key.group());
    lock = context.world().threads().newMonitor();
    memory = new WindowMemory(context.memory(), key.group());
    Background background = new Background();
    writer = new StateWriter(context, key, leaderEpoch, background);
    sender = new DeadLetterSender(context, key, replica, writer, background);
  }

  void start() {
    lock.runLocked(() -> {
      if (unloadReason != null) {
        return;
      }
      listener = replica.onHighWatermark(this::replicaChanged);
      lastUsedMs = currentStepInputs().monotonicMs();
      nextCheckMs = lastUsedMs + CHECK_INTERVAL_MS;
      setTimer(nextCheckMs, lastUsedMs);
    });
    replicaChanged();
  }

  public SharePartitionKey key() {
    return key;
  }

  /**
   * Returns the error with which this share partition was unloaded, or empty while it still serves
   * requests.
   */
  public Optional<ApiException> unloadReason() {
    return Optional.ofNullable(unloadReason);
  }

  boolean isStillLeader() {
    return replica.leadsSince(leaderEpoch) && replica.isLeader();
  }

  /**
   * Returns the replica's leader epoch, or throws if this node has lost the leadership. Reads pass
   * this epoch, so that they fail if the leadership ends afterwards.
   */
  private int currentEpoch() {
    int epoch = replica.leaderEpoch();
    if (!isStillLeader()) {
      throw notLeader();
    }
    return epoch;
  }

  /** Adds a member to those among which the partition's records are divided. */
  public void join(String member) {
    lock.runLocked(() -> pacing.join(member));
  }

  /**
   * Removes a member from those among which the records are divided. If {@code release} is false,
   * it keeps its acquired records and may still acknowledge them.
   */
  public void leave(String member, boolean release) {
    lock.runLocked(() -> {
      pacing.leave(member);
      lastUsedMs = currentStepInputs().monotonicMs();
      if (release) {
        updateWindow((state, now) -> state.releaseAll(member, now));
      }
    });
  }

  /**
   * Creates the claim through which a newly arrived fetch waits for and acquires this partition's
   * records.
   */
  public FetchClaim newClaim(Signal fetch) {
    return new FetchClaim(this, writer, line, fetch);
  }

  /**
   * Applies all acknowledgements or none.
   *
   * @return the ticket for {@link #awaitDurable}
   * @throws ApiException if they are refused
   */
  public long acknowledge(String member, List<Acknowledgement> acknowledgements) {
    return lock.locked(() -> {
      DeliveryWindow state = window;
      if (state == null || unloadReason != null) {
        throw unloadReason().orElseGet(SharePartition::noLocks);
      }
      if (acknowledgements.getLast().lastOffset() >= replica.view().logEndOffset()) {
        throw new InvalidRequestException("An acknowledged offset is beyond the end of the log.");
      }
      StepInputs now = currentStepInputs();
      state.acknowledge(member, acknowledgements, now);
      long done = 0;
      for (Acknowledgement each : acknowledgements) {
        context.counters().acknowledged(each.type()).add(each.size());
        done += each.type() == Acknowledgement.Type.RENEW ? 0 : each.size();
      }
      pacing.acknowledged(member, done, now.monotonicMs());
      long ticket = writer.flush();
      startFollowUpWork(state, now);
      return ticket;
    });
  }

  /**
   * Returns the exception for acknowledgements of records that were not acquired from this leader,
   * such as those that an earlier leader delivered.
   */
  public static ApiException noLocks() {
    return new InvalidRecordStateException("The member has acquired no records from this leader.");
  }

  /**
   * Requests a state write, which confirms that this node still owns the share partition, and
   * returns the ticket for {@link #awaitDurable}.
   */
  public long confirm() {
    return writer.flush();
  }

  /**
   * Waits until the state write with the given ticket is durable, and returns empty on success.
   * Otherwise returns the error, after which the changes may or may not be stored.
   */
  public Optional<ApiException> awaitDurable(long ticket, long deadlineNanos) {
    return writer.await(ticket, deadlineNanos)
        ? Optional.empty()
        : unloadReason()
            .or(() ->
                Optional.of(
                    new TimeoutException(
                        "The share coordinator has not stored the acknowledgements yet.")));
  }

  /** How many records fetches may acquire now. */
  public long acquirableRecords() {
    ShareGroupConfig settings = config.get();
    return lock.locked(() -> {
      if (window == null || unloadReason != null) {
        return 0L;
      }
      memory.updateAccountingAndLimits(window);
      return window.acquirableRecords(replica.readableEnd(readLimit(settings)), settings);
    });
  }

  /**
   * Estimates the bytes available to fetches, from the offsets after the next acquirable one and
   * the log's average record size.
   */
  public long acquirableBytes() {
    long next =
        lock.locked(() -> window == null ? Long.MAX_VALUE : window.nextOffset(0, config.get()));
    LogView view = replica.log().view();
    long recordBytes =
        Math.ceilDiv(
            replica.log().sizeBytes(), Math.max(1, view.logEndOffset() - view.logStartOffset()));
    return Math.max(0, replica.readableEnd(readLimit(config.get())) - next) * recordBytes;
  }

  /**
   * Reads the log and acquires records for a member, or returns empty if there are none. Only the
   * first fetch in the queue may call this.
   */
  Optional<Delivery> acquire(
      String member, Acquisition.Limits limits, int maxBytes, boolean atLeastOneBatch) {
    StepInputs began = currentStepInputs();
    long acquirable = acquirableRecords();
    Acquisition acquisition =
        new Acquisition(
            member,
            limits,
            lock.locked(() ->
                pacing.maxRecordsFor(
                    member, began.config().maxRecordLocks(), acquirable, line.size())));
    DeliveryWindow state = lock.locked(() -> Objects.requireNonNull(window));
    lock.runLocked(() -> state.skip(0, replica.view().logStartOffset() - 1));
    Acquirer acquirer =
        new Acquirer(
            lock, state, () -> unloadReason == null && pacing.has(member), acquisition, began);
    BatchReader reader = new BatchReader(replica, readLimit(began.config()), acquirer);
    long logChanges = line.logChanges();
    try {
      StoredRecords batches = reader.read(currentEpoch(), maxBytes, atLeastOneBatch);
      if (acquisition.records() == 0) {
        batches.close();
        return Optional.empty();
      }
      lock.runLocked(() -> pacing.acquired(member, began.monotonicMs()));
      return Optional.of(
          new Delivery(
              acquisition.ranges(), acquisition.records(), batches, acquisition.isEnded()));
    } catch (OffsetOutOfRangeException e) {
      // Retention has overtaken the read. The fetch is woken, and begins at the new log start.
      return Optional.empty();
    } finally {
      line.readEnded(logChanges, reader.isPending());
      updateWindow((_, _) -> {});
    }
  }

  /** Returns the share partition's state for reports and metrics, or empty if it is not loaded. */
  public Optional<QueuePartition> report() {
    ShareGroupConfig settings = config.get();
    return lock.locked(() -> {
      if (window == null || unloadReason != null) {
        return Optional.empty();
      }
      memory.updateAccountingAndLimits(window);
      DeliveryWindow.Counts counts = window.counts();
      long from = Math.max(window.endOffset(), replica.view().logStartOffset());
      long fresh = Math.max(0, replica.readableEnd(readLimit(settings)) - from);
      return Optional.of(
          new QueuePartition(
              key.group(),
              replica.id().topic(),
              key.partition(),
              window.startOffset(),
              fresh + counts.returned() + counts.backingOff(),
              counts.acquired(),
              counts.backingOff(),
              counts.archiving(),
              counts.redelivered(),
              counts.deadLetters(),
              counts.discarded(),
              pacing.members(),
              settings.maxRecordLocks(),
              window.isFull(settings),
              window.oldestHolder(),
              window.oldestDeliveryCount(),
              memory.limitBelow(window.wantedRecords(fresh, settings)),
              writer.problem().or(sender::problem),
              window.delay(settings)));
    });
  }

  public boolean hasMembers() {
    return lock.locked(() -> pacing.members() > 0);
  }

  /**
   * Unloads the share partition if it has no members, acquired records or pending writes, so that
   * only its counters are lost.
   */
  void endIfIdle() {
    lock.runLocked(() -> {
      if (pacing.members() == 0
          && !sending
          && (window == null || (window.counts().acquired() == 0 && writer.isIdle()))) {
        end(notLeader());
      }
    });
  }

  /**
   * Unloads the share partition, and fails all waiting and later requests with the given error.
   * Repeated calls do nothing.
   */
  void end(ApiException reason) {
    lock.runLocked(() -> {
      if (unloadReason == null) {
        onEnd.accept(this);
        unloadReason = reason;
        listener.cancel();
        timer.cancel();
        writer.close();
        memory.release();
        line.wakeAll();
      }
    });
  }

  ApiException notLeader() {
    return new NotLeaderOrFollowerException(
        "This broker no longer serves %s to the group.".formatted(replica.id().topicPartition()));
  }

  /**
   * Wakes a waiting fetch when the replica changes, or unloads the share partition if the
   * leadership was lost. It runs on the replica's threads, so it must not take the lock.
   */
  private void replicaChanged() {
    if (isStillLeader()) {
      line.logChanged();
    } else {
      context.world().threads().startVirtual("barnabas-share-end", () -> end(notLeader()));
    }
  }

  private void updateWindow(BiConsumer<DeliveryWindow, StepInputs> step) {
    lock.runLocked(() -> {
      DeliveryWindow state = window;
      if (state != null && unloadReason == null) {
        StepInputs now = currentStepInputs();
        step.accept(state, now);
        if (state.hasChanges()) {
          long _ = writer.flush();
        }
        startFollowUpWork(state, now);
      }
    });
  }

  private void startFollowUpWork(DeliveryWindow state, StepInputs now) {
    memory.updateAccountingAndLimits(state);
    if (!sending && state.counts().archiving() > 0) {
      sending = true;
      sender.start();
    }
    setTimer(state.nextDueMs(), now.monotonicMs());
    if (line.size() > 0 && acquirableRecords() > 0) {
      line.wakeFirst();
    }
  }

  private void setTimer(long dueMs, long nowMs) {
    if (dueMs < timerDueMs && unloadReason == null) {
      World world = context.world();
      timer.cancel();
      timerDueMs = dueMs;
      timer =
          world
              .clock()
              .schedule(
                  TimeUnit.MILLISECONDS.toNanos(dueMs - nowMs),
                  () ->
                      world
                          .threads()
                          .startVirtual(
                              "barnabas-share-timer", () -> lock.runLocked(this::timerExpired)));
    }
  }

  private void timerExpired() {
    timerDueMs = Long.MAX_VALUE;
    updateWindow(
        (state, now) -> context.counters().lockTimeouts().add(state.expireLocksAndBackoffs(now)));
    long nowMs = currentStepInputs().monotonicMs();
    if (nowMs >= nextCheckMs) {
      if (nowMs - lastUsedMs >= MAX_IDLE_MS) {
        endIfIdle();
      }
      nextCheckMs = nowMs + CHECK_INTERVAL_MS;
      long _ = writer.flush();
    }
    setTimer(nextCheckMs, nowMs);
  }

  private StepInputs currentStepInputs() {
    Clock clock = context.world().clock();
    return new StepInputs(
        Math.floorDiv(clock.nanoTime(), 1_000_000), clock.wallTimeMillis(), config.get());
  }

  private static ReadLimit readLimit(ShareGroupConfig settings) {
    return settings.readCommitted() ? ReadLimit.LAST_STABLE_OFFSET : ReadLimit.HIGH_WATERMARK;
  }

  /** The callbacks that the state writer and the dead letter sender run on their threads. */
  private final class Background implements StateWriter.Owner, DeadLetterSender.Owner {
    @Override
    public void loaded(StoredState stored) {
      StoredState state =
          stored.startOffset() >= 0
              ? stored
              : new StoredState(stored.stateEpoch(), resetOffset(), List.of());
      context.counters().loads().increment();
      lock.runLocked(() -> window = new DeliveryWindow(state, currentStepInputs()));
      updateWindow((_, _) -> {});
    }

    /**
     * Returns the initial start offset according to share.auto.offset.reset. The latest offset,
     * which is the fallback, is read first so that no record falls between the two lookups.
     */
    private long resetOffset() {
      StepInputs now = currentStepInputs();
      long end = offsetAt(ListOffsetsRequest.LATEST_TIMESTAMP);
      long found = offsetAt(now.config().offsetReset().timestampMs(now.wallMs()));
      return found < 0 ? end : found;
    }

    private long offsetAt(long timestampMs) {
      return replica
          .findOffset(timestampMs, ReadLimit.HIGH_WATERMARK, OptionalInt.of(currentEpoch()))
          .join()
          .offset();
    }

    @Override
    public StateWrite takeChanges(List<StateRange> unwritten) {
      return lock.locked(() -> Objects.requireNonNull(window).takeChanges(leaderEpoch, unwritten));
    }

    @Override
    public void setStorableRecords(OptionalInt records) {
      lock.runLocked(() -> memory.setStorableRecords(records));
    }

    @Override
    public void confirmed() {
      if (line.size() > 0 && acquirableRecords() > 0) {
        line.wakeFirst();
      }
    }

    @Override
    public void end(ApiException reason) {
      SharePartition.this.end(reason);
    }

    @Override
    public ShareGroupConfig config() {
      return config.get();
    }

    @Override
    public List<StateRange> rangesAwaitingDeadLetters() {
      return lock.locked(() -> {
        List<StateRange> ranges =
            window == null || unloadReason != null
                ? List.of()
                : window.rangesAwaitingDeadLetters(DEAD_LETTER_RANGES);
        sending = !ranges.isEmpty();
        return ranges;
      });
    }

    @Override
    public void archive(List<StateRange> ranges, long lastOffset, boolean written) {
      updateWindow((state, _) -> state.archive(ranges, lastOffset, written));
    }
  }
}
