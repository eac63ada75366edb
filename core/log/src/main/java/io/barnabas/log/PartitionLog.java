package io.barnabas.log;

import io.barnabas.log.directory.DataDirectory;
import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.partition.Appended;
import io.barnabas.log.partition.LogCompaction;
import io.barnabas.log.partition.LogFlushes;
import io.barnabas.log.partition.LogLoader;
import io.barnabas.log.partition.LogParts;
import io.barnabas.log.partition.LogState;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.partition.RetentionLimits;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.log.producer.IdleTransaction;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.producer.VerificationGuard;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.tiered.LogUploads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/**
 * The log of one replica: its segments, leader epochs and producer state. This class is the
 * interface to the components in {@code io.barnabas.log.partition}. Thread-safe: a lock serializes
 * changes, and reads normally take no lock.
 */
public final class PartitionLog {
  private final LogParts parts;

  PartitionLog(
      DirectoryServices directory,
      TopicIdPartition id,
      Path folder,
      LogConfig config,
      LogLoader.Known known)
      throws IOException {
    parts = LogParts.open(directory, id, folder, config, known);
  }

  public TopicIdPartition id() {
    return parts.context().id;
  }

  public DataDirectory directory() {
    return parts.context().directory.directory();
  }

  /**
   * Validates batches and appends them to the log. Their offsets, leader epoch and log append times
   * are written into the buffer.
   *
   * @param batches whole batches of format v2. The buffer's position and limit do not change
   * @throws org.apache.kafka.common.errors.ApiException with the error code for the client, if
   *     nothing was appended
   */
  public Appended append(ByteBuffer batches, AppendContext context) throws IOException {
    return parts.appender().append(batches, context);
  }

  /**
   * Begins the verification of a transactional batch, which must precede its append.
   *
   * @return the guard to pass to the append. It tells whether the transaction coordinator must
   *     first confirm that the partition is part of the transaction
   * @throws org.apache.kafka.common.errors.InvalidProducerEpochException if the log knows a later
   *     epoch of the producer
   */
  public VerificationGuard beginTransactionVerification(TransactionStart start) {
    return parts.producers().beginTransactionVerification(start);
  }

  /**
   * Returns the open transactions whose producers have not written to this log for {@code forMs}
   * milliseconds, by this node's clock.
   */
  public List<IdleTransaction> idleTransactions(long forMs) {
    return parts.producers().idleTransactions(forMs);
  }

  /**
   * Appends the marker that commits or aborts a transaction. It does so even if the producer has no
   * open transaction here, because the coordinator cannot know that. A repetition of the last
   * marker is not written.
   *
   * @throws org.apache.kafka.common.errors.ApiException INVALID_PRODUCER_EPOCH or
   *     TRANSACTION_COORDINATOR_FENCED if the marker has an outdated epoch. Nothing was appended
   */
  public Appended endTransaction(TransactionEnd end, int leaderEpoch) throws IOException {
    return parts.appender().append(end, leaderEpoch);
  }

  /**
   * Blocks or unblocks all appends and truncations, in any leader epoch. They are refused while a
   * move to another data directory finishes.
   */
  void setWritesBlocked(boolean held) {
    parts.epochs().setWritesBlocked(held);
  }

  /**
   * Runs a task on the log's files. Corruption takes the log out of use, a lack of space is thrown,
   * and any other I/O error fails the data directory.
   */
  void runHandlingIoErrors(Housekeeper.Task work) throws NotWrittenException {
    parts.lifecycle().runHandlingIoErrors(work);
  }

  /** Fsyncs all earlier appends on the calling thread, which must be a platform thread. */
  public void flush() {
    parts.flushes().flush();
  }

