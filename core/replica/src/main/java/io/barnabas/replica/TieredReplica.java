package io.barnabas.replica;

import io.barnabas.log.LogView;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.tiered.Upload;
import io.barnabas.log.tiered.UploadBacklog;
import io.barnabas.metadata.RemoteSegmentsTopic;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.remote.RemoteLog;
import io.barnabas.replica.remote.RemotePrefix;
import io.barnabas.replica.remote.RemoteReader;
import io.barnabas.replica.remote.TieredEnd;
import io.barnabas.replica.remote.TieredLeadership;
import io.barnabas.replica.remote.TieredRange;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Connects a replica's local log with its partition's records in tiered storage. The log's own
 * start offset is the local start offset; only the leader knows the start offset of the whole
 * partition. A method that takes a leader epoch throws an {@link ApiException} unless this node is
 * the elected leader in that epoch. Thread-safe.
 */
public final class TieredReplica implements RemotePrefix {
  private static final Logger LOG = LoggerFactory.getLogger(TieredReplica.class);

  private final PartitionLog log;
  private final ReplicationState replication;
  private final Supplier<Optional<RemoteLog>> remote;
  private final Runnable arrived;
  private volatile boolean isRaisingStart;

  TieredReplica(
      PartitionLog log, ReplicationState replication, Supplier<Optional<RemoteLog>> remote) {
    this.log = log;
    this.replication = replication;
    this.remote = remote;
    arrived = replication::wakeListeners;
  }

  public boolean isEnabled() {
    return replication.mode().isTiered();
  }

  /**
   * Returns the leader epoch in which this node is the elected leader of a tiered partition, or
   * empty if it is not.
   */
  public OptionalInt electedEpoch() {
    return replication.tiered().elected().stream().mapToInt(Role::leaderEpoch).findFirst();
  }

  /**
   * Whether this node is the elected leader but has not yet got the committed range of tiered
   * offsets for its leader epoch.
   */
  public boolean needsRange() {
    TieredLeadership known = replication.tiered();
    return known.elected().isPresent() && !known.hasRangeOfCurrentEpoch();
  }

  /** Returns the committed range of tiered offsets that this replica has last received. */
  public TieredRange range() {
    return replication.tiered().range();
  }

  /**
   * Marks the known range of tiered offsets as unconfirmed and requests it again. The next range is
   * accepted even if it is lower. A leader keeps serving meanwhile.
   */
  public void requestRangeAgain() {
    replication.markTieredRangeUnconfirmed();
    requestRangeIfNeeded();
  }

  void requestRangeIfNeeded() {
    if (needsRange()) {
      remote
          .get()
          .ifPresentOrElse(
              it -> it.requestTieredRange(log.id()),
              () -> LOG.error("{}", tieringDisabledError().getMessage()));
    }
  }

  /**
   * Applies the committed range of tiered offsets, which the caller has read after fencing earlier
   * leaders. A newly elected leader then begins to serve.
   *
   * @return false if the local log lacks the last tiered records, in which case the caller must use
   *     {@link #applyRangeOrRestartLog}
   */
  public boolean applyRange(int leaderEpoch, TieredRange committed) {
    checkElected(leaderEpoch);
    if (!leads() && !localLogContinues(committed)) {
      return false;
    }
    if (committed.startOffset() > log.view().logStartOffset()) {
      log.raiseStartOffset(Math.min(committed.startOffset(), log.acknowledgedEnd()));
      replication.onTruncated();
    }
    replication.applyTieredRange(leaderEpoch, committed);
    return true;
  }

  /**
   * Whether the local log continues the tiered range: it has the last tiered batch, or it starts
   * after that batch.
   */
  private boolean localLogContinues(TieredRange range) {
    LogView local = log.view();
    long last = range.endOffset() - 1;
    if (last >= local.logEndOffset()) {
      return false;
    }
    if (range.isEmpty()
        || last < local.logStartOffset()
        || log.epochOf(last).value() == range.lastEpoch()) {
      return true;
    }
    // The local log may have lost the batch to compaction before the topic was tiered. Only a batch
    // of another epoch proves a divergence.
    try (LogSlice found = log.read(last, local.logEndOffset(), 1, true)) {
      return !hasOtherEpoch(found, last, range.lastEpoch());
    } catch (IOException e) {
      throw ReplicaErrors.storageFailure(log.id(), e);
    }
  }

