package io.barnabas.log.producer;

import io.barnabas.log.batch.BatchFormat;
import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.LeaderEpoch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.TransactionCoordinatorFencedException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/**
 * The last batches of each producer and its open transaction. They tell a repeated batch from a new
 * one, and show gaps. Used under the log's lock.
 */
public final class ProducerStates {
  private final ProducersById producers = new ProducersById();
  private final ProducerMemory memory;
  private OpenTransactions open = new OpenTransactions();

  /** The {@link LeaderEpoch era} in which the producers have their ids. */
  private int era;

  /** Whether a producer was seen since the last {@link #takeNewTimes}. */
  private boolean hasNewTimes;

  /** Knows no producer yet. The name is for messages. */
  public ProducerStates(HeapBudget.Account heap, String name) {
    memory = new ProducerMemory(producers, heap, name);
  }

  public record Written(int firstSequence, int lastSequence, long firstOffset, long lastOffset) {}

  /**
   * The end of a producer's records.
   *
   * @param offset of its last record; -1 if unknown
   */
  public record Last(short epoch, long offset) {}

  /** Forgets the producers of another era, because their ids may be given out again in this one. */
  public void enterEraOf(int leaderEpoch) {
    if (LeaderEpoch.eraOf(leaderEpoch) != era) {
      era = LeaderEpoch.eraOf(leaderEpoch);
      memory.forget(p -> !p.hasOpenTransaction());
    }
  }

  /** The batch that this one repeats, if it is one of its producer's last five. */
  public @Nullable Written duplicateOf(ByteBuffer buffer, int at) {
    Producer producer = producers.get(buffer.getLong(at + BatchFormat.PRODUCER_ID));
    if (producer == null || producer.epoch() != buffer.getShort(at + BatchFormat.PRODUCER_EPOCH)) {
      return null;
    }
    int first = buffer.getInt(at + BatchFormat.BASE_SEQUENCE);
    return producer.batch(first, BatchFormat.lastSequence(buffer, at));
  }

  /** As {@code PartitionLog.guard}. */
  public VerificationGuard guard(
      TransactionStart start, int leaderEpoch, long endOffset, long nowMs) {
    long id = start.producerId();
    Producer producer = producers.get(id);
    checkEpoch(id, start.producerEpoch(), producer);
    if (isUnknown(producer)) {
      memory.noteFirstSequence(id, start.sequence(), nowMs);
    }
    boolean isOpen = producer != null && producer.isInTransaction(start.producerEpoch());
    return new VerificationGuard(start, this, leaderEpoch, endOffset, isOpen);
  }

  /** Whether a producer has an epoch here, and so its sequences are checked. */
  public boolean knows(long producerId) {
    return !isUnknown(producers.get(producerId));
  }

  private static boolean isUnknown(@Nullable Producer producer) {
    return producer == null || producer.epoch() < 0;
  }

  /** Refuses a client's batch if its producer is new, and the log has no heap for another one. */
  public void checkCapacity(ByteBuffer buffer, int at, long nowMs) {
    if (producers.get(buffer.getLong(at + BatchFormat.PRODUCER_ID)) == null) {
      memory.checkCapacity(nowMs);
    }
  }

  /** Refuses a batch of an earlier epoch of its producer. */
  public void checkEpoch(ByteBuffer buffer, int at) {
    long id = buffer.getLong(at + BatchFormat.PRODUCER_ID);
    checkEpoch(id, buffer.getShort(at + BatchFormat.PRODUCER_EPOCH), producers.get(id));
  }

  private static void checkEpoch(long id, short epoch, @Nullable Producer producer) {
    if (producer != null && epoch < producer.epoch()) {
      throw new InvalidProducerEpochException(
          "Epoch of producer %s is %s, which is smaller than the last seen epoch %s"
              .formatted(id, epoch, producer.epoch()));
    }
  }

