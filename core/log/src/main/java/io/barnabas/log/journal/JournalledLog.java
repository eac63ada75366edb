package io.barnabas.log.journal;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * One log as the journal knows it, by its topic and the name of its folder. It stays known after it
 * is closed, for as long as the journal may have entries of it.
 */
public final class JournalledLog {
  /**
   * Where a log ended when the journal took bytes of it.
   *
   * @param bytes how many had ever been appended
   * @param truncations how often something had been truncated
   */
  public record End(long offset, long bytes, long truncations) {}

  public interface Owner {
    /** All records up to this end are on the disk, unless the log was truncated since. */
    void journalled(End end);

    /** Has the log's files fsynced soon, because the journal needs the space. */
    void fsyncSoon();
  }

  final Uuid topicId;
  final String folder;
  final byte[] prefix;

  private volatile @Nullable Owner owner;

  /** The number of its newest entry, counted from 1. Written under the journal's monitor. */
  private volatile long newestEntry;

  /** The entries up to this one are not needed: the log's own files have them on the disk. */
  private volatile long fsyncedEntry;

  /** The newest round on the disk with an entry of it. Written by the thread that writes. */
  private volatile long newestRound;

  /** The newest entry on the disk. Written by the thread that writes. */
  private volatile long writtenEntry;

  // Under the journal's monitor.
  private long fillingRound = -1;
  private JournalRound.@Nullable Part part;

  /** Only the keeper's thread uses it. */
  private long seenEntry;

  JournalledLog(Uuid topicId, String folder) {
    this.topicId = topicId;
    this.folder = folder;
    prefix = JournalEntry.prefix(topicId, folder);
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

  /** The newest entry: if the log's files are fsynced after this call, they have all up to it. */
  public long newestEntry() {
    return newestEntry;
  }

  /** The log's own files have this entry and all before on the disk, or they are not wanted. */
  void fsynced(long entry) {
    if (entry > fsyncedEntry) {
      fsyncedEntry = entry;
    }
  }

  boolean isFsynced(long entry) {
    return fsyncedEntry >= entry;
  }

  /** Under the monitor: an entry was added to a round. */
  void added(JournalRound round, End end) {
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

  void written(long entry, long round) {
    newestRound = round;
    writtenEntry = entry;
  }

  /** Whether the log's own files have all of it, or it is not wanted. */
  boolean isFsynced() {
    return isFsynced(newestEntry);
  }

  /** Whether a replay would find entries of it that begins with this round. */
  boolean isInJournalSince(long oldestRound) {
    return newestEntry > writtenEntry || newestRound >= oldestRound;
  }

  /** Whether the log has entries to be fsynced, and got none since the last call. */
  boolean isIdle() {
    long newest = newestEntry;
    boolean isIdle = newest == seenEntry && !isFsynced(newest);
    seenEntry = newest;
    return isIdle;
  }
}