  /**
   * Whether the first batch of the slice contains the given offset and has another leader epoch
   * than the given one.
   */
  static boolean hasOtherEpoch(LogSlice batches, long offset, int epoch) throws IOException {
    if (batches.regions().isEmpty()) {
      return false;
    }
    FileRegion first = batches.regions().getFirst();
    ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
    first.file().read(header, first.position());
    return BatchFormat.baseOffset(header, 0) <= offset
        && header.getInt(BatchFormat.LEADER_EPOCH) != epoch;
  }

  /**
   * Applies the committed range of tiered offsets. If the local log lacks the last tiered records,
   * it is first emptied and restarted at the end of the range. Must run on a platform thread.
   *
   * @param end the producer state at the end of the range; empty if the range has no records
   */
  public void applyRangeOrRestartLog(int leaderEpoch, TieredRange range, Optional<TieredEnd> end) {
    if (applyRange(leaderEpoch, range)) {
      return;
    }
    // After a restore every log is empty, so no record is lost and no warning is needed.
    LOG.atLevel(log.view().logEndOffset() == 0 ? Level.INFO : Level.WARN)
        .log(
            "{} ends at offset {} and lacks records that are in tiered storage, as after an unclean"
                + " election or a restore. It is truncated fully and continues at offset {}",
            log.id(),
            log.view().logEndOffset(),
            range.endOffset());
    try {
      log.truncateFullyAndStartAt(
          range.endOffset(),
          end.filter(it -> it.offset() == range.endOffset()).map(TieredEnd::producers),
          leaderEpoch);
    } catch (IOException e) {
      throw ReplicaErrors.storageFailure(log.id(), e);
    }
    replication.onTruncated();
    replication.applyTieredRange(leaderEpoch, range);
  }

  /**
   * Reads the next batches that are ready for upload from the disk, if there are any. If they begin
   * above the end of the tiered range, all records below them have been deleted.
   */
  public Optional<Upload> nextUpload(int leaderEpoch) {
    checkElected(leaderEpoch);
    TieredLeadership known = replication.tiered();
    if (!known.hasRangeOfCurrentEpoch()) {
      return Optional.empty();
    }
    long localStart = log.view().logStartOffset();
    if (replication.mode().isMirrored()
        && !known.range().isEmpty()
        && known.range().endOffset() < localStart) {
      // The mirror has skipped records that its source had deleted, so the tiered records before
      // that gap must be deleted too.
      raiseLogStartInBackground(leaderEpoch, localStart);
      return Optional.empty();
    }
    try {
      return log.uploads()
          .nextUpload(known.range().endOffset(), log.lastStableOffset(replication.highWatermark()));
    } catch (IOException e) {
      throw ReplicaErrors.storageFailure(log.id(), e);
    }
  }

  /**
   * Returns how much of the leader's log has not been uploaded yet. It does not wait for the disk.
   */
  public UploadBacklog backlog() {
    return log.uploads().backlog(range().endOffset());
  }

  @Override
  public long bytesToCopy() {
    return replication.tiered().hasRangeOfCurrentEpoch() ? backlog().totalBytes() : log.sizeBytes();
  }

  /**
   * Fetches the end offset and the producer state of the partition's newest remote segment; empty
   * if there is none.
   */
  public CompletableFuture<Optional<TieredEnd>> fetchTieredEnd() {
    return remote().reader().fetchTieredEnd(log.id());
  }

  /**
   * Makes local retention wait for uploads. It also lets the topic that lists the remote segments
   * use the disk's reserved space, because uploads are what frees a full disk.
   */
  void connectToRetention() {
    log.retentionLimits().watchTieredEnd(this::endForRetention);
    if (log.id().topic().equals(RemoteSegmentsTopic.NAME)) {
      log.allowUseOfReservedSpace();
    }
  }

  /**
   * Returns the offset up to which records are in tiered storage, so that local retention may
   * delete them. It is empty if no tiered records precede the local log. It is 0 on followers,
   * which copy their local start offset from the leader.
   */
  private OptionalLong endForRetention() {
    TieredLeadership known = replication.tiered();
    if (!known.hasRangeOfCurrentEpoch()) {
      return OptionalLong.of(0);
    }
    return known.range().isContinuedAt(log.view().logStartOffset())
        ? OptionalLong.of(known.range().endOffset())
        : OptionalLong.empty();
  }

