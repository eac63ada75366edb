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
 * Compares a log's folder with what its data directory knows of it, and loads or creates the log.
 * For one thread at a time for each partition, whose log must be closed.
 */
final class LogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  private final DirectoryServices directory;
  private final DirectoryFiles files;
  private final boolean wasCleanlyClosed;

  /** The files that the replay has fsynced, until their folder is first opened. */
  private final Map<Path, List<Path>> replayed;

  /**
   * Reads nothing yet.
   *
   * @param replayed by folder, the files that the replay of the journal has fsynced
   */
  LogRecovery(
      DirectoryServices directory, boolean wasCleanlyClosed, Map<Path, List<Path>> replayed) {
    this.directory = directory;
    this.wasCleanlyClosed = wasCleanlyClosed;
    this.replayed = new ConcurrentHashMap<>(replayed);
    files = directory.files();
  }

  /**
   * Loads a log, or creates it unless the directory had it and the cluster relies on that.
   *
   * @param readAll whether all batches are checked
   * @throws CorruptLogException if it has lost records
   */
  PartitionLog load(
      Path folder, TopicIdPartition id, LogConfig config, Opening opening, boolean readAll)
      throws IOException {
    directory.noteSettings(id, config);
    if (files.folders().isMarked(folder) || files.folders().hasSegments(folder)) {
      checkOwner(folder, id);
      directory.journal().settle(journalled(id, folder));
    } else if (opening.isReliedOn() && files.bounds().has(id)) {
      throw gone(folder, id);
    } else {
      create(folder, id);
    }
    // A topic that is not fsynced may lose much in a crash, and the cluster does not rely on it.
    boolean isDurable =
        config.flushMessages() == 1 && !files.unflushed().mayBeDeferred(id.topicId());
    boolean isFuture = directory.isFuture(id, folder);
    CheckpointedOffsets evidence =
        files.bounds().of(id, isDurable && !isFuture ? files.watermarks().of(id) : 0);
    LogLoader.Known known =
        new LogLoader.Known(
            evidence,
            files.unflushed().mayLack(id.topicId()) ? opening.withoutDoubts() : opening,
            readAll,
            files.failure().isFound(),
            Objects.requireNonNullElse(replayed.remove(folder), List.of()));
    PartitionLog log = new PartitionLog(directory, id, folder, config, known);
    // The log may have lost its end, or the checkpoints may be from an earlier topic of this name.
    try {
      files.watermarks().truncate(id.topicPartition(), log.view().logEndOffset());
      files.cleaned().truncate(id.topicPartition(), log.view().logEndOffset());
    } catch (IOException e) {
      log.close(false);
      throw e;
    }
    if (opening.mayHaveMore() && !wasCleanlyClosed) {
      log.parts().truncation().presumeAcknowledged();
    }
    return log;
  }

  CorruptLogException gone(Path folder, TopicIdPartition id) {
    CheckpointedOffsets evidence = evidenceOf(id);
    long last =
        evidence.endOffset() > evidence.startOffset() ? evidence.endOffset() - 1 : Long.MAX_VALUE;
    return new CorruptLogException(folder, 0, evidence.startOffset(), last, "is gone").asMissing();
  }

  /** With the high watermark of any topic: it tells which offsets were used. */
  CheckpointedOffsets evidenceOf(TopicIdPartition id) {
    return files.bounds().of(id, files.watermarks().of(id));
  }

  private void checkOwner(Path folder, TopicIdPartition id) throws IOException {
    Path mark = files.folders().mark(folder);
    if (files.folders().isMarked(folder)) {
      if (files.folders().isMarkedAs(folder, id.topicId())) {
        return;
      }
      if (files.folders().isMisspelt(folder, id)) {
        LOG.warn("{} had one corrupt character, and is rewritten", mark);
        files.folders().mark(folder, id);
        return;
      }
      try {
        Uuid owner = files.folders().topicId(folder);
        if (!owner.equals(id.topicId())) {
          throw new ForeignFilesException(folder + " belongs to another topic of that name");
        }
        return;
      } catch (MalformedFileException e) {
        LOG.warn("{}", e.getMessage());
      }
    }
    if (!files.bounds().has(id)) {
      // A topic that is gone was taken away, so most likely it is this one's.
      throw new CorruptLogException(mark, 0, 0, Long.MAX_VALUE, "is gone or names no topic")
          .asMissing();
    }
    LOG.warn("{} is rewritten from the checkpoint, which has the topic's id", mark);
    files.folders().mark(folder, id);
  }

  private void create(Path folder, TopicIdPartition id) throws IOException {
    if (files.bounds().has(id)) {
      LOG.warn("{} is gone, and begins empty. The cluster does not rely on this replica", folder);
    }
    // The bounds may be left from an earlier topic of the same name, and would describe its
    // records.
    if (files.bounds().forget(id)) {
      directory.checkpoint();
    }
    files.watermarks().forget(id.topicPartition());
    files.watermarks().writeForgotten(id.topicPartition());
    make(folder, id);
  }

  private void make(Path folder, TopicIdPartition id) throws IOException {
    forgetJournal(id, folder);
    if (files.disk().isDirectory(folder)) {
      files.disk().fsyncDirectory(directory.path());
    } else {
      files.folders().make(folder);
    }
    files.folders().mark(folder, id);
  }

  /**
   * As {@link LogDirectory#beginRepair}. Ends what a crash left half done in the folder, or makes
   * the folder if it is gone.
   *
   * @param known about the log's batches
   */
  LogRepair beginRepair(
      Path folder,
      TopicIdPartition id,
      KnownBatches known,
      OffsetRange suspect,
      long leastEndOffset)
      throws IOException {
    if (files.disk().isDirectory(folder)) {
      directory.journal().settle(journalled(id, folder));
    }
    if (!files.folders().isMarked(folder) || files.folders().isOf(folder, id)) {
      make(folder, id);
    }
    checkOwner(folder, id);
    return new LogRepair(
        directory.disk(), folder, tidied(folder, id), known, suspect, leastEndOffset);
  }

  /** An open log knows the epochs of all its batches, and the files only of the older ones. */
  KnownBatches knownBatches(
      TopicIdPartition id, int leaderEpoch, boolean isCompacted, Optional<PartitionLog> open)
      throws IOException {
    KnownBatches stored =
        KnownBatches.read(
            files.disk(), files.folders().of(id), evidenceOf(id), leaderEpoch, isCompacted);
    if (open.isEmpty()) {
      return stored;
    }
    // The end is read first, so that the epochs cover it even while batches are appended.
    long endOffset = open.get().view().logEndOffset();
    return stored.withEpochs(open.get().parts().epochs().byStart(), endOffset);
  }

  /** As {@link LogDirectory#batchesOf}. A log that is not open may be a compacted one. */
  BatchSource batchesOf(TopicIdPartition id, int leaderEpoch, Optional<PartitionLog> open)
      throws IOException {
    boolean mayBeCompacted = open.map(log -> log.config().compacted()).orElse(true);
    return new FolderBatches(
        files.disk(),
        files.folders().of(id),
        knownBatches(id, leaderEpoch, mayBeCompacted, open),
        open.map(PartitionLog::recoveredHighWatermark).orElseGet(() -> files.watermarks().of(id)),
        false);
  }

  /** The batches in the newest folder that was a replica's whole log, if one is left. */
  Optional<BatchSource> setAsideBatchesOf(TopicIdPartition id, int leaderEpoch) throws IOException {
    Optional<Path> old = directory.damaged().newestLogOf(id);
    if (old.isEmpty()) {
      return Optional.empty();
    }
    var unknown = new CheckpointedOffsets(0, false, 0, 0, CheckpointedOffsets.Source.CHECKPOINT);
    KnownBatches known = KnownBatches.read(files.disk(), old.get(), unknown, leaderEpoch, true);
    return Optional.of(new FolderBatches(files.disk(), old.get(), known, 0, true));
  }

  /**
   * Checkpoints the high watermark of a log that was closed for a repair, so that a restart during
   * the wait still knows which records are missing. A follower's proof raises it, unless the log
   * has uncommitted records that would then pass for committed ones.
   */
  void keepHighWatermark(PartitionLog closed) throws IOException {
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
                Math.max(closed.recoveredHighWatermark(), files.watermarks().of(closed.id()))));
    files.watermarks().write(List.of());
  }

  /** Lists a folder. A corrupt file of an interrupted compaction is set aside. */
  private FolderListing tidied(Path folder, TopicIdPartition id) throws IOException {
    while (true) {
      try {
        return FolderListing.tidied(directory.disk(), folder, nowMs());
      } catch (CorruptLogException e) {
        SetAsideFiles aside =
            directory.damaged().forPartition(id, "A compacted segment was corrupt.");
        aside.begin();
        aside.move(e.file());
        aside.finish();
      }
    }
  }

  private long nowMs() {
    return directory.world().clock().wallTimeMillis();
  }

  /** As {@link LogDirectory#finishRepair}, but only prepares the files. */
  void finishRepair(TopicIdPartition id, LogRepair repair, boolean isLossAccepted)
      throws IOException {
    OptionalLong copied = repair.firstCopiedOffset();
    if (copied.isPresent()) {
      // The other replica may have values that compaction had already removed here.
      files.cleaned().truncate(id.topicPartition(), copied.getAsLong());
    }
    SetAsideFiles.Keeper notes = reason -> directory.damaged().forPartition(id, reason);
    SetAsideFiles.Keeper losses =
        isLossAccepted
            ? notes
            : reason ->
                directory.damaged().forLoss(id, reason).withUnreadable(repair.lostBeforeEnd());
    files.bounds().put(id, evidenceOf(id).startOffset(), repair.rewrite(notes, losses, nowMs()));
  }

  /** Keeps a replay from writing the records of an earlier log of this name into the folder. */
  void forgetJournal(TopicIdPartition id, Path folder) throws IOException {
    directory.journal().forget(journalled(id, folder), Long.MAX_VALUE, 0);
  }

  JournalledLog journalled(TopicIdPartition id, Path folder) {
    return directory.journal().log(id.topicId(), folder.getFileName().toString());
  }
}