  /** Refuses a client's batch that is not the next one of its producer. */
  public void checkSequence(ByteBuffer buffer, int at, Optional<VerificationGuard> guard) {
    long id = buffer.getLong(at + BatchFormat.PRODUCER_ID);
    Producer producer = producers.get(id);
    int first = buffer.getInt(at + BatchFormat.BASE_SEQUENCE);
    if (producer == null || isUnknown(producer)) {
      guard.ifPresent(asked -> checkFirstSequence(asked.start, first));
      return;
    }
    short epoch = buffer.getShort(at + BatchFormat.PRODUCER_EPOCH);
    int last = epoch == producer.epoch() ? producer.lastSequence() : -1;
    boolean next = first == last + 1L || (first == 0 && last == Integer.MAX_VALUE);
    if (!next) {
      throw outOfOrder(id, first, last);
    }
  }

  /**
   * Refuses records of a transaction whose earlier records are missing: their verification failed,
   * and the producer will repeat them. A transaction with its own epoch begins with sequence 0. The
   * last sequence of another producer may be forgotten.
   */
  private void checkFirstSequence(TransactionStart start, int first) {
    int expected = start.hasOwnEpoch() ? 0 : memory.firstSequence(start.producerId(), first);
    if (first > expected) {
      throw outOfOrder(start.producerId(), first, expected - 1);
    }
  }

  private static OutOfOrderSequenceException outOfOrder(long id, int first, int last) {
    return new OutOfOrderSequenceException(
        "Out of order sequence number for producer %s: %s (incoming), %s (current end)"
            .formatted(id, first, last));
  }

  /**
   * Refuses records without a transaction from a producer that is in one, and records that begin a
   * transaction which its coordinator has not confirmed.
   *
   * @throws InvalidTxnStateException if the records are refused
   * @throws NotLeaderOrFollowerException if a new leader epoch has begun since the guard was given.
   *     The producer repeats the batch, and the coordinator is asked again
   */
  public void checkTransaction(
      ByteBuffer buffer, int at, Optional<VerificationGuard> guard, int leaderEpoch) {
    long id = buffer.getLong(at + BatchFormat.PRODUCER_ID);
    short epoch = buffer.getShort(at + BatchFormat.PRODUCER_EPOCH);
    Producer producer = producers.get(id);
    if ((BatchFormat.attributes(buffer, at) & BatchFormat.TRANSACTIONAL) == 0) {
      if (producer != null && producer.hasOpenTransaction()) {
        throw new InvalidTxnStateException(
            "Producer %s has a transaction open since offset %s, and wrote records without one"
                .formatted(id, producer.transactionStart()));
      }
    } else if (producer == null || !producer.isInTransaction(epoch)) {
      if (guard.isPresent() && !guard.get().isOfEpoch(this, leaderEpoch)) {
        throw new NotLeaderOrFollowerException(
            "A new leader epoch began before the records could be appended");
      }
      long marker = producer == null ? -1 : producer.markerOffset();
      if (guard.isEmpty() || !guard.get().covers(id, epoch, marker)) {
        throw new InvalidTxnStateException(
            "The transaction of producer %s does not have this partition".formatted(id));
      }
    }
  }

  /**
   * Refuses a late marker: one from before the latest epoch of the producer or of its coordinator.
   *
   * @param transactionVersion from 2 on each transaction ends with a new epoch, so that its marker
   *     can never end the next transaction. The marker may be repeated until the next one begins.
   *     Transactions in the greatest epoch share it
   * @return whether the marker repeats the producer's last one, so that it need not be written
   */
  public boolean checkMarker(ByteBuffer buffer, int at, int transactionVersion) {
    long id = buffer.getLong(at + BatchFormat.PRODUCER_ID);
    Producer producer = producers.get(id);
    EndTransactionMarker marker = marker(buffer, at);
    if (producer == null || marker == null) {
      return false;
    }
    short epoch = buffer.getShort(at + BatchFormat.PRODUCER_EPOCH);
    boolean isOfEarlier =
        transactionVersion >= 2 && epoch != Short.MAX_VALUE && producer.isInTransaction(epoch);
    if (epoch < producer.epoch() || isOfEarlier) {
      throw new InvalidProducerEpochException(
          "A marker for producer %s has the epoch %s, and the last one seen is %s"
              .formatted(id, epoch, producer.epoch()));
    }
    if (marker.coordinatorEpoch() < producer.coordinatorEpoch()) {
      throw new TransactionCoordinatorFencedException(
          "A marker for producer %s is from the coordinator's epoch %s, and the last one seen is %s"
              .formatted(id, marker.coordinatorEpoch(), producer.coordinatorEpoch()));
    }
    return transactionVersion >= 2 && epoch == producer.epoch() && !producer.hasOpenTransaction();
  }

