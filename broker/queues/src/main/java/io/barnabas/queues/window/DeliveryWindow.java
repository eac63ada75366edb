package io.barnabas.queues.window;

import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.state.DeadLetterCause;
import io.barnabas.queues.state.DeliveryState;
import io.barnabas.queues.state.StateRange;
import io.barnabas.queues.state.StateWrite;
import io.barnabas.queues.state.StoredState;
import io.barnabas.queues.window.RecordRange.Status;
import io.barnabas.reports.queues.QueuePartition;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRecordStateException;

/**
 * The delivery state of one partition for one share group. Only unfinished records take memory: any
 * other offset below the end offset is finished. For one thread at a time.
 *
 * <pre>
 * available   → acquired     a fetch
 * available   → archiving    older than the time to live
 * available   → finished     not in the log, a marker, or aborted
 * acquired    → finished     accepted, or a gap
 * acquired    → archiving    rejected, or returned at the delivery limit
 * acquired    → backing off  released, or the lock timed out
 * acquired    → available    the same without a back-off, or the share session ended
 * backing off → available    in time
 * archiving   → finished     its dead letter is acknowledged; at once without a dead letter topic
 * </pre>
 */
public final class DeliveryWindow {
  /**
   * The limit for a share partition's unfinished records, which keeps the share coordinator's
   * snapshot within one batch.
   */
  static final int MAX_UNFINISHED = 10_000;

  /**
   * The limit for the distance from the start offset to the end offset, which keeps the count of
   * finished records within the protocol's 32 bits.
   */
  static final int MAX_SPAN = 100_000_000;

  private static final int UNFINISHED_PER_LOCK = 4;

  /**
   * The longest wait before a batch held back by the delivery delay is checked again, because the
   * clock or the setting may change.
   */
  private static final long DELAY_CHECK_MS = 5_000;

  private static final long NEVER = Long.MAX_VALUE;

  /**
   * The numbers of records in each state of a delivery window. The redelivered, dead letter and
   * discarded counts are totals since the window was created.
   *
   * @param returned the available records below the end offset
   */
  public record Counts(
      long returned,
      int acquired,
      int backingOff,
      int archiving,
      long redelivered,
      long deadLetters,
      long discarded) {}

  private final UnfinishedRanges unfinished = new UnfinishedRanges();
  private final StateChanges changes = new StateChanges();
  private final int stateEpoch;

  /** The offset from which no record has been delivered yet. */
  private long endOffset;

  /**
   * The monotonic time at which the delayed batch at the end offset is checked again, or NEVER if
   * no batch is delayed.
   */
  private long delayedUntilMs = NEVER;

  /**
   * The last batch whose delivery was postponed because it was younger than the group's delivery
   * delay.
   */
  private Optional<LogBatch> delayed = Optional.empty();

  private long affordableRecords = MAX_UNFINISHED;

  /** Unfinished records above this offset are not delivered again for now. */
  private long lastStorableOffset = Long.MAX_VALUE;

  private long redelivered;
  private long deadLetters;
  private long discarded;

  /**
   * Creates the window from a stored state, which must have a start offset. Records stored as
   * acquired become available.
   */
  public DeliveryWindow(StoredState stored, StepInputs now) {
    stateEpoch = stored.stateEpoch();
    endOffset = stored.startOffset();
    for (StateRange each : stored.ranges()) {
      if (each.firstOffset() > endOffset) {
        put(RecordRange.available(endOffset, each.firstOffset() - 1, 0));
      }
      RecordRange range =
          RecordRange.available(each.firstOffset(), each.lastOffset(), each.deliveryCount());
      long waitMs = Redelivery.remainingMs(each.notBeforeMs(), now);
      switch (each.state()) {
        case AVAILABLE, ACQUIRED ->
            put(waitMs > 0 ? range.backingOff(now.monotonicMs() + waitMs) : range);
        case ARCHIVING -> put(range.archiving(each.cause()));
        case ACKNOWLEDGED, ARCHIVED -> endOffset = range.last() + 1;
      }
    }
  }

  /**
   * Sets the limits that the heaps of the leader and of the share coordinator impose on the window.
   *
   * @param records the maximum number of unfinished records
   * @param storableRecords how many of the oldest unfinished records may be delivered or
   *     redelivered. Delivering splits their ranges, which the share coordinator must store
   */
  public void setHeapLimits(long records, long storableRecords) {
    affordableRecords = Math.min(Math.min(records, storableRecords), MAX_UNFINISHED);
    lastStorableOffset = unfinished.endOfFirst(storableRecords);
  }

