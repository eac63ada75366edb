package io.barnabas.log.compaction;

import io.barnabas.log.segment.Segment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Tracks transactions during compaction, to tell which batches were aborted and which markers have
 * no records left. It must be given all batches of a segment, in order. Not thread-safe.
 */
final class CleanedTransactions {
  private final TransactionOutcomes outcomes;

  /**
   * For each producer with an open transaction, that transaction's number within the current
   * segment, as {@code TransactionOutcomes} counts them.
   */
  private final Map<Long, Integer> numbers = new HashMap<>();

  /** The IDs of the producers whose open transaction has had a batch so far. */
  private final Set<Long> seen = new HashSet<>();

  private long baseOffset;
  private int nextNumber;

  CleanedTransactions(TransactionOutcomes outcomes) {
    this.outcomes = outcomes;
  }

  /**
   * Resets the numbering of transactions. Must be called before the first batch of each segment.
   */
  void beginSegment(Segment segment) {
    baseOffset = segment.baseOffset;
    numbers.clear();
    nextNumber = 0;
  }

  /** Registers a data batch, and returns whether it belongs to an aborted transaction. */
  boolean isAborted(RecordBatch batch) {
    if (!batch.isTransactional()) {
      return false;
    }
    seen.add(batch.producerId());
    int number = numbers.computeIfAbsent(batch.producerId(), id -> nextNumber++);
    return outcomes.isAborted(batch, baseOffset, number);
  }

  /**
   * Registers a control batch, and returns whether the transaction that it ends has no data batches
   * left.
   */
  boolean endsEmptyTransaction(RecordBatch control) {
    if (control.isTransactional()) {
      numbers.remove(control.producerId());
    }
    Iterator<Record> records = control.iterator();
    if (!records.hasNext()) {
      // An earlier compaction has emptied the batch.
      return true;
    }
    ControlRecordType type = ControlRecordType.parse(records.next().key());
    if (type != ControlRecordType.ABORT && type != ControlRecordType.COMMIT) {
      return false;
    }
    return !seen.remove(control.producerId());
  }
}
