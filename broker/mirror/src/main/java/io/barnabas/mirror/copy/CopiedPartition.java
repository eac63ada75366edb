package io.barnabas.mirror.copy;

import io.barnabas.log.LogView;
import io.barnabas.metadata.MirrorStop;
import io.barnabas.metadata.MirrorTopic.MirrorGap;
import io.barnabas.replica.AppendTicket;
import io.barnabas.replica.Replica;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mirror partition that this node copies from the source as its leader in one epoch. It decides
 * what to fetch and handles the responses. Thread-safe, because two fetchers have it for a moment
 * when the source's leader moves. Only fetchers wait for its lock.
 */
final class CopiedPartition {
  private static final Logger LOG = LoggerFactory.getLogger(CopiedPartition.class);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int MAX_DOUBLINGS = 8;
  private static final int MAX_ERROR_CHARACTERS = 300;

  /**
   * The number of fetches with an invalid batch after which the copy stops. It is retried because a
   * batch may have been corrupted in transit.
   */
  private static final int MAX_INVALID_FETCHES = 3;

  private final Clock clock;
  private final Replica replica;
  private final int leaderEpoch;
  private final Uuid sourceId;
  private final CopyProgress progress;
  private final AtomicReference<@Nullable SourceRoute> route = new AtomicReference<>();
  private final ReentrantLock lock = new ReentrantLock();
  private volatile boolean isEnabled;
  private volatile long deleteRetentionMs;
  private volatile Optional<MirrorGap> storedGap = Optional.empty();
  private volatile Optional<MirrorPartition.Gap> foundGap = Optional.empty();
  private volatile long heldUntilOffset;
  private volatile boolean mayLackTombstones;
  private volatile Optional<String> error = Optional.empty();
  private volatile Optional<MirrorStop> stop = Optional.empty();

  // Guarded by lock.
  private final MarkerCheck markers;
  private OptionalLong transactionInDoubt = OptionalLong.empty();
  private int failedAppends;
  private int invalidFetches;
  private long notBeforeNanos;

  CopiedPartition(Clock clock, Replica replica, int leaderEpoch, Uuid sourceId) {
    this.clock = clock;
    this.replica = replica;
    this.leaderEpoch = leaderEpoch;
    this.sourceId = sourceId;
    progress = new CopyProgress(clock, replica);
    markers = new MarkerCheck(clock, replica.log());
  }

  Replica replica() {
    return replica;
  }

  TopicPartition name() {
    return replica.id().topicPartition();
  }

  Uuid sourceId() {
    return sourceId;
  }

  CopyProgress progress() {
    return progress;
  }

  MirrorPartition.Copy report() {
    return progress.report(error, mayLackTombstones, stop, foundGap.filter(_ -> awaitsStoredGap()));
  }

  boolean isOf(Replica present, int epoch) {
    return replica.equals(present) && leaderEpoch == epoch;
  }

  void configure(boolean enabled, long topicDeleteRetentionMs) {
    deleteRetentionMs = topicDeleteRetentionMs;
    isEnabled = enabled;
  }

  /**
   * Sets the last range of offsets that the metadata records as deleted at the source before it was
   * copied. If this is never called, any such gap stops the copy.
   */
  void setStoredGap(MirrorGap gap) {
    storedGap = Optional.of(gap);
  }

  private boolean isStored(long gapStartOffset) {
    return storedGap.filter(gap -> gapStartOffset < gap.endOffset()).isPresent();
  }

  private boolean awaitsStoredGap() {
    return foundGap.filter(gap -> !isStored(gap.startOffset())).isPresent();
  }

  boolean isLeader() {
    return replica.leadsIn(leaderEpoch);
  }

  /** Whether it is still led here, and neither paused nor stopped. */
  boolean isActive() {
    return isEnabled && stop.isEmpty() && isLeader();
  }

  void holdUntilReplicated(long endOffset) {
    heldUntilOffset = endOffset;
  }

  // --- the source's leader

  Optional<SourceRoute> route() {
    return Optional.ofNullable(route.get());
  }

  /**
   * Sets the source broker from which the partition is fetched, unless the route's leader epoch is
   * outdated.
   */
  void routeTo(SourceRoute found) {
    SourceRoute present = route.get();
    if (found.epoch()
        < Math.max(progress.sourceEpoch(), replica.mirror().lastSourceEpoch().orElse(-1))) {
      // A deposed leader may lack records that are here, which would look like a truncation.
      noteNoRoute("The source's metadata has an outdated leader epoch");
    } else if (present == null || !present.equalsIgnoringRefresh(found)) {
      progress.setSourceEpoch(found.epoch());
      route.set(found);
    }
  }

  void noteNoRoute(String why) {
    if (route.get() == null) {
      error = Optional.of(why);
    }
  }

  void dropRoute(String why) {
    error = Optional.of(why);
    route.set(null);
  }