  /** The marker in a control batch; null if compaction has emptied the batch. */
  static @Nullable EndTransactionMarker marker(ByteBuffer buffer, int at) {
    Iterator<Record> records =
        MemoryRecords.readableRecords(buffer.slice(at, BatchFormat.size(buffer, at)))
            .records()
            .iterator();
    return records.hasNext() ? EndTransactionMarker.deserialize(records.next()) : null;
  }

  /**
   * Notes a batch that was written to the log.
   *
   * @param buffer has the whole batch if it is a marker, else at least its header
   * @return the transaction that the batch aborts; null if there is none
   */
  public @Nullable AbortedTransaction note(ByteBuffer buffer, int at, long nowMs) {
    long id = buffer.getLong(at + BatchFormat.PRODUCER_ID);
    if (id < 0) {
      return null;
    }
    if ((BatchFormat.attributes(buffer, at) & BatchFormat.CONTROL) == 0) {
      // The first markers of an era may still end the transactions of the one before.
      enterEraOf(buffer.getInt(at + BatchFormat.LEADER_EPOCH));
    }
    Producer known = producers.get(id);
    long bytesBefore = known == null ? 0 : known.heapBytes();
    Producer producer = known == null ? producers.add(new Producer(id)) : known;
    AbortedTransaction aborted = note(producer, buffer, at, nowMs);
    hasNewTimes = true;
    memory.changed(producer, bytesBefore, nowMs);
    return aborted;
  }

  private @Nullable AbortedTransaction note(
      Producer producer, ByteBuffer buffer, int at, long nowMs) {
    short epoch = buffer.getShort(at + BatchFormat.PRODUCER_EPOCH);
    producer.wrote(epoch, buffer.getLong(at + BatchFormat.MAX_TIMESTAMP), nowMs);
    int attributes = BatchFormat.attributes(buffer, at);
    if ((attributes & BatchFormat.CONTROL) != 0) {
      return end(producer, marker(buffer, at), BatchFormat.lastOffset(buffer, at));
    }
    long firstOffset = BatchFormat.baseOffset(buffer, at);
    producer.add(
        new Written(
            buffer.getInt(at + BatchFormat.BASE_SEQUENCE),
            BatchFormat.lastSequence(buffer, at),
            firstOffset,
            BatchFormat.lastOffset(buffer, at)));
    if ((attributes & BatchFormat.TRANSACTIONAL) != 0 && !producer.hasOpenTransaction()) {
      open.begin(producer, firstOffset);
    }
    return null;
  }

  private @Nullable AbortedTransaction end(
      Producer producer, @Nullable EndTransactionMarker marker, long offset) {
    long start = producer.transactionStart();
    producer.wroteMarker(marker, offset);
    if (start < 0) {
      return null;
    }
    open.end(producer, offset);
    return marker != null && marker.controlType() == ControlRecordType.ABORT
        ? new AbortedTransaction(
            producer.id, start, offset, Math.min(firstOpenTransaction(), offset + 1))
        : null;
  }

  public void clear() {
    memory.clear();
    era = 0;
    open = new OpenTransactions();
  }

  public boolean hasUnstable() {
    return open.hasUnstable();
  }

  /**
   * The transactions that are open or have a marker at or above the replicated end. Forgets the
   * others.
   */
  public UnstableTransactions unstable(long replicatedEnd) {
    return open.unstable(replicatedEnd);
  }

  public void expire(long nowMs, long expirationMs) {
    memory.forget(p -> !p.hasOpenTransaction() && nowMs - p.lastSeenMs() >= expirationMs);
    memory.limit(nowMs);
  }

  public long heapBytes() {
    return memory.bytes();
  }

  /** When each producer was last seen. The log ends at this offset, in this leader epoch. */
  public ProducerTimes times(long endOffset, int lastEpoch) {
    return ProducerTimes.of(producers.all(), endOffset, lastEpoch);
  }