  @Override
  public Optional<OffsetAndTimestamp> tieredBoundaryOffset(long kind) {
    long localStart = log.view().logStartOffset();
    TieredRange range = range();
    if (electedEpoch().isEmpty()) {
      return Optional.empty();
    }
    if (kind == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) {
      return range.isContinuedAt(localStart)
          ? Optional.of(
              ReplicaReads.offsetWithoutTimestamp(range.endOffset() - 1, range.lastEpoch()))
          : Optional.empty();
    }
    long next = Math.max(range.endOffset(), localStart);
    return Optional.of(ReplicaReads.offsetWithoutTimestamp(next, log.epochOf(next).value()));
  }

  @Override
  public long startOffset(long localStart) {
    if (!isEnabled()) {
      return localStart;
    }
    boolean leads = leads();
    TieredRange range = range();
    return !leads || range.isContinuedAt(localStart)
        ? range.startOffset()
        : Math.max(range.startOffset(), localStart);
  }

  /**
   * Commits a higher log start offset in tiered storage, and then raises the start offset of the
   * local log.
   */
  CompletableFuture<Void> raiseLogStart(int leaderEpoch, long offset) {
    return remote()
        .raiseLogStart(log.id(), leaderEpoch, offset)
        .thenAccept(committed -> applyRange(leaderEpoch, committed));
  }

  /**
   * Begins to raise the log start offset in tiered storage, unless such a change is in progress. A
   * failure is only logged, because the caller repeats the call.
   */
  void raiseLogStartInBackground(int leaderEpoch, long offset) {
    if (isRaisingStart) {
      return;
    }
    CompletableFuture<Void> raised = raiseLogStart(leaderEpoch, offset);
    isRaisingStart = true;
    var _ =
        raised.whenComplete((_, failure) -> {
          isRaisingStart = false;
          if (failure != null) {
            LOG.debug("The log start of {} is raised later", log.id(), failure);
          }
        });
  }

  /**
   * Reads batches from tiered storage, and returns {@code PENDING} until they are downloaded. A
   * fetch that has no bytes left in its response starts no download.
   */
  LogSlice read(long offset, int maxBytes, boolean atLeastOneBatch) {
    if (maxBytes <= 0 && !atLeastOneBatch) {
      return LogSlice.NO_ROOM;
    }
    return remote()
        .reader()
        .read(log.id(), offset, maxBytes, atLeastOneBatch, arrived)
        .orElse(LogSlice.PENDING);
  }

  /**
   * Extends the result of a search by timestamp in the local log to the older records in tiered
   * storage.
   */
  CompletableFuture<OffsetAndTimestamp> searchByTimestamp(
      long timestampMs, OffsetAndTimestamp local) {
    long localStart = log.view().logStartOffset();
    long start = startOffset(localStart);
    boolean wantsGreatest = timestampMs == ListOffsetsRequest.MAX_TIMESTAMP;
    if (start >= localStart || (timestampMs < 0 && !wantsGreatest)) {
      return CompletableFuture.completedFuture(local);
    }
    RemoteReader reader = remote().reader();
    return wantsGreatest
        ? reader
            .maxTimestamp(log.id(), start)
            .thenApply(
                found -> found.filter(it -> it.timestampMs() >= local.timestampMs()).orElse(local))
        : reader
            .offsetForTimestamp(log.id(), start, timestampMs)
            .thenApply(found -> found.orElse(local));
  }

  private boolean leads() {
    return replication.role() instanceof Role.Leader;
  }

  private void checkElected(int leaderEpoch) {
    if (!replication.tiered().isElectedIn(leaderEpoch)) {
      throw ReplicaErrors.notLeader(log.id());
    }
  }

  private RemoteLog remote() {
    return remote.get().orElseThrow(this::tieringDisabledError);
  }

  private KafkaStorageException tieringDisabledError() {
    return new KafkaStorageException(
        log.id().topicPartition()
            + " is tiered. Restart this node with remote.log.storage.system.enable=true");
  }
}
