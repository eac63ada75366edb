package io.barnabas.log;

import io.barnabas.log.directory.DataDirectory;
import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.disk.Housekeeper;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.partition.Appended;
import io.barnabas.log.partition.LogCompaction;
import io.barnabas.log.partition.LogFlushes;
import io.barnabas.log.partition.LogLifecycle;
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
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/** One partition on disk. Thread-safe: one lock serialises changes, and reading takes no lock. */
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
   * Checks batches and writes them to the end of the log. Writes their offsets, leader epoch and
   * log-append times into the buffer.
   *
   * @param batches whole batches of version 2 between position and limit, which stay as they are
   * @throws org.apache.kafka.common.errors.ApiException with the error code for the client; nothing
   *     was appended
   */
  public Appended append(ByteBuffer batches, AppendContext context) throws IOException {
    return parts.appender().append(batches, context);
  }

  /**
   * The first step before a transactional batch is appended.
   *
   * @return the guard that the append must bring. It says whether the transaction's coordinator
   *     must confirm the partition before
   * @throws org.apache.kafka.common.errors.InvalidProducerEpochException if a later epoch is known
   */
  public VerificationGuard guard(TransactionStart start) {
    return parts.producers().guard(start);
  }

  /**
   * The open transactions whose producers have written nothing here for some time, by this node's
   * clock.
   */
  public List<IdleTransaction> idleTransactions(long forMs) {
    return parts.producers().idleTransactions(forMs);
  }

  /**
   * Writes the marker that ends a transaction; also where the producer has none, as the coordinator
   * does not know whether it wrote anything. A marker that repeats the last one writes nothing.
   *
   * @throws org.apache.kafka.common.errors.ApiException INVALID_PRODUCER_EPOCH or
   *     TRANSACTION_COORDINATOR_FENCED if the marker is older than the latest epoch; nothing was
   *     appended
   */
  public Appended endTransaction(TransactionEnd end, int leaderEpoch) throws IOException {
    return parts.appender().append(end, leaderEpoch);
  }

  /** Refuses appends and truncations in every leader epoch, or allows them again. */
  void hold(boolean held) {
    parts.epochs().hold(held);
  }

  /** As {@link LogLifecycle#attempt}. */
  void attempt(Housekeeper.Task work) throws NotWrittenException {
    parts.lifecycle().attempt(work);
  }

  /** Fsyncs all earlier appends on this thread, which must be a platform thread. */
  public void flush() {
    parts.flushes().flush();
  }

  /**
   * Brings the records of some logs to the disk, as far as their acknowledgement needs that. Works
   * on this thread unless that is slower. It must be a platform thread.
   */
  public static void makeSafe(List<PartitionLog> logs) {
    for (int i = 0; i < logs.size(); i++) {
      LogFlushes flushes = logs.get(i).parts.flushes();
      if (i < logs.size() - 1 && flushes.needsFsync()) {
        flushes.flushSoon();
      } else {
        flushes.makeSafe();
      }
    }
  }

  /**
   * Has other threads bring the appended records to the disk, as far as their acknowledgement needs
   * that.
   */
  public void makeSafeSoon() {
    parts.flushes().makeSafeSoon();
  }

  /** Has another thread fsync all earlier appends. */
  public void flushSoon() {
    parts.flushes().flushSoon();
  }

  /** Writes the indexes and the producers of segments that are full. */
  Optional<NotWrittenException> seal() throws IOException {
    return parts.maintenance().seal();
  }

  /** Writes the files that spare a recovery from reading the whole log. */
  void makeRecoverable() throws IOException {
    parts.maintenance().makeRecoverable();
  }

  /** Runs all waiting actions, because the log will never be flushed again. */
  void failWaiters() {
    parts.flushes().fail();
  }

  /**
   * Reads batches and checks them against their checksums. If one does not match, the log is
   * corrupt: it takes no appends and no reads from then on, and the directory calls its listener.
   * May wait for the disk.
   *
   * @param fromOffset of the first batch to check; the log's start if that is higher
   * @param mostBytes ends the check after so many bytes, but not before one batch
   * @return the offset to go on with; the log end if nothing is left to check
   * @throws CorruptLogException if it is corrupt
   */
  public long verify(long fromOffset, int mostBytes) throws CorruptLogException {
    return parts.verification().verify(fromOffset, mostBytes);
  }

  /** Marks the log as corrupt for lacking these offsets. The result is for the caller to throw. */
  public KafkaStorageException foundShort(long fromOffset, long belowOffset, String what) {
    EpochEnd end = new EpochEnd(epochOf(fromOffset - 1).value(), fromOffset);
    return parts.lifecycle().foundShort(end, belowOffset, what);
  }

  /** Whether it still takes appends: it is open and intact, and its directory has not failed. */
  public boolean isUsable() {
    return parts.lifecycle().isUsable();
  }

  /**
   * Runs an action once all records below an offset may be acknowledged, or never will be. The
   * action must check {@link #isUsable}, and that the records were not truncated. It must not
   * block. It runs at once on the caller's thread, or later on a flusher's thread, in the order of
   * the offsets.
   */
  public void whenFlushed(long offsetExclusive, Runnable action) {
    parts.flushes().whenFlushed(offsetExclusive, action);
  }

  /**
   * The offset below which all records may be acknowledged. With flush.messages=1 these are on
   * disk. With N up to N-1 of them may not be. Without flush.messages it is the log end.
   */
  public long acknowledgedEnd() {
    return parts.flushes().acknowledgedEnd();
  }

  /** The offset below which all records are on disk. */
  long durableEnd() {
    return parts.flushes().durableEnd();
  }

  /** The start of the log that a crash would leave. */
  public long startOnDisk() {
    return parts.flushes().startOnDisk();
  }

  /**
   * Sets the only listener. It is called without the lock after the acknowledged end has advanced,
   * and when the log is no longer {@link #isUsable}.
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
   * The offset below which every transaction has ended and its marker is replicated.
   *
   * @param replicatedEnd the offset below which all records are replicated
   */
  public long lastStableOffset(long replicatedEnd) {
    return parts.producers().lastStableOffset(replicatedEnd);
  }

  /** The newest leader epoch that has a start in this log, or NONE. */
  public LeaderEpoch latestEpoch() {
    return parts.epochs().latest();
  }

  /**
   * Finds whole batches from the one that contains an offset, below another offset.
   *
   * @param maxBytes not exceeded, except by a first batch when {@code atLeastOneBatch}
   * @throws OffsetOutOfRangeException if the offset is below the start or above the end
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the log is corrupt
   */
  public LogSlice read(
      long fromOffset, long upToOffsetExclusive, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    return parts.reads().read(fromOffset, upToOffsetExclusive, maxBytes, atLeastOneBatch);
  }

  /**
   * As {@link #read}, with the batches' {@link LogSlice#abortedTransactions}. The slice ends early
   * if there are very many of them.
   */
  public LogSlice readCommitted(
      long fromOffset, long upToOffsetExclusive, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    return parts.reads().readCommitted(fromOffset, upToOffsetExclusive, maxBytes, atLeastOneBatch);
  }

  /**
   * Removes all records from an offset on, durably. An offset at or above the end changes nothing.
   * Runs the actions that wait for removed records.
   *
   * @param leaderEpoch in which the caller leads or follows
   * @throws NotLeaderOrFollowerException if a later epoch has begun; nothing was removed
   * @throws KafkaStorageException if the disk is full; nothing was removed
   */
  public void truncateTo(long offset, int leaderEpoch) throws IOException {
    parts.truncation().truncateTo(offset, leaderEpoch);
  }

  /** Like {@link #truncateTo}, but reports no loss: the leader has the records. */
  public void truncateEndToFetchAgain(long offset, int leaderEpoch) throws IOException {
    parts.truncation().truncateEndToFetchAgain(offset, leaderEpoch);
  }

  /** Removes all records, as {@link #truncateTo}. The log then begins and ends at an offset. */
  public void truncateFullyAndStartAt(long offset, int leaderEpoch) throws IOException {
    truncateFullyAndStartAt(offset, Optional.empty(), leaderEpoch);
  }

  /** The same with the producer snapshot at that offset, if the records below it are tiered. */
  public void truncateFullyAndStartAt(long offset, Optional<ByteBuffer> producers, int leaderEpoch)
      throws IOException {
    parts.truncation().truncateFullyAndStartAt(offset, producers, leaderEpoch);
  }

  /** Like {@link #truncateFullyAndStartAt}, but reports no loss: the leader has the records. */
  public void truncateToFetchAgain(long offset, int leaderEpoch) throws IOException {
    parts.truncation().truncateToFetchAgain(offset, leaderEpoch);
  }

  /** Lets appends go on for a while on a full disk, because other logs need them to shrink. */
  public void allowReserve() {
    parts.appender().allowReserve();
  }

  public LogUploads uploads() {
    return new LogUploads(parts);
  }

  /** The log's retention, which a replica limits for tiering and for its followers. */
  public RetentionLimits retentionLimits() {
    return parts.retention();
  }

  /**
   * Makes an offset the first one that may be read, durably. Whole segments below it are removed
   * later.
   *
   * @return the log start offset now
   * @throws OffsetOutOfRangeException if it is above the acknowledged end
   */
  public long deleteRecordsBefore(long offset) throws IOException {
    long start = raiseStart(offset);
    persistStarts(List.of(this));
    return start;
  }

  /**
   * Writes the starts of logs in one directory to disk, if they are not there yet.
   *
   * @throws KafkaStorageException if the directory has failed, or its disk is full
   */
  public static void persistStarts(List<PartitionLog> raised) {
    if (!raised.isEmpty()) {
      DirectoryServices directory = raised.getFirst().parts.context().directory;
      directory.persistStarts(raised.stream().map(log -> log.parts.flushes()).toList());
    }
  }

  /** As {@link #deleteRecordsBefore}, but a crash may undo it until {@link #persistStarts}. */
  public long raiseStart(long offset) {
    return parts.retention().raiseStartTo(offset);
  }

  /** Raises the start as retention asks; whether {@link #removeBelowStart} may have work. */
  boolean raiseStartByRetention(boolean rollsForUpload) throws IOException {
    return parts.retention().raiseStartByRetention(rollsForUpload);
  }

  /** Removes whole segments below the start, which must be on disk. */
  void removeBelowStart() throws IOException {
    parts.retention().removeBelowStart();
  }

  /** Notes that the log is copied to another directory, as long as the copy is usable. */
  void copiedTo(PartitionLog copy) {
    parts.compaction().copiedTo(copy.parts.lifecycle());
  }

  /** How often the log was truncated. Waits for a truncation that is under way. */
  public long truncations() {
    return parts.compaction().truncations();
  }

  LogParts parts() {
    return parts;
  }

  LogCompaction compaction() {
    return parts.compaction();
  }

  /**
   * The first record whose timestamp is not below this one.
   *
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the log is corrupt
   */
  public Optional<OffsetAndTimestamp> offsetForTimestamp(long timestampMs) throws IOException {
    return parts.times().first(timestampMs);
  }

  /**
   * The first record with the greatest timestamp below an offset; offset and timestamp -1 if there
   * is none.
   *
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the log is corrupt
   */
  public OffsetAndTimestamp maxTimestamp(long belowOffset) throws IOException {
    return parts.times().greatest(belowOffset);
  }

  /** The leader epoch of the record at an offset, or of the last one below it; NONE if unknown. */
  public LeaderEpoch epochOf(long offset) {
    return parts.epochs().epochOf(offset);
  }

  /** The end of an epoch, as OffsetForLeaderEpoch reports it. */
  public EpochEnd endOffsetForEpoch(int epoch) {
    return parts.epochs().endOf(epoch);
  }

  /**
   * Begins a leader epoch of this node at the log's end. Appends and truncations of an earlier
   * epoch are refused from now on.
   *
   * @return the offset at which the epoch begins
   */
  public long assignEpochStart(int leaderEpoch) {
    return parts.epochs().lead(leaderEpoch);
  }

  /**
   * Begins a leader epoch of another node, or of none. Appends and truncations of an earlier epoch
   * are refused from now on. An epoch without records is forgotten.
   */
  public void beginToFollow(int leaderEpoch) {
    parts.epochs().follow(leaderEpoch);
  }

  /**
   * Sets the source of the high watermark. Retention removes no records above it. The directory
   * writes it to disk from time to time and when it closes.
   */
  public void watchHighWatermark(LongSupplier watermark) {
    parts.segments().watchHighWatermark(watermark);
  }

  /**
   * The last known high watermark, within the log's bounds: from the source of {@link
   * #watchHighWatermark}, or from the checkpoint that was there when the log was opened.
   */
  public long recoveredHighWatermark() {
    return highWatermark().orElse(parts.recoveredHighWatermark());
  }

  /** Rolls the log and makes it due for compaction. Returns the {@link #compactedEnd} to come. */
  public long compactSoon() throws IOException {
    return parts.compaction().request();
  }

  /** The offset below which the log is compacted; empty if its topic is not. Does not wait. */
  public OptionalLong compactedEnd() {
    return config().compacted()
        ? OptionalLong.of(parts.compaction().compactedEnd())
        : OptionalLong.empty();
  }

  /**
   * Sets the source of the offset below which all other replicas are compacted. Compaction keeps
   * the tombstones and markers from that offset on.
   */
  public void watchCompactedByOthers(LongSupplier offset) {
    parts.compaction().watchCompactedByOthers(offset);
  }

  /** The high watermark, but at most the log end; empty while it has no source. */
  OptionalLong highWatermark() {
    return parts.segments().highWatermark();
  }

  public long sizeBytes() {
    return parts.segments().state().sizeBytes();
  }

  /** How many segments there are, at least 1. */
  public int segmentCount() {
    return parts.segments().state().segments().size();
  }

  /** Whether the log knows a producer, and so takes only the next sequence from it. */
  public boolean knowsProducer(long producerId) {
    return parts.producers().knows(producerId);
  }

  public List<ActiveProducer> producers() {
    return parts.producers().active();
  }

  /**
   * Applies changed topic settings. Call this on a platform thread, because it may wait for the
   * disk.
   *
   * @throws org.apache.kafka.common.errors.KafkaStorageException if the disk is too full for the
   *     settings that recovery must know; nothing changed
   */
  public void updateConfig(LogConfig changed) {
    if (parts.context().configure(changed)) {
      flushSoon();
    }
  }

  public LogConfig config() {
    return parts.context().config();
  }

  /** Closes the files. A clean close first fsyncs the log and spares the next recovery a scan. */
  void close(boolean clean) {
    parts.maintenance().close(clean);
  }
}