  /**
   * Returns how many records would be unfinished if no heap limit kept members from acquiring, or 0
   * if they could not acquire more anyway.
   */
  public long wantedRecords(long freshRecords, ShareGroupConfig config) {
    long returned = unfinished.records(Status.AVAILABLE);
    long fresh = delayedUntilMs == NEVER ? Math.min(freshRecords, freeLocks(config) - returned) : 0;
    long most = Math.min((long) UNFINISHED_PER_LOCK * config.maxRecordLocks(), MAX_UNFINISHED);
    long more = Math.max(0, Math.min(fresh, most - unfinished.records()));
    boolean holdsBackReturned =
        lastStorableOffset < endOffset
            && unfinished.availableFrom(lastStorableOffset + 1).isPresent();
    return more > 0 || holdsBackReturned ? unfinished.records() + more : 0;
  }

  /**
   * Returns the first offset at or after the given one that a fetch may acquire, or Long.MAX_VALUE
   * if there is none.
   */
  public long nextOffset(long from, ShareGroupConfig config) {
    return freeLocks(config) <= 0
        ? Long.MAX_VALUE
        : nextAcquirableRange(from, config).map(RecordRange::first).orElse(Long.MAX_VALUE);
  }

  /** How many records fetches may acquire now, if the log ends at this offset. */
  public long acquirableRecords(long logEnd, ShareGroupConfig config) {
    if (nextOffset(0, config) >= logEnd) {
      return 0;
    }
    long fresh =
        delayedUntilMs == NEVER
            ? Math.clamp(logEnd - endOffset, 0L, capacityForNewRecords(config))
            : 0;
    return unfinished.records(Status.AVAILABLE) + fresh;
  }

  /** Acquires the available records of a batch, as far as the limits allow. */
  public void acquire(Acquisition into, LogBatch batch, StepInputs now) {
    if (!batch.isDeliverable()) {
      skip(batch.firstOffset(), batch.lastOffset());
      return;
    }
    ShareGroupConfig config = now.config();
    boolean hasTime = batch.maxTimestampMs() >= 0;
    long ageMs = now.wallMs() - batch.maxTimestampMs();
    while (into.capacity() > 0 && nextOffset(batch.firstOffset(), config) <= batch.lastOffset()) {
      RecordRange found = nextAcquirableRange(batch.firstOffset(), config).orElseThrow();
      RecordRange range =
          found.withOffsets(found.first(), Math.min(found.last(), batch.lastOffset()));
      if (hasTime && config.ttlMs() > 0 && ageMs >= config.ttlMs()) {
        deadLetterOrDiscard(range, DeadLetterCause.EXPIRED, config);
      } else if (hasTime
          && config.deliveryDelayMs() > 0
          && ageMs < config.deliveryDelayMs()
          && range.first() == endOffset) {
        long waitMs = Math.min(config.deliveryDelayMs() - Math.max(0, ageMs), DELAY_CHECK_MS);
        delayedUntilMs = now.monotonicMs() + waitMs;
        delayed = Optional.of(batch);
      } else {
        lock(into, range, now);
      }
    }
  }

  private void lock(Acquisition into, RecordRange range, StepInputs now) {
    ShareGroupConfig config = now.config();
    long size = Math.min(range.size(), Math.min(into.capacity(), freeLocks(config)));
    if (Redelivery.isSuspect(range, config)) {
      into.end();
      if (into.responseHasRecords()) {
        return;
      }
      size = Math.min(size, Redelivery.suspectDeliverySize(range, config));
    }
    RecordRange locked =
        range
            .withOffsets(range.first(), range.first() + size - 1)
            .acquired(into.member(), range.deliveryCount() + 1, lockEndMs(now));
    put(locked);
    into.add(locked);
    redelivered += range.deliveryCount() > 0 ? size : 0;
  }

  /**
   * Archives the available offsets from first to last, which have no deliverable records because
   * they are markers, aborted, or missing from the log.
   */
  public void skip(long first, long last) {
    if (first > last) {
      return;
    }
    Optional<RecordRange> next = unfinished.availableFrom(first);
    while (next.isPresent() && next.get().first() <= last) {
      RecordRange range = next.get();
      finish(
          range.withOffsets(range.first(), Math.min(last, range.last())), DeliveryState.ARCHIVED);
      next = unfinished.availableFrom(first);
    }
    if (first <= endOffset && endOffset <= last) {
      finish(RecordRange.available(endOffset, last, 0), DeliveryState.ARCHIVED);
    }
  }

