package io.barnabas.log;

import io.barnabas.log.directory.DirectoryFiles;
import io.barnabas.log.directory.DirectoryServices;
import io.barnabas.log.disk.MalformedFileException;
import io.barnabas.log.journal.JournalledLog;
import io.barnabas.log.partition.LogLoader;
import io.barnabas.log.recovery.BatchSource;
import io.barnabas.log.recovery.CheckpointedOffsets;
import io.barnabas.log.recovery.FolderBatches;
import io.barnabas.log.recovery.FolderListing;
import io.barnabas.log.recovery.KnownBatches;
import io.barnabas.log.recovery.LogRepair;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.recovery.Opening;
import io.barnabas.log.recovery.SetAsideFiles;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.segment.LogCondition;
import io.barnabas.log.settings.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a log's folder with the data directory's checkpoints, and then loads, creates or repairs
 * the log. The log must be closed, and only one thread at a time may work on a partition.
 */
final class LogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  private final DirectoryServices directory;
  private final DirectoryFiles files;
  private final boolean wasCleanlyClosed;

  /**
   * The segment files that the journal's replay has fsynced, by folder. An entry is removed when
   * its log is first opened.
   */
  private final Map<Path, List<Path>> replayed;

  /**
   * Creates the recovery for a data directory, without reading any file.
   *
   * @param replayed the files that the journal's replay has fsynced, by folder
   */
  LogRecovery(
      DirectoryServices directory, boolean wasCleanlyClosed, Map<Path, List<Path>> replayed) {
    this.directory = directory;
    this.wasCleanlyClosed = wasCleanlyClosed;
    this.replayed = new ConcurrentHashMap<>(replayed);
    files = directory.files();
  }

  /**
   * Loads a log from its folder. If the folder is gone, creates an empty log, unless a checkpoint
   * names the log and the cluster relies on this replica.
   *
   * @param readAll whether to verify all batches
   * @throws CorruptLogException if the log has lost records
   */
  PartitionLog load(
      Path folder, TopicIdPartition id, LogConfig config, Opening opening, boolean readAll)
      throws IOException {
    directory.recordFlushSettings(id, config);
    if (files.folders().hasMetadataFile(folder) || files.folders().hasSegments(folder)) {
      checkTopicId(folder, id);
      directory.journal().fsyncAndInvalidate(journalStateOf(id, folder));
    } else if (opening.isReliedOn() && files.offsetCheckpoints().hasEntryById(id)) {
      throw missingFolderException(folder, id);
    } else {
      createEmptyLogFolder(folder, id);
    }
    // A topic with deferred fsync may lose acknowledged records in a crash, so its checkpointed
    // high watermark is no evidence of a loss.
    boolean isDurable =
        config.flushMessages() == 1
            && !files.deferredFsyncTopics().mayHaveDeferredFsync(id.topicId());
    boolean isFuture = directory.isFutureLog(id, folder);
    CheckpointedOffsets evidence =
        files
            .offsetCheckpoints()
            .offsetsOf(id, isDurable && !isFuture ? files.watermarks().highWatermarkOf(id) : 0);
    LogLoader.Known known =
        new LogLoader.Known(
            evidence,
            files.deferredFsyncTopics().mayLackRecords(id.topicId())
                ? opening.withUnsyncedRecords()
                : opening,
            readAll,
            files.failure().existedAtStartup(),
            Objects.requireNonNullElse(replayed.remove(folder), List.of()));
    PartitionLog log = new PartitionLog(directory, id, folder, config, known);
    // The log may have lost its tail, or the checkpoints may be from an earlier topic of this name.
    try {
      files.watermarks().lowerOffset(id.topicPartition(), log.view().logEndOffset());
      files.cleanerCheckpoint().lowerOffset(id.topicPartition(), log.view().logEndOffset());
    } catch (IOException e) {
      log.close(false);
      throw e;
    }
    if (opening.mayHaveMore() && !wasCleanlyClosed) {
      log.parts().truncation().presumeAcknowledged();
    }
    return log;
  }

  CorruptLogException missingFolderException(Path folder, TopicIdPartition id) {
    CheckpointedOffsets evidence = checkpointedOffsetsOf(id);
    long last =
        evidence.endOffset() > evidence.startOffset() ? evidence.endOffset() - 1 : Long.MAX_VALUE;
    return new CorruptLogException(folder, 0, evidence.startOffset(), last, "is gone").asMissing();
  }

  /**
   * Returns a log's checkpointed offsets. They include the high watermark even for a topic with
   * deferred fsync, because it shows which offsets were used.
   */
  CheckpointedOffsets checkpointedOffsetsOf(TopicIdPartition id) {
    return files.offsetCheckpoints().offsetsOf(id, files.watermarks().highWatermarkOf(id));
  }

  private void checkTopicId(Path folder, TopicIdPartition id) throws IOException {
    Path mark = files.folders().metadataFile(folder);
    if (files.folders().hasMetadataFile(folder)) {
      if (files.folders().hasMetadataFor(folder, id.topicId())) {
        return;
      }
      if (files.folders().differsInOneCharacter(folder, id)) {
        LOG.warn("{} had one corrupt character, and is rewritten", mark);
        files.folders().writeMetadataFile(folder, id);
        return;
      }
      try {
        Uuid owner = files.folders().readTopicId(folder);
        if (!owner.equals(id.topicId())) {
          throw new ForeignFilesException(folder + " belongs to another topic of that name");
        }
        return;
      } catch (MalformedFileException e) {
        LOG.warn("{}", e.getMessage());
      }
    }
    if (!files.offsetCheckpoints().hasEntryById(id)) {
      // A deleted topic's folder is renamed, so this folder most likely belongs to the current
      // topic.
      throw new CorruptLogException(mark, 0, 0, Long.MAX_VALUE, "is gone or names no topic")
          .asMissing();
    }
    LOG.warn("{} is rewritten from the checkpoint, which has the topic's id", mark);
    files.folders().writeMetadataFile(folder, id);
  }

  private void createEmptyLogFolder(Path folder, TopicIdPartition id) throws IOException {
    if (files.offsetCheckpoints().hasEntryById(id)) {
      LOG.warn("{} is gone, and begins empty. The cluster does not rely on this replica", folder);
    }
    // The checkpoints may be left from an earlier topic of the same name, and would describe that
    // topic's records.
    if (files.offsetCheckpoints().removeEntries(id)) {
      directory.checkpoint();
    }
    files.watermarks().removePartition(id.topicPartition());
    files.watermarks().removeFromFile(id.topicPartition());
    createFolder(folder, id);
  }

  private void createFolder(Path folder, TopicIdPartition id) throws IOException {
    invalidateJournalEntries(id, folder);
    if (files.disk().isDirectory(folder)) {
      files.disk().fsyncDirectory(directory.path());
    } else {
      files.folders().createFolder(folder);
    }
    files.folders().writeMetadataFile(folder, id);
  }

  /**
   * Prepares a log's folder for a repair, and returns the repair. Completes file operations that a
   * crash interrupted, or creates the folder if it is gone.
   *
   * @param known the offsets and leader epochs against which the log's batches are checked
   */
  LogRepair beginRepair(
      Path folder, TopicIdPartition id, KnownBatches known, OffsetRange suspect, long minEndOffset)
      throws IOException {
    if (files.disk().isDirectory(folder)) {
      directory.journal().fsyncAndInvalidate(journalStateOf(id, folder));
    }
    if (!files.folders().hasMetadataFile(folder) || files.folders().belongsTo(folder, id)) {
      createFolder(folder, id);
    }
    checkTopicId(folder, id);
    return new LogRepair(
        directory.disk(), folder, cleanUpAndList(folder, id), known, suspect, minEndOffset);
  }

  /**
   * Collects the offsets and leader epochs against which a log's batches can be checked. An open
   * log knows the epochs of all its batches, while the checkpoint file covers only the older
   * batches.
   */
  KnownBatches knownBatches(
      TopicIdPartition id, int leaderEpoch, boolean isCompacted, Optional<PartitionLog> open)
      throws IOException {
    KnownBatches stored =
        KnownBatches.read(
            files.disk(),
            files.folders().folderOf(id),
            checkpointedOffsetsOf(id),
            leaderEpoch,
            isCompacted);
    if (open.isEmpty()) {
      return stored;
    }
    // The end offset is read first, so that the epochs cover it even while batches are appended.
    long endOffset = open.get().view().logEndOffset();
    return stored.withEpochs(open.get().parts().epochs().epochsByStartOffset(), endOffset);
  }

  /**
   * Returns a source of the readable batches in a log's folder, for the repair of another replica.
   * A log that is not open is assumed to be compacted.
   */
  BatchSource repairSourceOf(TopicIdPartition id, int leaderEpoch, Optional<PartitionLog> open)
      throws IOException {
    boolean mayBeCompacted = open.map(log -> log.config().isCompacted()).orElse(true);
    return new FolderBatches(
        files.disk(),
        files.folders().folderOf(id),
        knownBatches(id, leaderEpoch, mayBeCompacted, open),
        open.map(PartitionLog::recoveredHighWatermark)
            .orElseGet(() -> files.watermarks().highWatermarkOf(id)),
        false);
  }

  /**
   * Returns a source of the batches in the newest set-aside folder that held the replica's whole
   * log, or empty if there is no such folder.
   */
  Optional<BatchSource> setAsideRepairSourceOf(TopicIdPartition id, int leaderEpoch)
      throws IOException {
    Optional<Path> old = directory.setAsideFolders().newestLogOf(id);
    if (old.isEmpty()) {
      return Optional.empty();
    }
    var unknown = new CheckpointedOffsets(0, false, 0, 0, CheckpointedOffsets.Source.CHECKPOINT);
    KnownBatches known = KnownBatches.read(files.disk(), old.get(), unknown, leaderEpoch, true);
    return Optional.of(new FolderBatches(files.disk(), old.get(), known, 0, true));
  }

  /**
   * Checkpoints the high watermark of a log that was closed for a repair, so that a restart before
   * the repair still knows which records are missing. If a follower has proved that more records
   * were acknowledged, that higher offset is used, unless the log has uncommitted records that
   * would then count as committed.
   */
  void checkpointHighWatermark(PartitionLog closed) throws IOException {
    long proved =
        closed
            .parts()
            .lifecycle()
            .corruption()
            .filter(finding ->
                finding.condition() == LogCondition.OUTDATED
                    && finding.firstOffset() == closed.view().logEndOffset())
            .map(finding -> finding.lastOffset() + 1)
            .orElse(0L);
    files
        .watermarks()
        .put(
            closed.id(),
            Math.max(
                proved,
                Math.max(
                    closed.recoveredHighWatermark(),
                    files.watermarks().highWatermarkOf(closed.id()))));
    files.watermarks().write(List.of());
  }

  /**
   * Completes interrupted file operations in a log's folder, and lists the folder. A corrupt file
   * from an interrupted compaction is set aside.
   */
  private FolderListing cleanUpAndList(Path folder, TopicIdPartition id) throws IOException {
    while (true) {
      try {
        return FolderListing.cleanUpAndList(directory.disk(), folder, nowMs());
      } catch (CorruptLogException e) {
        SetAsideFiles aside =
            directory.setAsideFolders().forPartition(id, "A compacted segment was corrupt.");
        aside.createFolder();
        aside.move(e.file());
        aside.finish();
      }
    }
  }

  private long nowMs() {
    return directory.world().clock().wallTimeMillis();
  }

  /**
   * Rewrites a repaired log's files and updates its checkpoint entries. The caller opens the log
   * afterwards.
   */
  void finishRepair(TopicIdPartition id, LogRepair repair, boolean isLossAccepted)
      throws IOException {
    OptionalLong copied = repair.firstCopiedOffset();
    if (copied.isPresent()) {
      // The copied batches may contain values that compaction had already removed here.
      files.cleanerCheckpoint().lowerOffset(id.topicPartition(), copied.getAsLong());
    }
    SetAsideFiles.Factory notes = reason -> directory.setAsideFolders().forPartition(id, reason);
    SetAsideFiles.Factory losses =
        isLossAccepted
            ? notes
            : reason ->
                directory
                    .setAsideFolders()
                    .forLoss(id, reason)
                    .withUnreadable(repair.lostOffsetsBeforeTail());
    files
        .offsetCheckpoints()
        .put(id, checkpointedOffsetsOf(id).startOffset(), repair.rewrite(notes, losses, nowMs()));
  }

  /**
   * Invalidates the journal entries of an earlier log with this folder name, so that a replay does
   * not write them into the folder.
   */
  void invalidateJournalEntries(TopicIdPartition id, Path folder) throws IOException {
    directory.journal().invalidateEntries(journalStateOf(id, folder), Long.MAX_VALUE, 0);
  }

  JournalledLog journalStateOf(TopicIdPartition id, Path folder) {
    return directory.journal().stateOf(id.topicId(), folder.getFileName().toString());
  }
}
