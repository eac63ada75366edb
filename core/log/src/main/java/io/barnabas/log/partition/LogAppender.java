package io.barnabas.log.partition;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.batch.BatchValidator;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.batch.Recompression;
import io.barnabas.log.disk.NotWrittenException;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.segment.OffsetIndex;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.segment.TimeIndex;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.FileRegion;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Validates batches, assigns their offsets, and appends them to a log's active segment, which it
 * rolls when necessary.
 */
public final class LogAppender {
  private final LogContext log;
  private final LogSegments segments;
  private final LogLifecycle lifecycle;
  private final LogEpochs epochs;
  private final LogProducers producers;
  private final LogFlushes flushes;
  private final LogReads reads;
  private final LogMaintenance maintenance;
  private volatile boolean mayUseReserve;

  LogAppender(
      LogContext log,
      LogSegments segments,
      LogLifecycle lifecycle,
      LogEpochs epochs,
      LogProducers producers,
      LogFlushes flushes,
      LogReads reads,
      LogMaintenance maintenance) {
    this.log = log;
    this.segments = segments;
    this.lifecycle = lifecycle;
    this.epochs = epochs;
    this.producers = producers;
    this.flushes = flushes;
    this.reads = reads;
    this.maintenance = maintenance;
  }

  /**
   * Lets this log's appends use half of the disk's reserved space, because other logs need those
   * records before they can shrink.
   */
  public void allowUseOfReservedSpace() {
    mayUseReserve = true;
  }

  /**
   * Validates batches, recompresses them if the topic requires that, and appends them to the log.
   * See {@code PartitionLog.append}.
   */
  public Appended append(ByteBuffer batches, AppendContext context) throws IOException {
    LogConfig settings = log.config();
    long nowMs = log.nowMs();
    new BatchValidator(log.id.topicPartition(), settings, context.origin(), nowMs, context.check())
        .validate(batches, log.directory.codecBuffers());
    if (context.origin() == Origin.FOLLOWER) {
      return appendFetched(batches, context, settings, nowMs);
    }
    ByteBuffer packed =
        Recompression.recompressIfNeeded(batches, settings, log.id.topicPartition());
    if (packed.remaining() > settings.segmentBytes()) {
      throw new RecordBatchTooLargeException(
          "%s bytes for %s do not fit into a segment, which has at most %s"
              .formatted(packed.remaining(), log.id.topicPartition(), settings.segmentBytes()));
    }
    return append(packed, context, settings, nowMs);
  }

  /**
   * Appends the marker that commits or aborts a transaction. See {@code
   * PartitionLog.endTransaction}.
   */
  public Appended append(TransactionEnd end, int leaderEpoch) throws IOException {
    ControlRecordType type = end.commits() ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
    MemoryRecords marker =
        MemoryRecords.withEndTransactionMarker(
            log.nowMs(),
            end.producerId(),
            end.producerEpoch(),
            new EndTransactionMarker(type, end.coordinatorEpoch()));
    AppendContext context =
        new AppendContext(
            leaderEpoch, Origin.COORDINATOR, end.transactionVersion(), true, end.guard());
    return append(marker.buffer(), context);
  }

  private Appended append(ByteBuffer batches, AppendContext context, LogConfig settings, long nowMs)
      throws IOException {
    Appended appended;
    LogFlushes.FlushMethod way = LogFlushes.FlushMethod.SOME_TIME;
    if (!context.fsynced()) {
      // Only producers and fetchers wait. Other appends are few, and may come from a callback on
      // the journal's own thread.
      flushes.journal().awaitSpace(batches.remaining());
    }
    log.lock.lock();
    try {
      lifecycle.checkUsable();
      epochs.checkEpoch(context.leaderEpoch());
      if (context.origin() != Origin.FOLLOWER) {
        epochs.checkEpochNotBelowLog(context.leaderEpoch());
      }
      Appended duplicate = producers.validateAndFindDuplicate(batches, context, nowMs);
      appended = duplicate == null ? write(batches, context, settings, nowMs) : duplicate;
      if (duplicate == null) {
        int position = segments.state().activeBytes() - batches.remaining();
        way =
            flushes.onAppended(batches, position, segments.state().endOffset(), context.fsynced());
      }
    } finally {
      log.lock.unlock();
    }
    if (appended.duplicate()) {
      return settings.logAppendTime() ? withOriginalAppendTime(appended) : appended;
    }
    if (way != LogFlushes.FlushMethod.FSYNC || context.fsynced()) {
      flushes.onAppended(way);
    }
    return appended;
  }

