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
 * The last batches and the open transaction of each producer of a log. This state detects duplicate
 * batches, gaps in sequence numbers and fenced producers. Guarded by the log's lock.
 */
public final class ProducerStates {
  private final ProducersById producers = new ProducersById();
  private final ProducerMemory memory;
  private OpenTransactions open = new OpenTransactions();

  /** The {@link LeaderEpoch era} in which the current producers' IDs are valid. */
  private int era;

  /**
   * Whether a producer's last-seen time has changed since the last {@link
   * #getAndClearTimesChanged}.
   */
  private boolean hasNewTimes;

  /** Creates a state without producers. The name identifies the partition in messages. */
  public ProducerStates(HeapBudget.Account heap, String name) {
    memory = new ProducerMemory(producers, heap, name);
  }

  public record Written(int firstSequence, int lastSequence, long firstOffset, long lastOffset) {}

  /**
   * The producer epoch and the position of a producer's last batch.
   *
   * @param offset the offset of the producer's last record, or -1 if unknown
   */
  public record Last(short epoch, long offset) {}

  /**
   * Switches to the era of a leader epoch. If the era changes, producers without an open
   * transaction are forgotten, because their IDs may be assigned again.
   */
  public void enterEraOf(int leaderEpoch) {
    if (LeaderEpoch.eraOf(leaderEpoch) != era) {
      era = LeaderEpoch.eraOf(leaderEpoch);
      memory.removeProducers(p -> !p.hasOpenTransaction());
    }
  }

  /**
   * Returns the earlier batch that this batch duplicates, if that is among its producer's last
   * five, and otherwise null.
   */
  public @Nullable Written duplicateOf(ByteBuffer buffer, int at) {
    Producer producer = producers.get(buffer.getLong(at + BatchFormat.PRODUCER_ID));
    if (producer == null || producer.epoch() != buffer.getShort(at + BatchFormat.PRODUCER_EPOCH)) {
      return null;
    }
    int first = buffer.getInt(at + BatchFormat.BASE_SEQUENCE);
    return producer.findBatch(first, BatchFormat.lastSequence(buffer, at));
  }

  /**
   * Checks a transactional producer's epoch, and returns the guard for its append. The guard tells
   * whether the transaction coordinator must first confirm the partition.
   */
  public VerificationGuard beginTransactionVerification(
      TransactionStart start, int leaderEpoch, long endOffset, long nowMs) {
    long id = start.producerId();
    Producer producer = producers.get(id);
    checkEpoch(id, start.producerEpoch(), producer);
    if (isUnknown(producer)) {
      memory.recordFirstSequence(id, start.sequence(), nowMs);
    }
    boolean isOpen = producer != null && producer.isInTransaction(start.producerEpoch());
    return new VerificationGuard(start, this, leaderEpoch, endOffset, isOpen);
  }

  /**
   * Returns whether the log has an epoch for a producer, and therefore checks its sequence numbers.
   */
  public boolean knowsProducer(long producerId) {
    return !isUnknown(producers.get(producerId));
  }

  private static boolean isUnknown(@Nullable Producer producer) {
    return producer == null || producer.epoch() < 0;
  }

  /**
   * Refuses a client's batch if its producer is new and the log's heap budget has no space for
   * another producer.
   */
  public void checkCapacity(ByteBuffer buffer, int at, long nowMs) {
    if (producers.get(buffer.getLong(at + BatchFormat.PRODUCER_ID)) == null) {
      memory.checkCapacity(nowMs);
    }
  }

  /** Refuses a batch whose producer epoch is below the latest that the log has seen. */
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

