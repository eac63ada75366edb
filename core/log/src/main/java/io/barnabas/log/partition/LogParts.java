package io.barnabas.log.partition;

import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The parts of an open log, put together.
 *
 * @param core the state that the other parts share
 * @param recoveredHighWatermark the checkpointed one from before the log was opened, within its
 *     bounds
 */
public record LogParts(
    LogCore core,
    LogEpochs epochs,
    LogFlushes flushes,
    LogAppender appender,
    LogReads reads,
    TimeSearch times,
    LogTruncation truncation,
    LogMaintenance maintenance,
    LogVerification verification,
    LogCompaction compaction,
    long recoveredHighWatermark) {
  /**
   * Opens a log, and recovers it after a crash.
   *
   * @throws CorruptLogException if it is damaged
   */
  public static LogParts open(
      DirectoryServices directory,
      TopicIdPartition id,
      Path folder,
      LogConfig config,
      LogLoader.Known known)
      throws IOException {
    long nowMs = directory.world().clock().wallTimeMillis();
    LogLoader loader = new LogLoader(directory.disk(), folder, config, nowMs, known);
    loader.load();
    LogHeap heap = new LogHeap(directory.heap(), folder);
    LogCore core;
    try {
      core = new LogCore(directory, id, folder, config, known.startOffset(), loader, heap);
    } catch (IOException | RuntimeException e) {
      heap.close();
      loader.segments.forEach(Segment::retire);
      throw e;
    }
    long start = core.state.startOffset();
    long end = core.state.endOffset();
    // A replay may have forced the files. The flusher still has to raise the recovery point.
    boolean dirty = core.folderDirty || (!known.forced().isEmpty() && end > known.recoveryPoint());
    // Not raised to the start: the files may not be on disk yet.
    long durable = dirty ? Math.min(known.recoveryPoint(), end) : end;
    LogFlushes flushes = new LogFlushes(core, durable);
    core.failWaiters = flushes::fail;
    LogMaintenance maintenance = new LogMaintenance(core, flushes);
    LogVerification verification = new LogVerification(core);
    LogReads reads = new LogReads(core, verification);
    LogParts parts =
        new LogParts(
            core,
            new LogEpochs(core),
            flushes,
            new LogAppender(core, flushes, reads, maintenance),
            reads,
            new TimeSearch(reads, verification),
            new LogTruncation(core, flushes),
            maintenance,
            verification,
            new LogCompaction(core, flushes, maintenance),
            directory.files().watermarks().recover(id.topicPartition(), start, end));
    if (dirty) {
      directory.flusher().add(flushes);
    }
    if (!core.sealed.isEmpty() || core.transactions.isOutdated()) {
      maintenance.sealSoon();
    }
    // At once, or a node that is killed again and again would never note the times.
    maintenance.saveProducerTimes();
    return parts;
  }
}