  /**
   * Appends batches that a follower has fetched. They are appended one by one if their gaps span
   * more offsets than one segment can hold.
   */
  private Appended appendFetched(
      ByteBuffer batches, AppendContext context, LogConfig settings, long nowMs)
      throws IOException {
    long logEnd = segments.state().endOffset();
    long last = logEnd;
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.size(batches, at)) {
      last = BatchFormat.lastOffset(batches, at);
    }
    if (last - logEnd <= Integer.MAX_VALUE) {
      return append(batches, context, settings, nowMs);
    }
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.size(batches, at)) {
      append(batches.slice(at, BatchFormat.size(batches, at)), context, settings, nowMs);
    }
    long first = BatchFormat.baseOffset(batches, batches.position());
    return new Appended(first, last, -1, segments.state().startOffset(), false);
  }

  /**
   * Returns the result for a duplicate batch with the log append time of the original batch, which
   * it reads from the log.
   */
  private Appended withOriginalAppendTime(Appended repeated) {
    long first = repeated.firstOffset();
    if (first < segments.state().startOffset()) {
      return repeated;
    }
    try (LogSlice slice = reads.read(first, repeated.lastOffset() + 1, 1, true)) {
      for (FileRegion region : slice.regions()) {
        ByteBuffer header = ByteBuffer.allocate(BatchFormat.HEADER_BYTES);
        region.file().read(header, region.position());
        if (!header.hasRemaining()
            && BatchFormat.baseOffset(header, 0) == first
            && (BatchFormat.attributes(header, 0) & BatchFormat.LOG_APPEND_TIME) != 0) {
          return repeated.withLogAppendTime(header.getLong(BatchFormat.MAX_TIMESTAMP));
        }
      }
      return repeated;
    } catch (OffsetOutOfRangeException | IOException e) {
      // The original batch was deleted meanwhile, or cannot be read. It was stored, so the response
      // is still correct without its time.
      return repeated;
    }
  }

  private Appended write(ByteBuffer batches, AppendContext context, LogConfig settings, long nowMs)
      throws IOException {
    LogState old = segments.state();
    boolean follower = context.origin() == Origin.FOLLOWER;
    boolean stamp = !follower && settings.logAppendTime();
    long first = follower ? batches.getLong(batches.position()) : old.endOffset();
    long next =
        follower
            ? validateFetchedOffsetsAndEpochs(batches, old.endOffset(), context.leaderEpoch())
            : assignOffsets(batches, old.endOffset(), context.leaderEpoch(), stamp, nowMs);
    try {
      if (mayUseReserve) {
        log.directory.spaceGuard().checkSpaceInReserve(batches.remaining());
      } else {
        log.directory.spaceGuard().claimSpaceForRecords(batches.remaining());
      }
      if (mustRoll(old, batches, next, settings, nowMs)) {
        segments.roll(nowMs, producers);
        maintenance.scheduleSealing();
      }
      LogState before = segments.write(batches, settings.indexIntervalBytes());
      int end = batches.limit();
      for (int at = batches.position(); at < end; at += BatchFormat.size(batches, at)) {
        before.active().addAbortedTransaction(producers.recordBatch(batches, at, nowMs));
        epochs.recordBatch(batches, at);
      }
      producers.publishUnstableTransactions();
      segments.publish(before, next);
      maintenance.onActiveSegmentGrown(before.activeBytes(), before.active().size());
    } catch (NotWrittenException e) {
      throw new KafkaStorageException(e.getMessage(), e);
    } catch (IOException e) {
      throw lifecycle.handleIoError(e);
    }
    return new Appended(first, next - 1, stamp ? nowMs : -1, old.startOffset(), false);
  }

  /**
   * Writes offsets, the leader epoch and optionally the log append time into the batches. Returns
   * the offset after the last batch.
   */
  private static long assignOffsets(
      ByteBuffer batches, long firstOffset, int leaderEpoch, boolean stamp, long nowMs) {
    long next = firstOffset;
    int end = batches.limit();
    for (int at = batches.position(); at < end; at += BatchFormat.size(batches, at)) {
      batches.putLong(at, next);
      batches.putInt(at + BatchFormat.LEADER_EPOCH, leaderEpoch);
      if (stamp) {
        int attributes = BatchFormat.attributes(batches, at) | BatchFormat.LOG_APPEND_TIME;
        batches.putShort(at + BatchFormat.ATTRIBUTES, (short) attributes);
        batches.putLong(at + BatchFormat.MAX_TIMESTAMP, nowMs);
        batches.putInt(at + BatchFormat.CRC, BatchFormat.computeChecksum(batches, at));
      }
      next = BatchFormat.lastOffset(batches, at) + 1;
    }
    return next;
  }

  private long validateFetchedOffsetsAndEpochs(ByteBuffer batches, long logEnd, int leaderEpoch) {
    long next = logEnd;
    int newest = epochs.latestValue();
    int end = batches.limit();
    for (int at = batches.position(); at < end; at += BatchFormat.size(batches, at)) {
      if (BatchFormat.baseOffset(batches, at) < next) {
        throw new OffsetOutOfRangeException(
            "Offset %s of a fetched batch is below the log end offset %s of %s"
                .formatted(BatchFormat.baseOffset(batches, at), next, log.id));
      }
      int epoch = batches.getInt(at + BatchFormat.LEADER_EPOCH);
      if (epoch < newest && BatchFormat.isPlaceholder(batches, at)) {
        // The leader has filled a gap with this batch, and cannot know of an epoch that began
        // within that gap. The checksum does not cover the epoch.
        epoch = newest;
        batches.putInt(at + BatchFormat.LEADER_EPOCH, epoch);
      }
      if (epoch < newest || epoch > leaderEpoch) {
        throw new CorruptRecordException(
            "A fetched batch of %s is of leader epoch %s, after %s and from a leader of %s"
                .formatted(log.id, epoch, newest, leaderEpoch));
      }
      newest = epoch;
      next = BatchFormat.lastOffset(batches, at) + 1;
    }
    return next;
  }

  private boolean mustRoll(
      LogState state, ByteBuffer batches, long nextOffset, LogConfig settings, long nowMs) {
    Segment active = state.active();
    if (active.size() == 0) {
      // Index entries store offsets relative to the segment's base offset, in 31 bits.
      return nextOffset - 1 - active.baseOffset > Integer.MAX_VALUE;
    }
    // The age uses the records' own timestamps if they have any, so that old data that is being
    // copied stays together.
    long age =
        active.firstTimestamp() >= 0
            ? greatestTimestamp(batches) - active.firstTimestamp()
            : nowMs - active.createdMs();
    boolean isFull =
        active.size() > settings.segmentBytes() - batches.remaining()
            || age > maxSegmentAgeMs(active, settings)
            || (active.offsetIndex().count() + 1L) * OffsetIndex.ENTRY_BYTES
                >= settings.segmentIndexBytes()
            || (active.timeIndex().count() + 1L) * TimeIndex.ENTRY_BYTES
                >= settings.segmentIndexBytes();
    return (isFull && segments.mayRoll(state, batches.remaining()))
        || nextOffset - 1 - active.baseOffset > Integer.MAX_VALUE;
  }

  /**
   * Returns the age at which a segment is rolled. Each segment subtracts a different part of {@code
   * segment.jitter.ms} from the configured age, so that not all logs roll at once.
   */
  public long maxSegmentAgeMs(Segment segment, LogConfig settings) {
    long most = settings.maxSegmentMs();
    long jitter = Math.min(settings.segmentJitterMs(), most);
    long spread = (31L * log.id.hashCode() + segment.baseOffset) * 0x9E3779B97F4A7C15L;
    return jitter <= 0 ? most : most - (spread >>> 1) % jitter;
  }

  private static long greatestTimestamp(ByteBuffer batches) {
    long greatest = -1;
    int end = batches.limit();
    for (int at = batches.position(); at < end; at += BatchFormat.size(batches, at)) {
      greatest = Math.max(greatest, batches.getLong(at + BatchFormat.MAX_TIMESTAMP));
    }
    return greatest;
  }
}
