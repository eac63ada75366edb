package io.barnabas.replica.fetcher;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.replica.CompactedEnds;
import io.barnabas.replica.Replica;
import io.barnabas.replica.link.LeaderConnector.Fetched;
import io.barnabas.replica.link.LeaderConnector.Wanted;
import io.barnabas.replica.remote.TieredEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Records;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A partition that this node follows in one leader epoch. Only its fetcher's thread uses it. */
final class FollowedPartition {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedPartition.class);
  private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int TIERED_DOUBLINGS = 2;
  private static final int MOST_DOUBLINGS = 6;
  private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Errors that every election and new partition can cause, until both nodes have the image. */
  private static final Set<Errors> IMAGES_DIFFER =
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
  private long leaderStart;
  private boolean caughtUp;
  private boolean agrees;
  private volatile long lagRecords;
  private int failures;
  private long notBeforeNanos;
  private @Nullable TieredStart tieredStart;
  private boolean hasAskedTieredStorage;

  // The failure of the last fetches, if they failed.
  private String failure = "";
  private long badSinceNanos;
  private boolean told;

  FollowedPartition(Replica replica, int leaderEpoch, long nowNanos) {
    this.replica = replica;
    this.log = replica.log();
    this.leaderEpoch = leaderEpoch;
    notBeforeNanos = nowNanos;
    replica.replication().noteFetchError(Optional.empty());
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

  /** The earliest time of the next fetch. */
  long notBeforeNanos() {
    return notBeforeNanos;
  }

  /**
   * Whether its fetches must pause for tiered storage, or for the copy quota. That never holds back
   * a replica that has caught up.
   */
  boolean isHeldBack() {
    return (tieredStart != null && !tieredStart.isDone())
        || (!caughtUp && replica.fetching().isExceeded());
  }

  boolean isThrottled() {
    return replica.fetching().applies();
  }

  /** Whether the last fetch succeeded. */
  boolean isGood() {
    return failures == 0;
  }

  String failure() {
    return failure;
  }

  /** Whether the present failures have lasted longer than a change of the metadata explains. */
  boolean hasLastingFailure(long nowNanos) {
    return nowNanos - badSinceNanos >= LASTING_NANOS;
  }

  boolean isTold() {
    return told;
  }

  void told() {
    told = true;
  }

  /** The next request for this partition. All records in the log are on disk then. */
  Wanted wanted() {
    // The thread that fsynced the log may not have informed the replica yet.
    replica.replication().advance();
    LogView view = log.view();
    return new Wanted(
        id(),
        leaderEpoch,
        view.logEndOffset(),
        lastFetchedEpoch(view),
        log.startOnDisk(),
        // Until the logs agree, the leader learns from it whether it has lost acknowledged records.
        replica.replication().wasReadAsFollower() || !agrees
            ? replica.highWatermark()
            : Wanted.NO_HURRY,
        log.compactedEnd().orElse(CompactedEnds.NONE));
  }

  /**
   * Mirrored batches without an epoch count as epoch 0, or the leader would not compare the logs.
   */
  private int lastFetchedEpoch(LogView view) {
    int latest = log.latestEpoch().value();
    return view.logStartOffset() < view.logEndOffset() ? Math.max(0, latest) : latest;
  }

  /** Whether the high watermark will rise without the leader responding for its sake. */
  boolean mustAskForWatermark() {
    return !replica.replication().wasReadAsFollower()
        && replica.highWatermark() < log.view().logEndOffset();
  }

  /** Whether the leader does not know this log's start yet, because that is not on disk. */
  boolean hasStartToTell() {
    return log.startOnDisk() < log.view().logStartOffset();
  }

  /**
   * Raises the log's start to the leader's, as far as the records before it are on disk. The new
   * start is not durable yet. Returns whether it has changed.
   */
  boolean raiseStart() {
    LogView view = log.view();
    if (leaderStart <= view.logStartOffset() || leaderStart > view.acknowledgedEnd()) {
      return false;
    }
    try {
      log.raiseStart(leaderStart);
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

  /** The records up to the leader's high watermark that the last fetch left. For any thread. */
  long lagRecords() {
    return lagRecords;
  }

  void take(Fetched fetched, long nowNanos) {
    try {
      switch (fetched.error()) {
        case NONE -> takeGood(fetched);
        case OFFSET_OUT_OF_RANGE -> startAnew(fetched.logStartOffset());
        default -> throw fetched.error().exception();
      }
      if (tieredStart != null) {
        notBeforeNanos = nowNanos + FIRST_PAUSE_NANOS;
        return;
      }
      if (failures > 0) {
        replica.replication().noteFetchError(Optional.empty());
      }
      failures = 0;
      told = false;
    } catch (ApiException e) {
      pause(e, nowNanos);
    } catch (IOException e) {
      LOG.error("Records of {} cannot be written: its data directory has failed", id(), e);
      pause(e, nowNanos);
    }
  }

  private void pause(Exception reason, long nowNanos) {
    failure = String.valueOf(reason.getMessage());
    if (failures == 0) {
      badSinceNanos = nowNanos;
    }
    boolean isExpected =
        IMAGES_DIFFER.contains(Errors.forException(reason)) && !hasLastingFailure(nowNanos);
    replica.replication().noteFetchError(isExpected ? Optional.empty() : Optional.of(failure));
    // A tiered partition's new leader refuses until it has its range. Producers then wait for this.
    int doublings = isExpected && replica.tiering().isEnabled() ? TIERED_DOUBLINGS : MOST_DOUBLINGS;
    notBeforeNanos = nowNanos + (FIRST_PAUSE_NANOS << Math.min(failures++, doublings));
  }

  private void takeGood(Fetched fetched) throws IOException {
    long leadersStart = fetched.logStartOffset();
    if (fetched.divergingEpoch().isPresent()) {
      if (!replica.tiering().isEnabled()) {
        // A tiered log keeps its start until it agrees, because a new leader compares it there.
        leaderStart = Math.max(leaderStart, leadersStart);
      }
      truncateDivergent(fetched.divergingEpoch().get(), leadersStart);
      return;
    }
    if (!agrees && endsUncheckedAt(leadersStart) && !continuesEpoch(fetched.records())) {
      restartWithoutCommonRecords(leadersStart);
      return;
    }
    agrees = true;
    if (maySkipTiered(fetched) && restartBehindTiered(leadersStart)) {
      return;
    }
    tieredStart = null;
    replica.fetching().record(fetched.records().remaining());
    ByteBuffer batches = wholeBatches(fetched.records());
    if (replica.missedMarkerCheck().mustBeginAgain(log, batches, fetched.highWatermark())) {
      LOG.info(
          "{} has an open transaction, and its leader has compacted the following records. That"
              + " may have removed the marker, so the log is truncated fully and fetched again"
              + " from offset {}",
          id(),
          leadersStart);
      log.truncateToFetchAgain(leadersStart, leaderEpoch);
      replica.replication().truncated();
      replica.missedMarkerCheck().begunAgain();
      return;
    }
    append(batches, leadersStart);
    replica.compactedEnds().takeFromLeader(leaderEpoch, fetched.compactedByOthers());
    if (fetched.highWatermark() >= 0) {
      lagRecords = Math.max(0, fetched.highWatermark() - log.view().logEndOffset());
      caughtUp = lagRecords == 0;
      if (caughtUp) {
        replica.missedMarkerCheck().done();
      }
      replica.replication().followed(leaderEpoch, fetched.highWatermark());
    }
    leaderStart = Math.max(leaderStart, leadersStart);
  }

  /**
   * Truncates the log where it diverges from the leader's: at the end of the last epoch that both
   * have. The leader only knows epochs from its log start on. If the result is that start, the logs
   * may diverge anywhere before it.
   */
  private void truncateDivergent(EpochEnd leaders, long leadersStart) throws IOException {
    long before = log.view().logEndOffset();
    EpochEnd own = log.endOffsetForEpoch(leaders.epoch());
    long end = own.endOffset() < 0 ? before : own.endOffset();
    long common = Math.min(leaders.endOffset(), end);
    long replicated = replica.highWatermark();
    if (common < replicated && isOnlyCompacted(leaders)) {
      fetchAgain(common, leadersStart);
      return;
    }
    if (common <= leadersStart) {
      restartWithoutCommonRecords(leadersStart);
      return;
    }
    log.truncateTo(common, leaderEpoch);
    replica.replication().truncated();
    long after = log.view().logEndOffset();
    if (after >= before) {
      throw new KafkaStorageException(
          "The log of %s diverges at %s, but nothing can be truncated: it ends at %s in epoch %s"
              .formatted(id(), leaders, before, log.latestEpoch().value()));
    }
    logTruncation(before, after, replicated);
  }

  /**
   * Whether the leader lacks this log's last epochs only because it has copied a compacted log, in
   * which they had no batch left. The epoch before them then seems to cover their offsets.
   */
  private boolean isOnlyCompacted(EpochEnd leaders) {
    return log.config().compacted()
        && leaders.endOffset() >= replica.highWatermark()
        && replica.isKnownCleanSince(log.latestEpoch().value());
  }

  private void fetchAgain(long offset, long leadersStart) throws IOException {
    if (offset <= leadersStart) {
      log.truncateToFetchAgain(leadersStart, leaderEpoch);
    } else {
      log.truncateEndToFetchAgain(offset, leaderEpoch);
    }
    replica.replication().truncated();
    LOG.info(
        "Truncated {} to offset {}, because compaction has removed its last leader epochs from the"
            + " leader's log. The records are fetched again",
        id().topicPartition(),
        log.view().logEndOffset());
  }

  /**
   * A leader cannot compare records before its start. If they may be others than it has had, then
   * so may the producers' states: a transaction would stay open here for ever.
   */
  private boolean endsUncheckedAt(long leadersStart) {
    return log.view().logEndOffset() == leadersStart
        && (replica.highWatermark() < leadersStart || mayHaveLostHistory());
  }

  /**
   * Whether an unclean election may have replaced even acknowledged records of this log. Below
   * level 4 an automatic one leaves no trace in the metadata, so an open transaction is reason
   * enough: its marker might never come.
   */
  private boolean mayHaveLostHistory() {
    int lastEpoch = log.latestEpoch().value();
    boolean isInSync = replica.isReadable();
    return !isInSync
        && lastEpoch >= 0
        && (replica.partition().filter(state -> !state.isCleanSince(lastEpoch)).isPresent()
            || log.producers().stream().anyMatch(each -> each.currentTxnStartOffset() >= 0));
  }

  /** Records of one epoch are of one leader, and so match. */
  private boolean continuesEpoch(ByteBuffer batches) {
    int next =
        batches.remaining() < BatchFormat.HEADER_BYTES
            ? leaderEpoch
            : batches.getInt(batches.position() + BatchFormat.LEADER_EPOCH);
    return next == log.latestEpoch().value();
  }

  private void restartWithoutCommonRecords(long leadersStart) throws IOException {
    if (restartBehindTiered(leadersStart)) {
      return;
    }
    LOG.info(
        "{} has no records in common with its leader. It is truncated fully and starts at"
            + " offset {}",
        id(),
        leadersStart);
    restartAt(leadersStart);
  }

  /**
   * Acknowledged records are only removed after an unclean election or a restore. A follower's high
   * watermark lags behind the leader's, so records above it may have been acknowledged, too.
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

  /** Restarts the log at the leader's start, because the leader has deleted the next records. */
  private void startAnew(long start) throws IOException {
    LogView view = log.view();
    boolean empty = view.logEndOffset() == view.logStartOffset();
    if (start < 0 || (start <= view.logEndOffset() && !empty)) {
      throw new OffsetOutOfRangeException(
          "The leader does not have %s at %s, and begins at %s"
              .formatted(id(), view.logEndOffset(), start));
    }
    if (restartBehindTiered(start)) {
      return;
    }
    LOG.info(
        "{} ends at offset {}, but its leader has deleted the following records. It is"
            + " truncated fully and starts at offset {}",
        id(),
        view.logEndOffset(),
        start);
    restartAt(start);
  }

  /** Whether this is a new replica. If tiered storage fails once, it copies all the leader has. */
  private boolean maySkipTiered(Fetched fetched) {
    return replica.tiering().isEnabled()
        && (!hasAskedTieredStorage || tieredStart != null)
        && fetched.highWatermark() > 0
        && log.view().logEndOffset() == 0;
  }

  /**
   * Restarts the log behind the tiered records, or waits for their end. Returns false if there are
   * none before the leader's start.
   */
  private boolean restartBehindTiered(long leadersStart) throws IOException {
    TieredStart asked = tieredStart;
    tieredStart = null;
    if (!replica.tiering().isEnabled() || (leadersStart == 0 && replica.isReadable())) {
      // Producers wait for a replica that is in sync, and the leader has all that it needs.
      return false;
    }
    if (asked == null) {
      hasAskedTieredStorage = true;
      asked = new TieredStart(replica.tiering(), leadersStart);
    }
    if (!asked.isDone()) {
      tieredStart = asked;
      return true;
    }
    Optional<TieredEnd> end = asked.end();
    if (end.isEmpty()) {
      // Records may have been uploaded since, if the leader's start has changed.
      return asked.leadersStart() != leadersStart;
    }
    LOG.info(
        "{} starts at offset {}, behind its records in tiered storage", id(), end.get().offset());
    log.truncateFullyAndStartAt(end.get().offset(), end.map(TieredEnd::producers), leaderEpoch);
    replica.replication().truncated();
    return true;
  }

  private void restartAt(long offset) throws IOException {
    log.truncateFullyAndStartAt(offset, leaderEpoch);
    replica.replication().truncated();
  }

  private static ByteBuffer wholeBatches(ByteBuffer records) {
    int at = records.position();
    while (records.limit() - at >= BatchFormat.HEADER_BYTES) {
      long size = (long) records.getInt(at + Records.SIZE_OFFSET) + Records.LOG_OVERHEAD;
      if (size > records.limit() - at) {
        break;
      }
      // A size below that of a header is invalid, and the log refuses such a batch.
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
      // The leader's log starts within a batch. This log has no records before that batch that the
      // leader still has.
      leaderStart = Math.max(leaderStart, view.logStartOffset());
      restartAt(first);
    }
    log.append(batches, AppendContext.unflushed(leaderEpoch, Origin.FOLLOWER));
  }
}
