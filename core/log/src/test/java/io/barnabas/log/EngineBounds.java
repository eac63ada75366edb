package io.barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogModel.Batch;
import io.barnabas.log.segment.CorruptLogException;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.Randomness;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The bounds within which a log must begin and end after any crash. They follow from the offsets
 * that the log has reported as fsynced, replicated or deleted.
 */
final class EngineBounds {
  private final LogModel model;
  private final Script script;

  /**
   * The offset below which all records are replicated. These are never truncated, and only these
   * are compacted.
   */
  private volatile long highWatermark;

  /** The offset below which all records are acknowledged and must survive every crash. */
  private volatile long safeEnd;

  /** The offset below which all records were fsynced in the log's own files. */
  private volatile long fsyncedEnd;

  /** The state of the journal that the next start finds. */
  private enum JournalState {
    WHOLE,
    DAMAGED,
    LOOKS_TORN
  }

  private JournalState journal = JournalState.WHOLE;

  /** Whether a truncation is lowering these offsets. */
  private volatile boolean truncating;

  /** The lowest offset at which the log may start. */
  private long safeStart;

  /**
   * The offset below which all records may be gone. A crash may bring such records back without
   * their leader epochs.
   */
  private long mayBeGone;

  /** The offset from which on no record was ever compacted. */
  private long whole;

  /**
   * Compaction keeps the last batch of each producer. It may have removed all batches below this
   * offset because of later ones that are truncated now.
   */
  private long producersFrom;

  /**
   * The batches that were being truncated when the machine crashed. The next crash can bring them
   * back.
   */
  private List<Batch> truncatedAway = List.of();

  /** The offset at which the log is being begun again, if it is. */
  private OptionalLong restart = OptionalLong.empty();

  EngineBounds(LogModel model, Script script) {
    this.model = model;
    this.script = script;
  }

  long highWatermark() {
    return highWatermark;
  }

  long safeEnd() {
    return safeEnd;
  }

  LogCheck.Limits limits(long clean) {
    return new LogCheck.Limits(whole, clean, mayBeGone, producersFrom);
  }

  /** The offset from which on batches are unchanged and their producers are known. */
  long whole() {
    return whole;
  }

  long producersFrom() {
    return producersFrom;
  }

  /**
   * The offset at which the log was being begun again when the machine crashed, if it still has its
   * old records.
   */
  OptionalLong restart() {
    return restart;
  }

  /**
   * Compares the bounds with a log that was just opened, and adapts them to the records that it was
   * allowed to lose.
   */
  void checkOpened(PartitionLog log) throws IOException {
    boolean wasTruncating = truncating;
    truncating = false;
    long start = log.view().logStartOffset();
    long end = log.view().logEndOffset();
    script.add("opened with %s to %s, safe to %s", start, end, safeEnd);
    boolean wasDamaged = hasDamagedJournal();
    allowForJournal(log);
    if (restart.isPresent() && start == end) {
      // It had come to that, or to where all that was there before is gone; not on disk, perhaps.
      return;
    }
    takeBack(log);
    assertThat(end).as("log end").isBetween(safeEnd, model.end());
    LogConfig config = log.config();
    boolean isLimited = config.retentionMs() >= 0 || config.retentionBytes() >= 0;
    if (isLimited && config.cleanupPolicy().contains("delete")) {
      mayBeGone = Math.max(mayBeGone, highWatermark);
    }
    assertThat(start).as("log start").isBetween(safeStart, mayBeGone);
    assertThat(log.recoveredHighWatermark())
        .as("high watermark")
        .isBetween(start, Math.max(start, Math.min(end, highWatermark)));
    if (restart.isEmpty()) {
      // Else what a kill seems to have left of it can still be more after a power loss.
      truncatedAway =
          wasTruncating
              ? model.batches().stream().filter(batch -> batch.baseOffset() >= end).toList()
              : List.of();
      truncatedTo(end);
    }
    if (wasDamaged && restart.isEmpty() && start == end && model.end() < end) {
      // The log's start was raised into a batch that only the damaged journal had.
      restartAt(end);
    }
  }

  /**
   * A round of the journal is damaged.
   *
   * @param looksTorn whether it is the newest, so that no start can tell it from a torn write
   */
  void journalDamaged(boolean looksTorn) {
    journal = looksTorn ? JournalState.LOOKS_TORN : JournalState.DAMAGED;
  }

  boolean hasDamagedJournal() {
    return journal != JournalState.WHOLE;
  }

  /** A log may report a loss only of replicated records that a damaged journal alone had. */
  void checkLoss(CorruptLogException loss) {
    script.add("lost: %s", loss);
    assertThat(hasDamagedJournal()).as("whether the journal is to blame for " + loss).isTrue();
    assertThat(loss.firstOffset())
        .as("first lost")
        .isGreaterThanOrEqualTo(Math.min(safeEnd, fsyncedEnd));
    assertThat(loss.lastOffset()).as("last lost").isLessThan(highWatermark);
  }

  /** Records that only a damaged journal had may be gone, if the directory admits the damage. */
  private void allowForJournal(PartitionLog log) {
    boolean isAdmitted = Samples.directory(log).deferredFsyncTopics().isEmpty();
    if (journal == JournalState.LOOKS_TORN || (journal == JournalState.DAMAGED && isAdmitted)) {
      safeEnd = Math.min(safeEnd, fsyncedEnd);
    }
    journal = JournalState.WHOLE;
  }