  /** Whether {@link #times} has changed since the last call. */
  public boolean takeNewTimes() {
    boolean had = hasNewTimes;
    hasNewTimes = false;
    return had;
  }

  /** Has the next {@link #takeNewTimes} say yes, because the times are not in their file. */
  public void timesUnsaved() {
    hasNewTimes = true;
  }

  /**
   * After a load, gives the producers their earlier times unless they have written since. Forgets
   * those that were forgotten then. An open transaction counts as just seen.
   *
   * @param snapshotOffset of the snapshot that was loaded
   */
  public void restore(ProducerTimes times, long snapshotOffset) {
    Set<Producer> forgotten = new HashSet<>();
    hasNewTimes = false;
    for (Producer p : producers.all()) {
      long last = p.mayHaveLaterMarker() ? snapshotOffset - 1 : -1;
      if (Math.max(last, p.lastKnownOffset()) >= times.endOffset()) {
        hasNewTimes = true;
      } else if (!p.hasOpenTransaction()) {
        times.lastSeenMs(p.id).ifPresentOrElse(p::seenNoLaterThan, () -> forgotten.add(p));
      }
    }
    memory.forget(forgotten::contains);
  }

  public List<ActiveProducer> active() {
    return producers.all().stream().map(Producer::describe).toList();
  }

  /** The open transactions whose producers have written nothing since a time. */
  public List<IdleTransaction> silent(long sinceMs, int leaderEpoch, long endOffset) {
    List<IdleTransaction> silent = new ArrayList<>();
    for (Producer p : producers.all()) {
      if (p.hasOpenTransaction() && p.lastSeenMs() <= sinceMs) {
        TransactionStart start = new TransactionStart(p.id, p.epoch(), 0, false);
        silent.add(p.silent(new VerificationGuard(start, this, leaderEpoch, endOffset, true)));
      }
    }
    return silent;
  }

  /**
   * Refuses a marker for a silent transaction that has gone on or ended.
   *
   * @throws InvalidTxnStateException if it has
   */
  public void checkIdle(VerificationGuard guard, int leaderEpoch) {
    Producer producer = producers.get(guard.start.producerId());
    if (producer == null
        || !producer.isInTransaction(guard.start.producerEpoch())
        || !guard.isOfEpoch(this, leaderEpoch)
        || !guard.isAfter(producer.lastOffset())) {
      throw new InvalidTxnStateException(
          "The transaction of producer %s is no longer idle".formatted(guard.start.producerId()));
    }
  }

  /** The end of each producer's records. */
  public Map<Long, Last> last() {
    Map<Long, Last> last = new HashMap<>();
    producers.all().forEach(p -> last.put(p.id, new Last(p.epoch(), p.lastOffset())));
    return last;
  }

  /** The first offset of a transaction that has not ended; Long.MAX_VALUE if there is none. */
  public long firstOpenTransaction() {
    return open.firstOffset();
  }

  public ByteBuffer snapshot() {
    return ProducerSnapshot.write(producers.all(), era);
  }

  /** Loads a snapshot; false if it is corrupt. */
  public boolean load(ByteBuffer file, long nowMs) {
    clear();
    boolean isIntact =
        ProducerSnapshot.read(
            file,
            nowMs,
            loaded -> {
              hasNewTimes = true;
              memory.changed(producers.add(loaded), 0, nowMs);
            });
    producers.all().stream()
        .filter(Producer::hasOpenTransaction)
        .sorted(Comparator.comparingLong(Producer::transactionStart))
        .forEachOrdered(p -> open.begin(p, p.transactionStart()));
    era = isIntact ? ProducerSnapshot.era(file) : 0;
    return isIntact;
  }

  /** Whether {@link #load} would take a snapshot. */
  public static boolean isIntact(ByteBuffer snapshot) {
    return ProducerSnapshot.read(snapshot.slice(), 0, _ -> {});
  }

  /** The first offsets of a snapshot's open transactions by producer; empty if it is corrupt. */
  public static Optional<SequencedMap<Long, Long>> openTransactionsOf(ByteBuffer snapshot) {
    return ProducerSnapshot.openTransactions(snapshot.slice());
  }
}