  /**
   * Flushes several logs as far as acknowledgements require, through the journal or by an fsync.
   * The calling platform thread does the work, except that fsyncs of all but the last log run in
   * parallel on flusher threads.
   */
  public static void flushForAcknowledgement(List<PartitionLog> logs) {
    Set<DataDirectory> written = new HashSet<>();
    for (int i = 0; i < logs.size(); i++) {
      LogFlushes flushes = logs.get(i).parts.flushes();
      if (!flushes.needsFsync()) {
        // One write covers all logs of a directory. A second one would wait for the records that
        // other threads have added meanwhile.
        if (written.add(logs.get(i).directory())) {
          flushes.writeJournal();
        }
      } else if (i < logs.size() - 1) {
        flushes.scheduleFsync();
      } else {
        flushes.flush();
      }
    }
  }

  /**
   * Asks the journal's or the flusher's thread to flush the appended records as far as
   * acknowledgements require. Returns without waiting.
   */
  public void scheduleFlushForAcknowledgement() {
    parts.flushes().scheduleFlushForAcknowledgement();
  }

  /** Asks a flusher thread to fsync all earlier appends. Returns without waiting. */
  public void scheduleFsync() {
    parts.flushes().scheduleFsync();
  }

  /**
   * Writes the indexes and producer snapshots of rolled segments. Returns the error if a lack of
   * space has postponed some of them.
   */
  Optional<NotWrittenException> sealRolledSegments() throws IOException {
    return parts.maintenance().sealRolledSegments();
  }

  /**
   * Writes the active segment's indexes and a producer snapshot, so that recovery after a crash has
   * less to read.
   */
  void writeRecoveryFiles() throws IOException {
    parts.maintenance().writeRecoveryFiles();
  }

  /** Runs all callbacks that wait for a flush, because the log will never be flushed again. */
  void releaseFlushWaiters() {
    parts.flushes().releaseAllWaiters();
  }

  /**
   * Reads batches and verifies their checksums, which may wait for the disk. A mismatch marks the
   * log as corrupt: it refuses appends and reads from then on, and the data directory's listener is
   * notified.
   *
   * @param fromOffset the offset at which to begin, or the log start offset if that is higher
   * @param maxBytes the number of bytes after which to stop. At least one batch is verified
   * @return the offset at which to continue, or the log end offset if nothing is left
   * @throws CorruptLogException if the log is corrupt
   */
  public long verifyChecksums(long fromOffset, int maxBytes) throws CorruptLogException {
    return parts.verification().verify(fromOffset, maxBytes);
  }

  /**
   * Marks the log as corrupt because it lacks acknowledged records in an offset range. Returns the
   * exception for the caller to throw.
   */
  public KafkaStorageException markRecordsMissing(long fromOffset, long belowOffset, String what) {
    EpochEnd end = new EpochEnd(epochOf(fromOffset - 1).value(), fromOffset);
    return parts.lifecycle().markRecordsMissing(end, belowOffset, what);
  }

  /**
   * Returns whether the log accepts appends: it is open, it is not corrupt, and its data directory
   * has not failed.
   */
  public boolean isUsable() {
    return parts.lifecycle().isUsable();
  }

  /**
   * Runs a callback when all records below an offset are flushed, or when they never will be. The
   * callback must check {@link #isUsable} and that the records were not truncated, and must not
   * block. It runs at once on the caller's thread, or later on a flushing thread in offset order.
   */
  public void whenFlushed(long offsetExclusive, Runnable action) {
    parts.flushes().whenFlushed(offsetExclusive, action);
  }

  /**
   * Returns the offset below which records are flushed far enough to be acknowledged. With {@code
   * flush.messages=1} they are all durable, and with N up to N-1 of them may not be. If flushing is
   * disabled, this is the log end offset.
   */
  public long acknowledgedEnd() {
    return parts.flushes().acknowledgedEnd();
  }

  /** Returns the offset below which all records are fsynced in the log's segments. */
  long durableEnd() {
    return parts.flushes().durableEnd();
  }

  /** Returns the checkpointed log start offset, which the log would have after a crash. */
  public long checkpointedStartOffset() {
    return parts.flushes().checkpointedStartOffset();
  }

  /**
   * Sets the single listener for flushes. It gets the acknowledged end after that has advanced, and
   * also when the log becomes unusable. It is called without the log's lock.
   */
  public void onFlushed(LongConsumer listener) {
    parts.flushes().onFlushed(listener);
  }

