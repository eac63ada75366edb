package io.barnabas.replica.fetcher;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.replica.CompactedEnds;
import io.barnabas.replica.Replica;
import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.remote.TieredEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Records;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of one partition that this node follows in one leader epoch. It builds the partition's
 * fetch position, and applies the leader's responses to the log. One thread uses it at a time: that
 * of its fetcher, or that of the fetcher's stream.
 */
final class FollowedPartition {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedPartition.class);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int TIERED_DOUBLINGS = 2;
  private static final int MAX_BACKOFF_DOUBLINGS = 6;
  private static final long PERSISTENT_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * The errors that any election or new partition can cause until the leader and the follower have
   * the same metadata image.
   */
  private static final Set<Errors> STALE_METADATA_ERRORS =
      Set.of(
          Errors.UNKNOWN_LEADER_EPOCH,
          Errors.FENCED_LEADER_EPOCH,
          Errors.NOT_LEADER_OR_FOLLOWER,
          Errors.UNKNOWN_TOPIC_ID,
          Errors.UNKNOWN_TOPIC_OR_PARTITION,
          Errors.INCONSISTENT_TOPIC_ID);

  private final Replica replica;
  private final PartitionLog log;
  private final int leaderEpoch;
  private final RetryPause subscriptionPause;
  private long leaderStart;
  private boolean caughtUp;
  private boolean agreesWithLeader;
  private boolean lastFetchHadRecords;
  private volatile long lagRecords;
  private int failures;
  private long notBeforeNanos;
  private @Nullable TieredEndRequest tieredStart;
  private boolean hasAskedTieredStorage;

  // The following fields describe the current series of failed fetches, if there is one.
  private String failure = "";
  private long failingSinceNanos;
  private boolean markFailureLogged;

  FollowedPartition(Replica replica, int leaderEpoch, long nowNanos) {
    this.replica = replica;
    this.log = replica.log();
    this.leaderEpoch = leaderEpoch;
    subscriptionPause = new RetryPause(nowNanos);
    notBeforeNanos = nowNanos;
    replica.replication().setFetchError(Optional.empty());
  }

  TopicIdPartition id() {
    return log.id();
  }

  PartitionLog log() {
    return log;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  /** Returns the earliest time at which the partition may be fetched again. */
  long notBeforeNanos() {
    return notBeforeNanos;
  }

  /**
   * Whether fetching must pause, because a request to tiered storage is pending or the replication
   * throttle is exceeded. The throttle never pauses a replica that has caught up.
   */
  boolean mustPause() {
    return (tieredStart != null && !tieredStart.isDone())
        || (!caughtUp && replica.followerThrottle().isExceeded());
  }

  boolean isThrottled() {
    return replica.followerThrottle().applies();
  }

  /**
   * Whether the partition may move to a stream: this follower is in the ISR, and its last fetch has
   * shown that the logs agree and that it has all committed records.
   */
  boolean mayStream(long nowNanos) {
    return agreesWithLeader
        && caughtUp
        && failures == 0
        && tieredStart == null
        && subscriptionPause.isOver(nowNanos)
        && replica.isReadable()
        && !isFetchingEarlierEpochs();
  }

  /** Whether more batches of earlier leader epochs may follow, which a stream would refuse. */
  private boolean isFetchingEarlierEpochs() {
    return lastFetchHadRecords
        && !replica.mirror().isMirrored()
        && log.latestEpoch().value() < leaderEpoch;
  }

  RetryPause subscriptionPause() {
    return subscriptionPause;
  }

  /** Whether the last fetch succeeded. */
  boolean lastFetchSucceeded() {
    return failures == 0;
  }

  String failure() {
    return failure;
  }

  /**
   * Whether the fetches have been failing for longer than a delayed metadata update would explain.
   */
  boolean hasPersistentFailure(long nowNanos) {
    return nowNanos - failingSinceNanos >= PERSISTENT_FAILURE_NANOS;
  }

  boolean isFailureLogged() {
    return markFailureLogged;
  }

  void markFailureLogged() {
    markFailureLogged = true;
  }

  /**
   * Returns this partition's position for the next fetch request. The caller ensures that all
   * records in the log are durable.
   */
  FetchPosition nextFetchPosition() {
    // The thread that has flushed the log may not have notified the replica yet.
    replica.replication().advanceHighWatermark();
    LogView view = log.view();
    return new FetchPosition(
        id(),
        leaderEpoch,
        view.logEndOffset(),
        lastFetchedEpoch(view),
        log.checkpointedStartOffset(),
        // Until the logs are known to agree, the leader uses this high watermark to detect that it
        // has lost acknowledged records.
        replica.replication().wasReadAsFollower() || !agreesWithLeader
            ? replica.highWatermark()
            : FetchPosition.HIGH_WATERMARK_NOT_AWAITED,
        log.compactedEnd().orElse(CompactedEnds.NONE),
        isThrottled());
  }

  /**
   * Returns the leader epoch of the log's last record. Mirrored batches without an epoch count as
   * epoch 0, because the leader would otherwise not check for divergence.
   */
  private int lastFetchedEpoch(LogView view) {
    int latest = log.latestEpoch().value();
    return view.logStartOffset() < view.logEndOffset() ? Math.max(0, latest) : latest;
  }

  /**
   * Whether this follower must poll for the high watermark: it has records above the one that it
   * knows, and has not asked the leader to respond whenever it rises.
   */
  boolean mustPollHighWatermark() {
    return !replica.replication().wasReadAsFollower()
        && replica.highWatermark() < log.view().logEndOffset();
  }

  /**
   * Whether the log has a new start offset that cannot be reported to the leader yet, because it is
   * not durable.
   */
  boolean hasUnflushedLogStart() {
    return log.checkpointedStartOffset() < log.view().logStartOffset();
  }

  /**
   * Raises the log start offset to the leader's, once the records below it are durable here.
   * Returns whether it has changed. The new value is not durable yet.
   */
  boolean raiseLogStartToLeaders() {
    LogView view = log.view();
    if (leaderStart <= view.logStartOffset() || leaderStart > view.acknowledgedEnd()) {
      return false;
    }
    try {
      log.raiseStartOffset(leaderStart);
      return true;
    } catch (ApiException e) {
      LOG.warn(
          "The deleted records of {} before offset {} cannot be removed here: {}",
          id(),
          leaderStart,
          e.getMessage());
      return false;
    }
  }

  /**
   * Returns how many records this replica was behind the leader's high watermark after its last
   * fetch. Any thread may call this.
   */
  long lagRecords() {
    return lagRecords;
  }

  void applyResponse(FetchedPartition fetched, long nowNanos) {
    try {
      switch (fetched.error()) {
        case NONE -> applySuccessfulResponse(fetched);
        case OFFSET_OUT_OF_RANGE -> restartAtLeaderLogStart(fetched.logStartOffset());
        default -> throw fetched.error().exception();
      }
      if (tieredStart != null) {
        notBeforeNanos = nowNanos + FIRST_PAUSE_NANOS;
        return;
      }
      if (failures > 0) {
        replica.replication().setFetchError(Optional.empty());
      }
      failures = 0;
      markFailureLogged = false;
    } catch (ApiException e) {
      backOffAfterFailure(e, nowNanos);
    } catch (IOException e) {
      LOG.error("Records of {} cannot be written: its data directory has failed", id(), e);
      backOffAfterFailure(e, nowNanos);
    }
  }

  private void backOffAfterFailure(Exception reason, long nowNanos) {
    failure = String.valueOf(reason.getMessage());
    if (failures == 0) {
      failingSinceNanos = nowNanos;
    }
    boolean isExpected =
        STALE_METADATA_ERRORS.contains(Errors.forException(reason))
            && !hasPersistentFailure(nowNanos);
    replica.replication().setFetchError(isExpected ? Optional.empty() : Optional.of(failure));
    // The new leader of a tiered partition refuses fetches until it has its tiered range. The
    // backoff stays short, because producers then wait for this follower.
    int doublings =
        isExpected && replica.tiering().isEnabled() ? TIERED_DOUBLINGS : MAX_BACKOFF_DOUBLINGS;
    notBeforeNanos = nowNanos + (FIRST_PAUSE_NANOS << Math.min(failures++, doublings));
  }

  private void applySuccessfulResponse(FetchedPartition fetched) throws IOException {
    long leadersStart = fetched.logStartOffset();
    if (fetched.divergingEpoch().isPresent()) {
      if (!replica.tiering().isEnabled()) {
        // A tiered log keeps its start offset until it agrees with the leader's log, because a new
        // leader compares the logs there.
        leaderStart = Math.max(leaderStart, leadersStart);
      }
      truncateDivergent(fetched.divergingEpoch().get(), leadersStart);
      return;
    }
    if (!agreesWithLeader
        && mayDivergeBelowLeaderStart(leadersStart)
        && !continuesEpoch(fetched.records())) {
      restartWithoutCommonRecords(leadersStart);
      return;
    }
    agreesWithLeader = true;
    if (maySkipTiered(fetched) && restartAfterTieredRecords(leadersStart)) {
      return;
    }
    tieredStart = null;
    replica.followerThrottle().record(fetched.records().remaining());
    ByteBuffer batches = wholeBatches(fetched.records());
    if (replica.missedMarkerCheck().mustFetchLogAgain(log, batches, fetched.highWatermark())) {
      LOG.info(
          "{} has an open transaction, and its leader has compacted the following records. That"
              + " may have removed the marker, so the log is truncated fully and fetched again"
              + " from offset {}",
          id(),
          leadersStart);
      log.truncateToFetchAgain(leadersStart, leaderEpoch);
      replica.replication().onTruncated();
      replica.missedMarkerCheck().recordLogEmptied();
      return;
    }
    lastFetchHadRecords = batches.hasRemaining();
    append(batches, leadersStart);
    applyLeaderOffsets(fetched);
  }

  /**
   * Appends an entry of a stream, if it continues this log exactly. It never truncates.
   *
   * @param previousEnd the offset up to which the leader had sent records before this entry
   * @throws ApiException if the entry is refused, so that the partition must return to Fetch
   */
  void applyStreamed(FetchedPartition fetched, long previousEnd) throws IOException {
    long logEnd = log.view().logEndOffset();
    // The log cannot notice a missing entry, because compaction and mirroring make gaps legal.
    if (previousEnd != logEnd) {
      throw new OffsetOutOfRangeException(
          "The stream continues at offset %s, but the log ends at %s"
              .formatted(previousEnd, logEnd));
    }
    if (fetched.highWatermark() > logEnd) {
      throw new OffsetOutOfRangeException("The log ends below the leader's high watermark");
    }
    ByteBuffer batches = fetched.records();
    if (batches.hasRemaining()) {
      checkWrittenByThisLeader(batches);
      replica.followerThrottle().record(batches.remaining());
      log.append(batches, AppendContext.unflushed(leaderEpoch, Origin.FOLLOWER));
    }
    applyLeaderOffsets(fetched);
  }

  /**
   * Refuses streamed batches of another leader epoch than the subscription's. A deposed leader may
   * truncate and refill its files while a response waits to be sent from them. A mirror's batches
   * keep the source's epochs, which may be lower.
   */
  private void checkWrittenByThisLeader(ByteBuffer batches) {
    for (int at = batches.position(); batches.limit() - at >= BatchFormat.HEADER_BYTES; ) {
      int epoch = batches.getInt(at + BatchFormat.LEADER_EPOCH);
      if (epoch > leaderEpoch || (epoch < leaderEpoch && !replica.mirror().isMirrored())) {
        throw new FencedLeaderEpochException(
            "A batch of leader epoch %s was streamed in epoch %s".formatted(epoch, leaderEpoch));
      }
      // The log refuses batches with an invalid size.
      at +=
          Math.clamp(BatchFormat.size(batches, at), BatchFormat.HEADER_BYTES, batches.limit() - at);
    }
  }

  /** Records the offsets that the leader has sent along with records that are now appended. */
  private void applyLeaderOffsets(FetchedPartition fetched) {
    replica.compactedEnds().recordLeaderReport(leaderEpoch, fetched.compactedByOthers());
    if (fetched.highWatermark() >= 0) {
      lagRecords = Math.max(0, fetched.highWatermark() - log.view().logEndOffset());
      caughtUp = lagRecords == 0;
      if (caughtUp) {
        replica.missedMarkerCheck().recordCaughtUp();
      }
      replica.replication().onLeaderHighWatermark(leaderEpoch, fetched.highWatermark());
    }
    leaderStart = Math.max(leaderStart, fetched.logStartOffset());
  }

  /**
   * Truncates the log at the offset where it diverges from the leader's, which is the end of the
   * last leader epoch that both have. The leader knows only the epochs from its log start offset
   * on. So if the result is that offset, the logs may diverge anywhere below it, and the whole log
   * is truncated.
   */
  private void truncateDivergent(EpochEnd leaders, long leadersStart) throws IOException {
    long before = log.view().logEndOffset();
    EpochEnd own = log.endOffsetForEpoch(leaders.epoch());
    long end = own.endOffset() < 0 ? before : own.endOffset();
    long common = Math.min(leaders.endOffset(), end);
    long replicated = replica.highWatermark();
    if (common < replicated && divergesOnlyByCompaction(leaders)) {
      truncateToRefetch(common, leadersStart);
      return;
    }
    if (common <= leadersStart) {
      restartWithoutCommonRecords(leadersStart);
      return;
    }
    log.truncateTo(common, leaderEpoch);
    replica.replication().onTruncated();
    long after = log.view().logEndOffset();
    if (after >= before) {
      throw new KafkaStorageException(
          "The log of %s diverges at %s, but nothing can be truncated: it ends at %s in epoch %s"
              .formatted(id(), leaders, before, log.latestEpoch().value()));
    }
    logTruncation(before, after, replicated);
  }

  /**
   * Whether the divergence is only due to compaction. A leader that has copied a compacted log does
   * not know the epochs that had no batch left, so the epoch before them seems to cover their
   * offsets.
   */
  private boolean divergesOnlyByCompaction(EpochEnd leaders) {
    return log.config().isCompacted()
        && leaders.endOffset() >= replica.highWatermark()
        && replica.isKnownCleanSince(log.latestEpoch().value());
  }

  private void truncateToRefetch(long offset, long leadersStart) throws IOException {
    if (offset <= leadersStart) {
      log.truncateToFetchAgain(leadersStart, leaderEpoch);
    } else {
      log.truncateEndToFetchAgain(offset, leaderEpoch);
    }
    replica.replication().onTruncated();
    LOG.info(
        "Truncated {} to offset {}, because compaction has removed its last leader epochs from the"
            + " leader's log. The records are fetched again",
        id().topicPartition(),
        log.view().logEndOffset());
  }

  /**
   * Whether the log ends exactly at the leader's log start offset and may have diverged below it.
   * The leader cannot compare records that it has deleted. If they differ, so may the producer
   * state, and a transaction could stay open here forever.
   */
  private boolean mayDivergeBelowLeaderStart(long leadersStart) {
    return log.view().logEndOffset() == leadersStart
        && (replica.highWatermark() < leadersStart || mayHaveLostHistory());
  }

  /**
   * Whether an unclean election may have replaced records of this log, even acknowledged ones.
   * Below feature level 4 the metadata does not record automatic unclean elections. So an open
   * transaction is reason enough to assume one, because its marker might never arrive.
   */
  private boolean mayHaveLostHistory() {
    int lastEpoch = log.latestEpoch().value();
    boolean isInSync = replica.isReadable();
    return !isInSync
        && lastEpoch >= 0
        && (replica.partition().filter(state -> !state.isCleanSince(lastEpoch)).isPresent()
            || log.producers().stream().anyMatch(each -> each.currentTxnStartOffset() >= 0));
  }

  /**
   * Whether the fetched batches have the same leader epoch as this log's last record. One leader
   * has then written both, so the logs agree.
   */
  private boolean continuesEpoch(ByteBuffer batches) {
    int next =
        batches.remaining() < BatchFormat.HEADER_BYTES
            ? leaderEpoch
            : batches.getInt(batches.position() + BatchFormat.LEADER_EPOCH);
    return next == log.latestEpoch().value();
  }

  private void restartWithoutCommonRecords(long leadersStart) throws IOException {
    if (restartAfterTieredRecords(leadersStart)) {
      return;
    }
    LOG.info(
        "{} has no records in common with its leader. It is truncated fully and starts at"
            + " offset {}",
        id(),
        leadersStart);
    truncateFullyAndStartAt(leadersStart);
  }

  /**
   * Logs a truncation, as a warning if it has removed records below this replica's high watermark.
   * That happens only after an unclean election or a restore. A follower's high watermark lags
   * behind the leader's, so records above it may have been acknowledged too.
   */
  private void logTruncation(long before, long after, long replicated) {
    long count = before - after;
    String records = count == 1 ? "1 record" : count + " records";
    if (after >= replicated) {
      LOG.info(
          "Truncated {} to offset {}: {} that the leader does not have. None was below this"
              + " replica's high watermark",
          id().topicPartition(),
          after,
          records);
    } else {
      LOG.warn(
          "Truncated {} to offset {}: {} that the leader does not have. Those below offset {}"
              + " were acknowledged, and are set aside",
          id().topicPartition(),
          after,
          records,
          replicated);
    }
  }

  /**
   * Handles OFFSET_OUT_OF_RANGE: empties the log and restarts it at the leader's log start offset,
   * because the leader has deleted the records that this follower needs next.
   */
  private void restartAtLeaderLogStart(long start) throws IOException {
    LogView view = log.view();
    boolean empty = view.logEndOffset() == view.logStartOffset();
    if (start < 0 || (start <= view.logEndOffset() && !empty)) {
      throw new OffsetOutOfRangeException(
          "The leader does not have %s at %s, and begins at %s"
              .formatted(id(), view.logEndOffset(), start));
    }
    if (restartAfterTieredRecords(start)) {
      return;
    }
    LOG.info(
        "{} ends at offset {}, but its leader has deleted the following records. It is"
            + " truncated fully and starts at offset {}",
        id(),
        view.logEndOffset(),
        start);
    truncateFullyAndStartAt(start);
  }

  /**
   * Whether this is a new, empty replica of a tiered partition, which may start after the tiered
   * records. If the request to tiered storage fails once, the replica copies the leader's whole
   * local log instead.
   */
  private boolean maySkipTiered(FetchedPartition fetched) {
    return replica.tiering().isEnabled()
        && (!hasAskedTieredStorage || tieredStart != null)
        && fetched.highWatermark() > 0
        && log.view().logEndOffset() == 0;
  }

  /**
   * Restarts the log at the end of the tiered records, or begins to wait for tiered storage to
   * report that end. Returns false if the caller should use the leader's log start offset instead,
   * because no tiered records precede it.
   */
  private boolean restartAfterTieredRecords(long leadersStart) throws IOException {
    TieredEndRequest asked = tieredStart;
    tieredStart = null;
    if (!replica.tiering().isEnabled() || (leadersStart == 0 && replica.isReadable())) {
      // Producers wait for an in-sync replica, and the leader still has all records locally.
      return false;
    }
    if (asked == null) {
      hasAskedTieredStorage = true;
      asked = new TieredEndRequest(replica.tiering(), leadersStart);
    }
    if (!asked.isDone()) {
      tieredStart = asked;
      return true;
    }
    Optional<TieredEnd> end = asked.end();
    if (end.isEmpty()) {
      // If the leader's log start offset has changed, records may have been uploaded since the
      // request, so it is repeated.
      return asked.leadersStart() != leadersStart;
    }
    LOG.info(
        "{} starts at offset {}, behind its records in tiered storage", id(), end.get().offset());
    log.truncateFullyAndStartAt(end.get().offset(), end.map(TieredEnd::producers), leaderEpoch);
    replica.replication().onTruncated();
    return true;
  }

  private void truncateFullyAndStartAt(long offset) throws IOException {
    log.truncateFullyAndStartAt(offset, leaderEpoch);
    replica.replication().onTruncated();
  }

  private static ByteBuffer wholeBatches(ByteBuffer records) {
    int at = records.position();
    while (records.limit() - at >= BatchFormat.HEADER_BYTES) {
      long size = (long) records.getInt(at + Records.SIZE_OFFSET) + Records.LOG_OVERHEAD;
      if (size > records.limit() - at) {
        break;
      }
      // A batch that is shorter than a header is invalid. It is passed on, so that the log refuses
      // it.
      at += (int) Math.max(size, BatchFormat.HEADER_BYTES);
    }
    return records.slice(records.position(), Math.min(at, records.limit()) - records.position());
  }

  private void append(ByteBuffer batches, long leadersStart) throws IOException {
    if (!batches.hasRemaining()) {
      return;
    }
    LogView view = log.view();
    long first = BatchFormat.baseOffset(batches, 0);
    long last = BatchFormat.lastOffset(batches, 0);
    if (first < view.logEndOffset()
        && last >= view.logEndOffset()
        && view.logEndOffset() <= Math.max(view.logStartOffset(), leadersStart)) {
      // The leader's log start offset is inside this batch. This log has no earlier records that
      // the leader still has, so it restarts at the batch.
      leaderStart = Math.max(leaderStart, view.logStartOffset());
      truncateFullyAndStartAt(first);
    }
    log.append(batches, AppendContext.unflushed(leaderEpoch, Origin.FOLLOWER));
  }
}