  private void takeBack(PartitionLog log) throws IOException {
    long next = safeEnd;
    for (RecordBatch batch :
        truncatedAway.isEmpty() ? List.<RecordBatch>of() : Compacted.batches(log)) {
      Optional<Batch> written = batch.baseOffset() < safeEnd ? Optional.empty() : gone(batch);
      if (written.isPresent() && !isKnown(batch, written.get())) {
        script.add("%s is there after all", written.get());
        // No batch is between the two.
        truncatedTo(next);
        model.add(written.get());
      }
      next = Math.max(next, batch.lastOffset() + 1);
    }
  }

  /** Two markers can be the same but for what the model calls their records. */
  private boolean isKnown(RecordBatch batch, Batch written) {
    return model.batches().stream()
        .filter(each -> each.baseOffset() == batch.baseOffset())
        .anyMatch(each ->
            each.equals(written)
                || (batch.isControlBatch()
                    && LogCheck.isHeaderOf(batch, each)
                    && each.marker().equals(written.marker())));
  }

  private Optional<Batch> gone(RecordBatch batch) {
    return truncatedAway.stream()
        .filter(each -> each.baseOffset() == batch.baseOffset())
        .filter(each -> LogCheck.isHeaderOf(batch, each))
        .findFirst();
  }

  /** Takes the offset below which the log reports all records as fsynced. */
  void acknowledged(PartitionLog log) {
    if (!truncating) {
      boolean all = log.config().flushMessages() == 1;
      safeEnd = Math.max(safeEnd, all ? log.acknowledgedEnd() : log.durableEnd());
      fsyncedEnd = log.durableEnd();
    }
  }

  /** Others have some of what is safe here. */
  void replicate(Randomness random) {
    long more = Math.min(safeEnd, model.end()) - highWatermark;
    if (more > 0) {
      long most = highWatermark + 1 + random.nextInt((int) more);
      highWatermark = Math.max(highWatermark, model.endIfTruncated(most));
      script.add("high watermark %s", highWatermark);
    }
  }

  /** Neither the last file is compacted, which begins there, nor what is not replicated. */
  void raiseWhole(long activeBase) {
    whole = Math.max(whole, Math.min(activeBase, highWatermark));
  }

  /** The log has no records from an offset on any more. */
  private void truncatedTo(long end) {
    if (end < model.end()) {
      producersFrom = Math.min(Math.max(producersFrom, whole), end);
    }
    model.cut(end);
    whole = Math.min(whole, end);
    safeEnd = Math.min(safeEnd, end);
    highWatermark = Math.min(highWatermark, end);
    mayBeGone = Math.min(mayBeGone, end);
  }

  /** A truncation that may fail. */
  interface Cut {
    void run() throws IOException;
  }

  /**
   * The log is truncated.
   *
   * @param end of the log after that
   */
  void cut(PartitionLog log, long end, Cut cut) throws IOException {
    long before = safeEnd;
    lower(log, Math.min(safeEnd, end), before, cut);
    truncatedTo(end);
  }

  /** All records go, and the next one gets this offset. */
  void restart(PartitionLog log, long offset, Cut cut) throws IOException {
    long before = safeEnd;
    restart = OptionalLong.of(offset);
    safeStart = Math.min(offset, safeStart);
    mayBeGone = Math.max(mayBeGone, offset);
    lower(log, safeStart, before, cut);
    restart = OptionalLong.empty();
    restartAt(offset);
  }

  private void lower(PartitionLog log, long end, long before, Cut cut) throws IOException {
    truncating = true;
    safeEnd = end;
    boolean done = false;
    try {
      cut.run();
      done = true;
    } finally {
      // After a failure some records may be gone, though the log still reports them.
      truncating = !log.isUsable();
      if (!done && !truncating) {
        safeEnd = before;
        restart = OptionalLong.empty();
      }
    }
  }

  private void restartAt(long offset) {
    model.restartAt(offset);
    highWatermark = offset;
    safeStart = offset;
    mayBeGone = offset;
    whole = offset;
    producersFrom = offset;
    safeEnd = offset;
  }

  /**
   * Records are deleted up to an offset.
   *
   * @param durably whether the deletion must survive a crash once the log has confirmed it
   */
  void delete(PartitionLog log, long to, boolean durably) throws IOException {
    mayBeGone = Math.max(mayBeGone, to);
    long start = durably ? log.deleteRecordsBefore(to) : log.raiseStartOffset(to);
    assertThat(start).as("start").isGreaterThanOrEqualTo(to);
    safeStart = durably ? Math.max(safeStart, to) : safeStart;
  }

  /**
   * All appended records are on disk.
   *
   * @param hasRoom whether the disk had space, so that the log's start is on disk, too
   */
  void closed(PartitionLog log, boolean hasRoom) {
    long start = log.view().logStartOffset();
    safeEnd = model.end();
    safeStart = hasRoom ? start : safeStart;
  }

  /** All records of the log are on disk, also those that no flush had fsynced. */
  void allIsSafe() {
    safeEnd = model.end();
  }
}