  public LogView view() {
    long acknowledged = acknowledgedEnd();
    LogState now = parts.segments().state();
    return new LogView(now.startOffset(), now.endOffset(), Math.min(acknowledged, now.endOffset()));
  }

  /**
   * Returns the last stable offset, below which every transaction has ended and its marker is
   * replicated.
   *
   * @param replicatedEnd the high watermark
   */
  public long lastStableOffset(long replicatedEnd) {
    return parts.producers().lastStableOffset(replicatedEnd);
  }

  /**
   * Returns the newest leader epoch that has a start offset in this log, or {@code
   * LeaderEpoch.NONE}.
   */
  public LeaderEpoch latestEpoch() {
    return parts.epochs().latest();
  }

  /**
   * Returns whole batches, beginning with the batch that contains {@code fromOffset} and ending
   * below {@code upToOffsetExclusive}. The caller must close the slice.
   *
   * @param maxBytes the size limit, which only the first batch may exceed, and only if {@code
   *     atLeastOneBatch}
   * @throws OffsetOutOfRangeException if the offset is below the log start offset or above the log
   *     end offset
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the log is corrupt
   */
  public LogSlice read(
      long fromOffset, long upToOffsetExclusive, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    return parts.reads().read(fromOffset, upToOffsetExclusive, maxBytes, atLeastOneBatch);
  }

  /**
   * Starts to load the batches for a later {@link #read} into the page cache, unless they are there
   * or the offset is not in the log. Does not wait for them.
   *
   * @return an estimate of the bytes that the read will return
   */
  public int prefetch(long fromOffset, int maxBytes) {
    return parts.reads().prefetch(fromOffset, maxBytes);
  }

  /**
   * Starts to load the batches that follow an open slice of this log into the page cache, if the
   * read that found the slice has reached its limit of {@code maxBytes}. Does not wait for them.
   */
  public void prefetchAfter(LogSlice found, int maxBytes) {
    parts.reads().prefetchAfter(found, maxBytes);
  }

  /**
   * Reads batches for a {@code read_committed} consumer, together with the aborted transactions
   * that overlap them. The slice ends early if there are very many aborted transactions. Otherwise
   * it works like {@link #read}.
   */
  public LogSlice readCommitted(
      long fromOffset, long upToOffsetExclusive, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    return parts.reads().readCommitted(fromOffset, upToOffsetExclusive, maxBytes, atLeastOneBatch);
  }

  /**
   * Durably removes all records from an offset on, and runs the callbacks that waited for their
   * flush. An offset at or above the log end offset changes nothing.
   *
   * @param leaderEpoch the epoch in which the caller leads or follows
   * @throws NotLeaderOrFollowerException if a later epoch has begun. Nothing was removed
   * @throws KafkaStorageException if the disk is full, or too many files are open. Nothing was
   *     removed
   */
  public void truncateTo(long offset, int leaderEpoch) throws IOException {
    parts.truncation().truncateTo(offset, leaderEpoch);
  }

  /**
   * Durably removes all records from an offset on so that they can be fetched again. Unlike {@link
   * #truncateTo} it reports no loss, because the leader has the records.
   */
  public void truncateEndToFetchAgain(long offset, int leaderEpoch) throws IOException {
    parts.truncation().truncateEndToFetchAgain(offset, leaderEpoch);
  }

  /**
   * Durably removes all records, so that the empty log starts and ends at the given offset. It is
   * fenced and fails like {@link #truncateTo}.
   */
  public void truncateFullyAndStartAt(long offset, int leaderEpoch) throws IOException {
    truncateFullyAndStartAt(offset, Optional.empty(), leaderEpoch);
  }

  /**
   * Durably removes all records and restarts the log at an offset. If the earlier records are in
   * tiered storage, {@code producers} is the producer snapshot at that offset.
   */
  public void truncateFullyAndStartAt(long offset, Optional<ByteBuffer> producers, int leaderEpoch)
      throws IOException {
    parts.truncation().truncateFullyAndStartAt(offset, producers, leaderEpoch);
  }