  /**
   * Records a fetch's error and drops its route. The next fetch waits for new metadata, which also
   * shows whether the topic is still the same.
   */
  void fail(FetchPosition asked, String why) {
    if (asked.route().equals(route.get())) {
      error = Optional.of(why);
    }
    renewRoute(asked);
  }

  private void renewRoute(FetchPosition asked) {
    if (route.compareAndSet(asked.route(), null)) {
      asked.route().router().wake();
    }
  }

  // --- fetches

  /**
   * Returns the position from which to fetch this partition from a source broker, or empty if it
   * should not be fetched from that broker now.
   */
  Optional<FetchPosition> nextFetchPosition(InetSocketAddress broker) {
    SourceRoute present = route.get();
    if (present == null
        || !present.address().equals(broker)
        || !isActive()
        || replica.highWatermark() < heldUntilOffset
        || awaitsStoredGap()
        || awaitsFollowersAtStart()) {
      return Optional.empty();
    }
    lock.lock();
    try {
      if (failedAppends > 0 && notBeforeNanos - clock.nanoTime() > 0) {
        return Optional.empty();
      }
      return Optional.of(new FetchPosition(this, present, fetchOffset(), lastEpoch()));
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns whether copying must wait until the in-sync followers have also skipped to the new log
   * start. A skip raises the high watermark before they have. If records were appended meanwhile, a
   * follower that became the leader would seem to have lost committed ones.
   */
  private boolean awaitsFollowersAtStart() {
    LogView view = replica.log().view();
    if (view.logEndOffset() == 0 || view.logStartOffset() < view.logEndOffset()) {
      return false;
    }
    List<Integer> isr = replica.inSyncReplicas();
    return replica.replication().followers(/* mayWait= */ true).stream()
        .anyMatch(each -> isr.contains(each.node()) && each.log().end() < view.logEndOffset());
  }

  private long logEnd() {
    return replica.view().logEndOffset();
  }

  private long fetchOffset() {
    return transactionInDoubt.orElse(
        progress.hasBegun() ? logEnd() : Math.max(0, progress.sourceStart()));
  }

  private int lastEpoch() {
    return transactionInDoubt.isPresent() ? -1 : replica.mirror().lastSourceEpoch().orElse(-1);
  }

  private boolean isCurrent(FetchPosition asked) {
    return isActive() && asked.route().equals(route.get()) && asked.offset() == fetchOffset();
  }

  /**
   * Handles this partition's part of a fetch response, and appends its records. If it returns a
   * ticket, the caller must start the flush and replication with it.
   */
  Optional<AppendTicket> handleFetchResponse(
      FetchPosition asked, FetchResponseData.PartitionData data) {
    lock.lock();
    try {
      if (!isCurrent(asked)) {
        // The response is discarded, and the fetch session would not repeat all of it, so a new one
        // is needed.
        renewRoute(asked);
      } else if (data.errorCode() != Errors.NONE.code()) {
        fail(asked, "The source responds with " + Errors.forCode(data.errorCode()));
      } else if (FetchResponse.isPreferredReplica(data)) {
        fail(asked, "The source's leader refers consumers without a rack to a follower");
      } else if (data.divergingEpoch().endOffset() >= 0) {
        stop(MirrorStop.Reason.TRUNCATED, divergenceOffset(data.divergingEpoch()));
      } else {
        return handleFetchedRecords(data);
      }
    } catch (CorruptRecordException | InvalidRecordException | OffsetOutOfRangeException e) {
      retryLater(e);
      if (++invalidFetches == MAX_INVALID_FETCHES) {
        stop(MirrorStop.Reason.INVALID_BATCH, -1);
      }
    } catch (ApiException e) {
      retryLater(e);
    } finally {
      lock.unlock();
    }
    return Optional.empty();
  }

  private long divergenceOffset(FetchResponseData.EpochEndOffset atSource) {
    return Math.min(atSource.endOffset(), replica.mirror().knownEndOfSourceEpoch(atSource.epoch()));
  }

  private Optional<AppendTicket> handleFetchedRecords(FetchResponseData.PartitionData data) {
    progress.setSourceStart(data.logStartOffset());
    progress.setSourceEnd(data.highWatermark());
    MemoryRecords batches =
        SourceBatches.appendableBatches((MemoryRecords) FetchResponse.recordsOrFail(data));
    if (batches.sizeInBytes() == 0) {
      return Optional.empty();
    }
    if (transactionInDoubt.isPresent()) {
      checkTransactionAtSource(transactionInDoubt.getAsLong(), batches.firstBatch());
      return Optional.empty();
    }
    transactionInDoubt = markers.transactionToVerify(batches, deleteRetentionMs);
    return transactionInDoubt.isPresent() ? Optional.empty() : Optional.of(append(batches));
  }

  private void checkTransactionAtSource(long firstOffset, RecordBatch atSource) {
    transactionInDoubt = OptionalLong.empty();
    if (atSource.baseOffset() == firstOffset) {
      markers.markVerifiedUpTo(firstOffset);
    } else {
      stop(MirrorStop.Reason.MARKER_MISSED, firstOffset);
    }
  }

  private AppendTicket append(MemoryRecords batches) {
    checkTombstones(batches);
    AppendTicket ticket = replica.mirror().append(batches.buffer(), leaderEpoch);
    progress.recordCopiedBytes(
        batches.sizeInBytes(), batches.lastBatch().orElseThrow().maxTimestamp());
    markers.clearVerified();
    failedAppends = 0;
    invalidFetches = 0;
    return ticket;
  }

  private void checkTombstones(MemoryRecords batches) {
    if (!mayLackTombstones
        && logEnd() > 0
        && SourceBatches.lackRecords(batches, logEnd())
        && progress.mayBeBehindForLongerThan(deleteRetentionMs)) {
      mayLackTombstones = true;
      LOG.warn(
          "The copy of {} was behind for longer than delete.retention.ms, so it may keep keys"
              + " that the source has deleted. Check it with: barnabas mirror verify",
          name());
    }
  }

  /**
   * Handles OFFSET_OUT_OF_RANGE, given the bounds of the source's log: moves the copy to the
   * source's log start, stops it, or retries.
   */
  void handleOutOfRange(FetchPosition asked, long sourceStart, long sourceEnd) {
    lock.lock();
    try {
      if (!isCurrent(asked)) {
        return;
      }
      progress.setSourceStart(sourceStart);
      progress.setSourceEnd(sourceEnd);
      LogView view = replica.view();
      if (!progress.hasBegun() && sourceStart != asked.offset()) {
        raiseLogStartToSource();
      } else if (progress.hasBegun() && sourceStart > view.logEndOffset()) {
        skipTo(sourceStart);
      } else if (sourceStart > asked.offset()) {
        stop(MirrorStop.Reason.MARKER_MISSED, asked.offset());
      } else if (sourceEnd < view.logEndOffset() && view.logStartOffset() < view.logEndOffset()) {
        stop(MirrorStop.Reason.TRUNCATED, sourceEnd);
      } else {
        fail(
            asked,
            "The source has the offsets from %s up to %s, and refuses a fetch at %s"
                .formatted(sourceStart, sourceEnd, asked.offset()));
      }
    } catch (ApiException e) {
      retryLater(e);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Continues at the source's log start, once the metadata has the gap. The source has also deleted
   * all records that are here, so the log is emptied, and consumers get OFFSET_OUT_OF_RANGE as they
   * would there. The log start never passes an open transaction, whose marker may be in the gap.
   */
  private void skipTo(long sourceStart) {
    long endOffset = logEnd();
    if (storedGap.isEmpty() || !replica.mirror().openTransactions().isEmpty()) {
      stop(MirrorStop.Reason.DELETED_BEFORE_COPIED, sourceStart);
    } else if (isStored(endOffset)) {
      replica.mirror().skipToOffset(sourceStart, leaderEpoch);
      LOG.warn(
          "The source deleted the offsets from {} up to {} of {} before they were copied. The copy"
              + " continues at the source's log start",
          endOffset,
          sourceStart,
          name());
    } else {
      foundGap = Optional.of(new MirrorPartition.Gap(endOffset, sourceStart));
    }
  }

  /**
   * Updates the lag, the error and the log start after a fetch response. It is called even if the
   * response omits this partition, which in a fetch session means that nothing has changed.
   */
  void confirmFetch(FetchPosition asked, long nowNanos) {
    lock.lock();
    try {
      if (!isActive() || !asked.route().equals(route.get())) {
        return;
      }
      progress.confirmSourceEnd(nowNanos);
      if (failedAppends == 0 || logEnd() >= progress.sourceEnd()) {
        error = Optional.empty();
      }
      raiseLogStartToSource();
    } catch (ApiException e) {
      retryLater(e);
    } finally {
      lock.unlock();
    }
  }

  private void raiseLogStartToSource() {
    long start = progress.sourceStart();
    LogView view = replica.view();
    if (start <= view.logStartOffset()) {
      return;
    }
    if (progress.hasBegun()) {
      replica.mirror().raiseLogStart(start, leaderEpoch);
    } else if (start == progress.sourceEnd()) {
      replica.mirror().skipToOffset(start, leaderEpoch);
    }
  }

  private void retryLater(KafkaException e) {
    error = Optional.of(Printable.line(String.valueOf(e.getMessage()), MAX_ERROR_CHARACTERS));
    failedAppends = Math.min(failedAppends + 1, MAX_DOUBLINGS);
    notBeforeNanos = clock.nanoTime() + (FIRST_PAUSE_NANOS << failedAppends);
  }

  private void stop(MirrorStop.Reason reason, long sourceOffset) {
    MirrorStop found = new MirrorStop(reason, logEnd(), sourceOffset);
    stop = Optional.of(found);
    LOG.error("The mirror no longer copies {}. {}", name(), found.inWords());
  }
}