  /**
   * Applies all acknowledgements or none.
   *
   * @param acknowledgements ascending and disjoint
   * @throws ApiException if the member does not hold all of the offsets
   */
  public void acknowledge(String member, List<Acknowledgement> acknowledgements, StepInputs now) {
    acknowledgements.forEach(each -> check(member, each, now.config()));
    for (Acknowledgement each : acknowledgements) {
      for (RecordRange range : unfinished.between(each.firstOffset(), each.lastOffset())) {
        switch (each.type()) {
          case ACCEPT -> finish(range, DeliveryState.ACKNOWLEDGED);
          case GAP -> finish(range, DeliveryState.ARCHIVED);
          case REJECT -> deadLetterOrDiscard(range, DeadLetterCause.REJECTED, now.config());
          case RELEASE -> release(range, Redelivery.backoffMs(range.deliveryCount(), now), now);
          case RENEW -> put(range.acquired(member, range.deliveryCount(), lockEndMs(now)));
        }
      }
    }
  }

  private void check(String member, Acknowledgement each, ShareGroupConfig config) {
    if (each.type() == Acknowledgement.Type.RENEW && !config.renewEnabled()) {
      throw new InvalidRecordStateException("The group's share.renew.acknowledge.enable is false.");
    }
    long held = 0;
    for (RecordRange range : unfinished.between(each.firstOffset(), each.lastOffset())) {
      held += range.holder().equals(member) ? range.size() : 0;
    }

    if (held != each.size()) {
      throw new InvalidRecordStateException(
          "The member does not hold all of the offsets %s to %s; its locks may have timed out."
              .formatted(each.firstOffset(), each.lastOffset()));
    }
  }

  /**
   * Releases all records that a member has acquired, without a back-off, because its share session
   * has ended. The delivery still counts towards the limit.
   */
  public void releaseAll(String member, StepInputs now) {
    unfinished.heldBy(member).forEach(range -> release(range, 0, now));
  }

  /**
   * Ends the locks, back-offs and delays that are due, and returns how many records lost their
   * lock.
   */
  public long expireLocksAndBackoffs(StepInputs now) {
    if (delayedUntilMs <= now.monotonicMs()) {
      delayedUntilMs = NEVER;
    }
    long timedOut = 0;
    while (nextDueMs() <= now.monotonicMs()) {
      RecordRange range = unfinished.firstDue().orElseThrow();
      if (range.status() == Status.ACQUIRED) {
        timedOut += range.size();
        release(range, Redelivery.backoffMs(range.deliveryCount(), now), now);
      } else {
        put(RecordRange.available(range.first(), range.last(), range.deliveryCount()));
      }
    }
    return timedOut;
  }

  /**
   * Returns the monotonic time at which the next lock, back-off or delivery delay expires, or
   * Long.MAX_VALUE if there is none.
   */
  public long nextDueMs() {
    return Math.min(delayedUntilMs, unfinished.firstDue().map(RecordRange::dueMs).orElse(NEVER));
  }

  /** The first ranges that wait for their dead letters. */
  public List<StateRange> rangesAwaitingDeadLetters(int maxRanges) {
    return unfinished
        .archiving()
        .limit(maxRanges)
        .map(range -> range.toStateRange(DeliveryState.ARCHIVING, 0))
        .toList();
  }

  /**
   * Marks ranges that waited for their dead letters as archived, up to the given offset.
   *
   * @param written false if the records were discarded because the group no longer has a dead
   *     letter topic
   */
  public void archive(List<StateRange> ranges, long lastOffset, boolean written) {
    for (StateRange each : ranges) {
      if (each.firstOffset() <= lastOffset) {
        RecordRange range =
            RecordRange.available(
                each.firstOffset(), Math.min(lastOffset, each.lastOffset()), each.deliveryCount());
        finish(range, DeliveryState.ARCHIVED);
        deadLetters += written ? range.size() : 0;
        discarded += written ? 0 : range.size();
      }
    }
  }

  public boolean hasChanges() {
    return !changes.isEmpty();
  }

  /**
   * Removes the changes since the last call and returns them as the next state write, merged with
   * the ranges of a write that failed.
   */
  public StateWrite takeChanges(int leaderEpoch, List<StateRange> unwritten) {
    if (!unwritten.isEmpty()) {
      changes.restore(unwritten);
    }
    long start = startOffset();
    int complete = Math.clamp(endOffset - start - unfinished.records(), 0, Integer.MAX_VALUE);
    return new StateWrite(stateEpoch, leaderEpoch, start, complete, changes.drain(start));
  }

