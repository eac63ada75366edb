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
 * Tells which batches of a log belong to aborted transactions, and which markers have no records
 * left. It must see all batches of a segment, in order. For one thread.
 */
final class CleanedTransactions {
  private final TransactionOutcomes outcomes;

  /** The numbers of the open transactions with batches in this segment, by their producers. */
  private final Map<Long, Integer> numbers = new HashMap<>();

  /** Producers whose open transaction has a batch. */
  private final Set<Long> seen = new HashSet<>();

  private long baseOffset;
  private int nextNumber;

  CleanedTransactions(TransactionOutcomes outcomes) {
    this.outcomes = outcomes;
  }

  /** Before the first batch of each segment. */
  void begin(Segment segment) {
    baseOffset = segment.baseOffset;
    numbers.clear();
    nextNumber = 0;
  }

  /** Whether a batch with records belongs to an aborted transaction. */
  boolean isAborted(RecordBatch batch) {
    if (!batch.isTransactional()) {
      return false;
    }
    seen.add(batch.producerId());
    int number = numbers.computeIfAbsent(batch.producerId(), id -> nextNumber++);
    return outcomes.isAborted(baseOffset, number);
  }

  /** Whether the transaction that a control batch ends has no batches left. */
  boolean endsNothing(RecordBatch control) {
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