  /**
   * Refuses a client's batch whose first sequence number does not follow its producer's last batch.
   */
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
   * Refuses an unknown producer's transactional batch if earlier batches are missing, because their
   * verification failed and the producer will retry them. A transaction with its own epoch must
   * begin at sequence 0. For other producers the last sequence may have expired, so the lowest
   * sequence that was attempted counts.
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
   * Refuses a non-transactional batch from a producer with an open transaction, and a batch that
   * begins a transaction which its coordinator has not confirmed.
   *
   * @throws InvalidTxnStateException if the batch is refused
   * @throws NotLeaderOrFollowerException if a new leader epoch has begun since the guard was
   *     created. The producer then retries, and the coordinator is asked again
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
      if (guard.isPresent() && !guard.get().isFromSameLeadership(this, leaderEpoch)) {
        throw new NotLeaderOrFollowerException(
            "A new leader epoch began before the records could be appended");
      }
      long marker = producer == null ? -1 : producer.markerOffset();
      if (guard.isEmpty() || !guard.get().confirmsTransaction(id, epoch, marker)) {
        throw new InvalidTxnStateException(
            "The transaction of producer %s does not have this partition".formatted(id));
      }
    }
  }

  /**
   * Refuses a transaction marker whose producer epoch or coordinator epoch is outdated.
   *
   * @param transactionVersion from 2 on, each transaction ends with a new producer epoch, so its
   *     marker can never end the next transaction. The marker may be repeated until the next
   *     transaction begins. Transactions in the highest possible epoch share that epoch
   * @return whether the marker duplicates the producer's last marker, so that it need not be
   *     written
   */
  public boolean checkMarker(ByteBuffer buffer, int at, int transactionVersion) {
    long id = buffer.getLong(at + BatchFormat.PRODUCER_ID);
    Producer producer = producers.get(id);
    EndTransactionMarker marker = parseMarker(buffer, at);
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

  /**
   * Parses the transaction marker in a control batch. Returns null if compaction has emptied the
   * batch.
   */
  static @Nullable EndTransactionMarker parseMarker(ByteBuffer buffer, int at) {
    Iterator<Record> records =
        MemoryRecords.readableRecords(buffer.slice(at, BatchFormat.size(buffer, at)))
            .records()
            .iterator();
    return records.hasNext() ? EndTransactionMarker.deserialize(records.next()) : null;
  }

  /**
   * Updates the producer state for a batch that was written to the log.
   *
   * @param buffer contains the whole batch if it is a marker, and otherwise at least its header
   * @return the transaction that the batch aborts, or null if there is none
   */
  public @Nullable AbortedTransaction recordBatch(ByteBuffer buffer, int at, long nowMs) {
    long id = buffer.getLong(at + BatchFormat.PRODUCER_ID);
    if (id < 0) {
      return null;
    }
    if ((BatchFormat.attributes(buffer, at) & BatchFormat.CONTROL) == 0) {
      // Only data batches switch the era, because the first markers of an era may still end
      // transactions of the previous era.
      enterEraOf(buffer.getInt(at + BatchFormat.LEADER_EPOCH));
    }
    Producer known = producers.get(id);
    long bytesBefore = known == null ? 0 : known.heapBytes();
    Producer producer = known == null ? producers.add(new Producer(id)) : known;
    AbortedTransaction aborted = recordBatch(producer, buffer, at, nowMs);
    hasNewTimes = true;
    memory.onProducerChanged(producer, bytesBefore, nowMs);
    return aborted;
  }

  private @Nullable AbortedTransaction recordBatch(
      Producer producer, ByteBuffer buffer, int at, long nowMs) {
    short epoch = buffer.getShort(at + BatchFormat.PRODUCER_EPOCH);
    producer.recordWrite(epoch, buffer.getLong(at + BatchFormat.MAX_TIMESTAMP), nowMs);
    int attributes = BatchFormat.attributes(buffer, at);
    if ((attributes & BatchFormat.CONTROL) != 0) {
      return applyMarker(producer, parseMarker(buffer, at), BatchFormat.lastOffset(buffer, at));
    }
    long firstOffset = BatchFormat.baseOffset(buffer, at);
    producer.addBatch(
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

  private @Nullable AbortedTransaction applyMarker(
      Producer producer, @Nullable EndTransactionMarker marker, long offset) {
    long start = producer.transactionStart();
    producer.recordMarker(marker, offset);
    if (start < 0) {
      return null;
    }
    open.end(producer, offset);
    return marker != null && marker.controlType() == ControlRecordType.ABORT
        ? new AbortedTransaction(
            producer.id, start, offset, Math.min(firstOpenTransactionOffset(), offset + 1))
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
   * Returns the transactions that are open or whose marker is not below the high watermark {@code
   * replicatedEnd}. Older markers are dropped.
   */
  public UnstableTransactions unstableTransactions(long replicatedEnd) {
    return open.unstableTransactions(replicatedEnd);
  }

  public void expireIdleProducers(long nowMs, long expirationMs) {
    memory.removeProducers(p -> !p.hasOpenTransaction() && nowMs - p.lastSeenMs() >= expirationMs);
    memory.enforceLimit(nowMs);
  }

  public long heapBytes() {
    return memory.bytes();
  }

  /**
   * Returns each producer's last-seen time, labelled with the log's current end offset and last
   * leader epoch.
   */
  public ProducerTimes lastSeenTimes(long endOffset, int lastEpoch) {
    return ProducerTimes.of(producers.all(), endOffset, lastEpoch);
  }

  /**
   * Returns whether any producer's last-seen time has changed since the last call, and clears that
   * flag.
   */
  public boolean getAndClearTimesChanged() {
    boolean had = hasNewTimes;
    hasNewTimes = false;
    return had;
  }

  /**
   * Marks the producers' last-seen times as not saved, so that the next {@link
   * #getAndClearTimesChanged} returns true.
   */
  public void markTimesUnsaved() {
    hasNewTimes = true;
  }

  /**
   * Restores the producers' saved last-seen times after a load, unless they have written since.
   * Producers that had already expired when the times were saved are removed. A producer with an
   * open transaction counts as just seen.
   *
   * @param snapshotOffset the offset of the snapshot that was loaded
   */
  public void restoreLastSeenTimes(ProducerTimes times, long snapshotOffset) {
    Set<Producer> forgotten = new HashSet<>();
    hasNewTimes = false;
    for (Producer p : producers.all()) {
      long last = p.mayHaveLaterMarker() ? snapshotOffset - 1 : -1;
      if (Math.max(last, p.lastKnownOffset()) >= times.endOffset()) {
        hasNewTimes = true;
      } else if (!p.hasOpenTransaction()) {
        times.lastSeenMs(p.id).ifPresentOrElse(p::lowerLastSeenMs, () -> forgotten.add(p));
      }
    }
    memory.removeProducers(forgotten::contains);
  }

  public List<ActiveProducer> activeProducers() {
    return producers.all().stream().map(Producer::describe).toList();
  }

  /** Returns the open transactions whose producers have written nothing since the given time. */
  public List<IdleTransaction> idleTransactions(long sinceMs, int leaderEpoch, long endOffset) {
    List<IdleTransaction> silent = new ArrayList<>();
    for (Producer p : producers.all()) {
      if (p.hasOpenTransaction() && p.lastSeenMs() <= sinceMs) {
        TransactionStart start = new TransactionStart(p.id, p.epoch(), 0, false);
        silent.add(
            p.asIdleTransaction(new VerificationGuard(start, this, leaderEpoch, endOffset, true)));
      }
    }
    return silent;
  }

  /**
   * Checks that a transaction is still open and has been idle since the guard was created, before a
   * marker ends it.
   *
   * @throws InvalidTxnStateException if the transaction has continued or ended
   */
  public void checkStillIdle(VerificationGuard guard, int leaderEpoch) {
    Producer producer = producers.get(guard.start.producerId());
    if (producer == null
        || !producer.isInTransaction(guard.start.producerEpoch())
        || !guard.isFromSameLeadership(this, leaderEpoch)
        || !guard.wasCreatedAfter(producer.lastOffset())) {
      throw new InvalidTxnStateException(
          "The transaction of producer %s is no longer idle".formatted(guard.start.producerId()));
    }
  }

  /** Returns the epoch and the last offset of each producer, by producer ID. */
  public Map<Long, Last> lastBatchesByProducer() {
    Map<Long, Last> last = new HashMap<>();
    producers.all().forEach(p -> last.put(p.id, new Last(p.epoch(), p.lastOffset())));
    return last;
  }

  /**
   * Returns the first offset of the oldest open transaction, or {@code Long.MAX_VALUE} if there is
   * none.
   */
  public long firstOpenTransactionOffset() {
    return open.firstOffset();
  }

  public ByteBuffer snapshot() {
    return ProducerSnapshot.write(producers.all(), era);
  }

  /**
   * Replaces the state with that of a producer snapshot. Returns false if the snapshot is corrupt.
   */
  public boolean load(ByteBuffer file, long nowMs) {
    clear();
    boolean isIntact =
        ProducerSnapshot.read(
            file,
            nowMs,
            loaded -> {
              hasNewTimes = true;
              memory.onProducerChanged(producers.add(loaded), 0, nowMs);
            });
    producers.all().stream()
        .filter(Producer::hasOpenTransaction)
        .sorted(Comparator.comparingLong(Producer::transactionStart))
        .forEachOrdered(p -> open.begin(p, p.transactionStart()));
    era = isIntact ? ProducerSnapshot.era(file) : 0;
    return isIntact;
  }

  /** Returns whether a producer snapshot is well-formed and matches its checksum. */
  public static boolean isIntact(ByteBuffer snapshot) {
    return ProducerSnapshot.read(snapshot.slice(), 0, _ -> {});
  }

  /**
   * Returns the first offsets of a snapshot's open transactions by producer ID, or empty if the
   * snapshot is corrupt.
   */
  public static Optional<SequencedMap<Long, Long>> openTransactionsOf(ByteBuffer snapshot) {
    return ProducerSnapshot.openTransactions(snapshot.slice());
  }
}
