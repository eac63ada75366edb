package io.barnabas.log.journal;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The journal's state for one log, which is identified by its topic ID and folder name. It outlives
 * the log's close for as long as the journal may have entries of that log.
 */
public final class JournalledLog {
  /**
   * The end of a log at the moment when the journal accepted bytes from it.
   *
   * @param bytes the total number of bytes appended since the log was opened
   * @param truncations the number of truncations since the log was opened
   */
  public record End(long offset, long bytes, long truncations) {}

  public interface Owner {
    /**
     * Notifies the log that its records up to this end are durable in the journal. That is void if
     * the log was truncated since.
     */
    void onDurableInJournal(End end);

    /** Asks the log to fsync its segments soon, if {@link #isFsyncRequested} still holds then. */
    void scheduleFsync();
  }

  final Uuid topicId;
  final String folder;
  final byte[] prefix;
  final IdleLogs.History history = new IdleLogs.History();

  private volatile @Nullable Owner owner;

  /**
   * The number of the log's newest journal entry, counted from 1. Written under the monitor of the
   * round queue.
   */
  private volatile long newestEntry;

  /**
   * The number of the newest entry that is fsynced in the log's segments. The entries up to it are
   * no longer needed.
   */
  private volatile long fsyncedEntry;

  /**
   * The sequence number of the newest durable round with an entry of this log. Only the thread with
   * the write turn changes it.
   */
  private volatile long newestRound;

  /**
   * The number of the log's newest entry that is durable in the journal. Only the thread with the
   * write turn changes it.
   */
  private volatile long writtenEntry;

  // The monitor of the round queue guards the following two fields.
  private long fillingRound = -1;
  private JournalRound.@Nullable Part part;

  /**
   * The number of the entry up to which the journal needs the log to be fsynced. Only the space
   * manager's thread changes it.
   */
  private volatile long requestedEntry;

  JournalledLog(Uuid topicId, String folder) {
    this.topicId = topicId;
    this.folder = folder;
    prefix = JournalEntry.encodePrefix(topicId, folder);
  }

  void open(Owner opened) {
    owner = opened;
  }

  void close() {
    owner = null;
  }

  @Nullable Owner owner() {
    return owner;
  }

  /**
   * Returns the number of the log's newest journal entry. An fsync of the segments that begins
   * after this call covers all entries up to it.
   */
  public long newestEntry() {
    return newestEntry;
  }

  /**
   * Records that the log's journal entries up to this number are no longer needed, because its
   * segments are fsynced or deleted.
   */
  void markFsynced(long entry) {
    if (entry > fsyncedEntry) {
      fsyncedEntry = entry;
    }
  }

  boolean isFsynced(long entry) {
    return fsyncedEntry >= entry;
  }

  /**
   * Records that an entry of this log was added to a round. The caller holds the monitor of the
   * round queue.
   */
  void onEntryAdded(JournalRound round, End end) {
    JournalRound.Part present = part;
    if (present == null || fillingRound != round.number()) {
      present = new JournalRound.Part(this, owner, end);
      part = present;
      fillingRound = round.number();
      round.add(present);
    }
    long entry = newestEntry + 1;
    newestEntry = entry;
    present.extend(entry, end);
  }

  void onEntryWritten(long entry, long round) {
    newestRound = round;
    writtenEntry = entry;
  }

  /**
   * Returns whether all of the log's journal entries are fsynced in its segments, or are no longer
   * needed.
   */
  boolean isFsynced() {
    return isFsynced(newestEntry);
  }

  /**
   * Returns whether a replay that begins at this round would find entries of the log, counting
   * those that are not written yet.
   */
  boolean isInJournalSince(long oldestRound) {
    return newestEntry > writtenEntry || newestRound >= oldestRound;
  }

  void requestFsyncUpTo(long entry) {
    if (entry > requestedEntry) {
      requestedEntry = entry;
    }
  }

  /** Returns whether the journal has requested an fsync that no completed fsync covers. */
  public boolean isFsyncRequested() {
    return !isFsynced(requestedEntry);
  }
}