  /**
   * Durably removes all records and restarts the log at an offset, so that they can be fetched
   * again. It reports no loss, because the leader has the records.
   */
  public void truncateToFetchAgain(long offset, int leaderEpoch) throws IOException {
    parts.truncation().truncateToFetchAgain(offset, leaderEpoch);
  }

  /**
   * Lets this log's appends use half of the disk's reserved space. This is for logs whose records
   * are needed before other logs can shrink.
   */
  public void allowUseOfReservedSpace() {
    parts.appender().allowUseOfReservedSpace();
  }

  public LogUploads uploads() {
    return new LogUploads(parts);
  }

  /**
   * Returns the hooks by which a replica holds retention back, for tiered storage and for its
   * followers.
   */
  public RetentionLimits retentionLimits() {
    return parts.retention();
  }

  /**
   * Durably raises the log start offset. The segments that are entirely below it are removed later.
   *
   * @return the resulting log start offset
   * @throws OffsetOutOfRangeException if the offset is above the acknowledged end
   */
  public long deleteRecordsBefore(long offset) throws IOException {
    long start = raiseStartOffset(offset);
    checkpointStartOffsets(List.of(this));
    return start;
  }

  /**
   * Checkpoints the raised log start offsets of several logs in one data directory, unless they are
   * already durable.
   *
   * @throws KafkaStorageException if the directory has failed, its disk is full, or too many files
   *     are open
   */
  public static void checkpointStartOffsets(List<PartitionLog> raised) {
    for (PartitionLog log : raised) {
      try {
        log.parts.maintenance().makeStartRecoverable();
      } catch (NotWrittenException e) {
        throw new KafkaStorageException(
            "The start offset of %s cannot be checkpointed now: %s"
                .formatted(log.id(), e.getMessage()),
            e);
      }
    }
    if (!raised.isEmpty()) {
      DirectoryServices directory = raised.getFirst().parts.context().directory;
      directory.checkpointStartOffsets(raised.stream().map(log -> log.parts.flushes()).toList());
    }
  }

  /**
   * Raises the log start offset in memory, and returns the result. A crash may undo that until
   * {@link #checkpointStartOffsets} is called.
   */
  public long raiseStartOffset(long offset) {
    return parts.retention().raiseStartTo(offset);
  }

  /**
   * Raises the log start offset as far as retention allows. Returns whether {@link
   * #removeSegmentsBelowStart} may have segments to remove.
   */
  boolean raiseStartByRetention(boolean rollsForUpload) throws IOException {
    return parts.retention().raiseStartByRetention(rollsForUpload);
  }

  /**
   * Removes the segments that are entirely below the log start offset, which must have been
   * checkpointed.
   */
  void removeSegmentsBelowStart() throws IOException {
    parts.retention().removeSegmentsBelowStart();
  }

  /**
   * Records that the log is being copied to another data directory, which suspends compaction while
   * the copy is usable.
   */
  void suspendCompactionWhileCopiedTo(PartitionLog copy) {
    parts.compaction().suspendWhileCopiedTo(copy.parts.lifecycle());
  }

  /**
   * Returns how often the log was truncated since it was opened. Waits for a truncation that is in
   * progress.
   */
  public long truncationCount() {
    return parts.compaction().truncationCount();
  }

  LogParts parts() {
    return parts;
  }

  LogCompaction compaction() {
    return parts.compaction();
  }

  /**
   * Returns the first record whose timestamp is at least the given one, or empty if there is none.
   *
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the log is corrupt
   */
  public Optional<OffsetAndTimestamp> offsetForTimestamp(long timestampMs) throws IOException {
    return parts.times().findFirstAtOrAfter(timestampMs);
  }

  /**
   * Returns the first record with the greatest timestamp below an offset. The result's offset and
   * timestamp are -1 if there is no such record.
   *
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the log is corrupt
   */
  public OffsetAndTimestamp maxTimestamp(long belowOffset) throws IOException {
    return parts.times().findMaxTimestamp(belowOffset);
  }

