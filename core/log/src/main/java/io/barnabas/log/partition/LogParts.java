package io.barnabas.log.partition;

import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.producer.ProducerLoader;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The components of an open log. The first seven own its state, and the others are operations on
 * that state.
 *
 * @param recoveredHighWatermark the checkpointed high watermark from before the log was opened,
 *     limited to the log's offsets
 */
public record LogParts(
    LogContext context,
    LogSegments segments,
    LogLifecycle lifecycle,
    LogEpochs epochs,
    LogProducers producers,
    LogTransactions transactions,
    LogFlushes flushes,
    LogAppender appender,
    LogReads reads,
    TimeSearch times,
    LogTruncation truncation,
    LogRetention retention,
    LogMaintenance maintenance,
    LogVerification verification,
    LogCompaction compaction,
    long recoveredHighWatermark) {
  /**
   * Opens a log, recovers it if necessary, and creates its components.
   *
   * @throws CorruptLogException if the log is corrupt
   */
  public static LogParts open(
      DirectoryServices directory,
      TopicIdPartition id,
      Path folder,
      LogConfig config,
      LogLoader.Known known)
      throws IOException {
    LogContext log = new LogContext(directory, id, folder, config);
    LogLoader.Loaded loaded = new LogLoader(log, known).load();
    LogHeap heap = new LogHeap(directory.heap(), folder);
    LogSegments segments = new LogSegments(log, heap, loaded, known.evidence().startOffset());
    LogEpochs epochs = new LogEpochs(log, segments, loaded.epochs(), heap.epochs);
    LogProducers producers = new LogProducers(log, segments, epochs, heap.producers);
    ProducerLoader.Producers found;
    try {
      found = producers.load(loaded.names());
      if (found.needsFsyncBeforeAppend() || loaded.needsFsyncBeforeAppend()) {
        log.disk.fsyncDirectory(folder);
      }
      segments.finishRecovery(found.removed());
    } catch (IOException | RuntimeException e) {
      heap.close();
      loaded.segments().forEach(Segment::retire);
      throw e;
    }
    LogInvariants.check(log, segments.state(), epochs, producers);
    long end = loaded.endOffset();
    long recoveryPoint = known.evidence().recoveryPoint();
    // Even if a journal replay has fsynced the files, the flusher still has to raise the recovery
    // point.
    boolean dirty = segments.isFolderDirty() || (!known.fsynced().isEmpty() && end > recoveryPoint);
    // The durable end is not raised to the log start offset, because the files may not be durable
    // yet.
    long durable = dirty ? Math.min(recoveryPoint, end) : end;
    LogParts parts = of(log, segments, epochs, producers, durable);
    parts.flushes.onStartOffsetCheckpointed(known.evidence().startOffset());
    if (loaded.activeIndexed() && found.snapshot() == end) {
      parts.maintenance.markCoveredByRecoveryFiles(segments.state());
    }
    if (dirty) {
      parts.flushes.scheduleFsync();
    }
    if (segments.hasUnsealed() || parts.transactions.isOutdated()) {
      parts.maintenance.scheduleSealing();
    }
    // The times are saved at once, because a node that is killed repeatedly would otherwise never
    // save them.
    producers.saveLastSeenTimes();
    return parts;
  }

  private static LogParts of(
      LogContext log,
      LogSegments segments,
      LogEpochs epochs,
      LogProducers producers,
      long durable) {
    var life = new LogLifecycle(log, segments);
    var transactions = new LogTransactions(log, segments, life);
    var flushes = new LogFlushes(log, segments, life, epochs, durable);
    life.onCorruption(flushes::releaseAllWaiters);
    var maintenance = new LogMaintenance(log, segments, life, producers, transactions, flushes);
    var verification = new LogVerification(log, segments, life, epochs);
    var reads = new LogReads(log, segments, life, transactions, verification);
    LogState now = segments.state();
    return new LogParts(
        log,
        segments,
        life,
        epochs,
        producers,
        transactions,
        flushes,
        new LogAppender(log, segments, life, epochs, producers, flushes, reads, maintenance),
        reads,
        new TimeSearch(reads, verification),
        new LogTruncation(log, segments, life, epochs, producers, transactions, flushes),
        new LogRetention(log, segments, life, epochs, producers, flushes, maintenance),
        maintenance,
        verification,
        new LogCompaction(log, segments, life, producers, flushes, maintenance),
        log.directory
            .files()
            .watermarks()
            .recoverHighWatermark(log.id.topicPartition(), now.startOffset(), now.endOffset()));
  }
}