  /** Returns the share partition's start offset, below which all records are finished. */
  public long startOffset() {
    return unfinished.first().map(RecordRange::first).orElse(endOffset);
  }

  public long endOffset() {
    return endOffset;
  }

  public long unfinishedRecords() {
    return unfinished.records();
  }

  /**
   * Returns whether the limit on locks or on unfinished records prevents the delivery of new
   * records.
   */
  public boolean isFull(ShareGroupConfig config) {
    return freeLocks(config) <= 0 || capacityForNewRecords(config) == 0;
  }

  /** The batch at the end offset, if the delivery delay has stopped a fetch there. */
  public Optional<QueuePartition.Delay> delay(ShareGroupConfig config) {
    return delayed
        .filter(batch -> config.deliveryDelayMs() > 0 && endOffset <= batch.lastOffset())
        .map(batch ->
            new QueuePartition.Delay(
                endOffset,
                batch.lastOffset() - endOffset + 1,
                batch.maxTimestampMs(),
                Math.min(batch.maxTimestampMs(), NEVER - config.deliveryDelayMs())
                    + config.deliveryDelayMs()));
  }

  /** The member that holds the record at the start offset. */
  public Optional<String> oldestHolder() {
    return unfinished.first().map(RecordRange::holder).filter(holder -> !holder.isEmpty());
  }

  public int oldestDeliveryCount() {
    return unfinished.first().map(RecordRange::deliveryCount).orElse(0);
  }

  public Counts counts() {
    return new Counts(
        unfinished.records(Status.AVAILABLE),
        (int) unfinished.records(Status.ACQUIRED),
        (int) unfinished.records(Status.BACKING_OFF),
        (int) unfinished.records(Status.ARCHIVING),
        redelivered,
        deadLetters,
        discarded);
  }

  /**
   * Returns the next range that may be acquired at or after an offset. Previously delivered records
   * come before new ones.
   */
  private Optional<RecordRange> nextAcquirableRange(long from, ShareGroupConfig config) {
    Optional<RecordRange> returned = unfinished.availableFrom(from);
    if (returned.isPresent() || from > endOffset || delayedUntilMs != NEVER) {
      return returned
          .filter(range -> range.first() <= lastStorableOffset)
          .map(range ->
              range.withOffsets(range.first(), Math.min(range.last(), lastStorableOffset)));
    }
    long free = capacityForNewRecords(config);
    return free == 0
        ? Optional.empty()
        : Optional.of(RecordRange.available(endOffset, endOffset + free - 1, 0));
  }

  private long freeLocks(ShareGroupConfig config) {
    return config.maxRecordLocks() - unfinished.records(Status.ACQUIRED);
  }

  private long capacityForNewRecords(ShareGroupConfig config) {
    long maxUnfinished =
        Math.min((long) UNFINISHED_PER_LOCK * config.maxRecordLocks(), affordableRecords);
    return Math.max(
        0, Math.min(maxUnfinished - unfinished.records(), MAX_SPAN - (endOffset - startOffset())));
  }

  private static long lockEndMs(StepInputs now) {
    return now.monotonicMs() + now.config().lockDurationMs();
  }

  private void release(RecordRange range, long backoffMs, StepInputs now) {
    if (range.deliveryCount() >= now.config().deliveryCountLimit()) {
      deadLetterOrDiscard(range, DeadLetterCause.DELIVERY_LIMIT, now.config());
    } else if (backoffMs > 0) {
      put(range.backingOff(now.monotonicMs() + backoffMs));
      changes.add(range.toStateRange(DeliveryState.AVAILABLE, now.wallMs() + backoffMs));
    } else {
      put(RecordRange.available(range.first(), range.last(), range.deliveryCount()));
      changes.add(range.toStateRange(DeliveryState.AVAILABLE, 0));
    }
  }

  private void deadLetterOrDiscard(
      RecordRange range, DeadLetterCause cause, ShareGroupConfig config) {
    if (config.deadLetterTopic().isPresent()) {
      RecordRange archiving = range.archiving(cause);
      put(archiving);
      changes.add(archiving.toStateRange(DeliveryState.ARCHIVING, 0));
    } else {
      discarded += range.size();
      finish(range, DeliveryState.ARCHIVED);
    }
  }

  private void put(RecordRange range) {
    unfinished.put(range);
    endOffset = Math.max(endOffset, range.last() + 1);
  }

  private void finish(RecordRange range, DeliveryState state) {
    unfinished.remove(range.first(), range.last());
    changes.add(range.toStateRange(state, 0));
    endOffset = Math.max(endOffset, range.last() + 1);
  }
}
