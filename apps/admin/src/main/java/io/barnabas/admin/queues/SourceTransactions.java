package io.barnabas.admin.queues;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.records.RecordLookup;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** Finds out from a source partition whether a record was aborted. Not thread-safe. */
final class SourceTransactions {
  enum Verdict {
    /** The record's transaction was committed, or the record was not in a transaction. */
    COMMITTED,
    ABORTED,
    /** The partition no longer has the record, or this user may not read it. */
    UNKNOWN
  }

  private final RecordLookup uncommitted;
  private final RecordLookup committed;
  private final Map<TopicPartition, Long> ends = new HashMap<>();
  private final Map<TopicPartition, Long> stableEnds = new HashMap<>();
  private final Set<String> unreadable = new HashSet<>();

  /** Creates the checker from a read_uncommitted and a read_committed reader. */
  SourceTransactions(RecordLookup uncommitted, RecordLookup committed) {
    this.uncommitted = uncommitted;
    this.committed = committed;
  }

  /**
   * Finds out whether the record at an offset was committed or aborted, by reading it at both
   * isolation levels.
   *
   * @throws AdminException if an open transaction hides the result for now
   */
  Verdict of(TopicPartition id, long offset) {
    if (unreadable.contains(id.topic())) {
      return Verdict.UNKNOWN;
    }
    try {
      return read(id, offset);
    } catch (TopicAuthorizationException e) {
      unreadable.add(id.topic());
      return Verdict.UNKNOWN;
    }
  }

  private Verdict read(TopicPartition id, long offset) {
    boolean isStable = offset < stableEnds.computeIfAbsent(id, committed::endOffset);
    if (isStable && committed.firstRecordInRange(id, offset, offset + 1).isPresent()) {
      return Verdict.COMMITTED;
    }
    long end = Math.min(offset + 1, ends.computeIfAbsent(id, uncommitted::endOffset));
    if (uncommitted.firstRecordInRange(id, offset, end).isEmpty()) {
      return Verdict.UNKNOWN;
    }
    if (!isStable) {
      throw new AdminException(
          ("Offset %s of %s is in or behind a transaction that is still open. Run the redrive"
                  + " again when that has ended.")
              .formatted(offset, id));
    }
    return Verdict.ABORTED;
  }
}