  /**
   * Returns the leader epoch of the record at an offset, or of the last record below it. Returns
   * {@code LeaderEpoch.NONE} if that is unknown.
   */
  public LeaderEpoch epochOf(long offset) {
    return parts.epochs().epochOf(offset);
  }

  /**
   * Returns the offset at which a leader epoch ends in this log, as an OffsetForLeaderEpoch
   * response reports it.
   */
  public EpochEnd endOffsetForEpoch(int epoch) {
    return parts.epochs().endOffsetForEpoch(epoch);
  }

  /**
   * Begins an epoch in which this node leads, at the log end offset. Appends and truncations of
   * earlier epochs are refused from now on.
   *
   * @return the offset at which the epoch begins
   */
  public long assignEpochStart(int leaderEpoch) {
    return parts.epochs().beginLeading(leaderEpoch);
  }

  /**
   * Begins a leader epoch in which this node does not lead. Appends and truncations of earlier
   * epochs are refused from now on. A previous epoch without records is forgotten.
   */
  public void beginToFollow(int leaderEpoch) {
    parts.epochs().beginFollowing(leaderEpoch);
  }

  /**
   * Sets the supplier of the high watermark. Retention removes no records above that offset, and
   * the data directory checkpoints it periodically and at shutdown.
   */
  public void watchHighWatermark(LongSupplier watermark) {
    parts.segments().watchHighWatermark(watermark);
  }

  /**
   * Returns the last known high watermark, limited to the log's offsets. It comes from the supplier
   * given to {@link #watchHighWatermark}, or else from the checkpoint at the time the log was
   * opened.
   */
  public long recoveredHighWatermark() {
    return highWatermark().orElse(parts.recoveredHighWatermark());
  }

  /**
   * Rolls the active segment and makes the log due for compaction. Returns the offset that {@link
   * #compactedEnd} will reach when that compaction is complete.
   */
  public long rollAndRequestCompaction() throws IOException {
    return parts.compaction().requestCompaction();
  }

  /**
   * Returns the offset below which the log has been compacted, or empty if the topic is not
   * compacted. Never blocks.
   */
  public OptionalLong compactedEnd() {
    return config().isCompacted()
        ? OptionalLong.of(parts.compaction().compactedEnd())
        : OptionalLong.empty();
  }

  /**
   * Sets the supplier of the offset below which all other replicas have been compacted. Compaction
   * keeps tombstones and transaction markers from that offset on.
   */
  public void watchCompactedEndOfOtherReplicas(LongSupplier offset) {
    parts.compaction().watchCompactedEndOfOtherReplicas(offset);
  }

  /**
   * Returns the high watermark, limited to the log end offset. Empty until a supplier of the high
   * watermark has been set.
   */
  OptionalLong highWatermark() {
    return parts.segments().highWatermark();
  }

  public long sizeBytes() {
    return parts.segments().state().sizeBytes();
  }

  /** Returns the number of segments, which is at least 1. */
  public int segmentCount() {
    return parts.segments().state().segments().size();
  }

  /**
   * Returns whether the log has state for a producer, and therefore accepts only that producer's
   * next sequence number.
   */
  public boolean knowsProducer(long producerId) {
    return parts.producers().knowsProducer(producerId);
  }

  public List<ActiveProducer> producers() {
    return parts.producers().activeProducers();
  }

  /**
   * Applies changed topic settings. Call this on a platform thread, because it may wait for the
   * disk.
   *
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the disk is too full to record
   *     a setting that recovery needs. Nothing has changed
   */
  public void updateConfig(LogConfig changed) {
    if (parts.context().updateConfig(changed)) {
      scheduleFsync();
    }
  }

  public LogConfig config() {
    return parts.context().config();
  }

  /**
   * Closes the log's files. A clean close first fsyncs the log and writes its indexes, so that the
   * next startup need not scan it.
   */
  void close(boolean clean) {
    parts.maintenance().close(clean);
  }
}
