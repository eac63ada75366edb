package io.barnabas.log.producer;

import io.barnabas.log.producer.ProducerStates.Written;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.jspecify.annotations.Nullable;

/**
 * A log's state for one producer: its epoch, its last batches and its open transaction. Guarded by
 * the log's lock. Each replica has an instance for each producer, so a producer with a single batch
 * needs no further object.
 */
final class Producer {
  /** How many of a producer's last batches are remembered to detect duplicates. */
  static final int KEPT_BATCHES = 5;

  /** The estimated heap size of a producer's object and its slot in the log's list of producers. */
  private static final int BYTES = 112;

  /** The estimated heap size of one remembered earlier batch, including its array element. */
  private static final int EARLIER_BYTES = 48;

  private static final Written[] NO_BATCHES = {};

  final long id;
  private short epoch = -1;
  private long lastTimestamp = -1;

  /**
   * The time of the producer's last write by this node's clock, which is used because records can
   * have old timestamps.
   */
  private long lastSeenMs;

  private int coordinatorEpoch = -1;

  /** The first offset of the producer's open transaction, or -1 if it has none. */
  private long transactionStart = -1;

  /** The offset of the producer's last transaction marker since the log was opened, or -1. */
  private long markerOffset = -1;

  // This producer's neighbours in the linked list of open transactions.
  private @Nullable Producer older;
  private @Nullable Producer newer;

  // The following fields describe the producer's last batch. It has none while lastOffset is -1.
  private int firstSequence;
  private int lastSequence = -1;
  private int offsetDelta;
  private long lastOffset = -1;

  /** The producer's remembered batches before its last batch, the oldest first. */
  private Written[] earlier = NO_BATCHES;

  Producer(long id) {
    this.id = id;
  }

  short epoch() {
    return epoch;
  }

  long lastSeenMs() {
    return lastSeenMs;
  }

  int coordinatorEpoch() {
    return coordinatorEpoch;
  }

  long transactionStart() {
    return transactionStart;
  }

  long markerOffset() {
    return markerOffset;
  }

  @Nullable Producer older() {
    return older;
  }

  @Nullable Producer newer() {
    return newer;
  }

  /** Returns the last sequence number of the producer's last batch, or -1 if it has none. */
  int lastSequence() {
    return lastSequence;
  }

  /** Returns the last offset of the producer's last batch, or -1 if it has none. */
  long lastOffset() {
    return lastOffset;
  }

  /**
   * Returns the offset of the producer's last batch or transaction marker. A marker's offset is
   * unknown if the state came from a snapshot.
   */
  long lastKnownOffset() {
    return Math.max(lastOffset, markerOffset);
  }

  /**
   * Returns whether the producer may have a transaction marker after {@link #lastKnownOffset},
   * which a snapshot did not record.
   */
  boolean mayHaveLaterMarker() {
    return markerOffset < 0 && (coordinatorEpoch >= 0 || lastOffset < 0);
  }

  long heapBytes() {
    return BYTES + (long) EARLIER_BYTES * earlier.length;
  }

  /** Returns the producer's remembered batches before its last batch, the oldest first. */
  List<Written> earlierBatches() {
    return List.of(earlier);
  }

  private Written lastBatch() {
    return new Written(firstSequence, lastSequence, lastOffset - offsetDelta, lastOffset);
  }

  /**
   * Returns the remembered batch with this first and last sequence number, or null if there is
   * none.
   */
  @Nullable Written findBatch(int first, int last) {
    for (Written written : earlier) {
      if (written.firstSequence() == first && written.lastSequence() == last) {
        return written;
      }
    }
    return lastOffset >= 0 && firstSequence == first && lastSequence == last ? lastBatch() : null;
  }

  /**
   * Remembers a new last batch, and drops the oldest remembered batch if there are already five.
   */
  void addBatch(Written next) {
    if (lastOffset >= 0) {
      if (earlier.length < KEPT_BATCHES - 1) {
        earlier = Arrays.copyOf(earlier, earlier.length + 1);
      } else {
        System.arraycopy(earlier, 1, earlier, 0, earlier.length - 1);
      }
      earlier[earlier.length - 1] = lastBatch();
    }
    firstSequence = next.firstSequence();
    lastSequence = next.lastSequence();
    offsetDelta = (int) (next.lastOffset() - next.firstOffset());
    lastOffset = next.lastOffset();
  }

  /**
   * Updates the producer's epoch and times for a batch or marker that was written. A new epoch
   * discards the remembered batches.
   */
  void recordWrite(short batchEpoch, long timestamp, long nowMs) {
    if (batchEpoch != epoch) {
      epoch = batchEpoch;
      lastSequence = -1;
      offsetDelta = 0;
      lastOffset = -1;
      earlier = NO_BATCHES;
    }
    lastSeenMs = nowMs;
    lastTimestamp = timestamp;
  }

  /**
   * Records the offset and coordinator epoch of a transaction marker. The marker is null if
   * compaction has emptied its batch.
   */
  void recordMarker(@Nullable EndTransactionMarker marker, long offset) {
    markerOffset = offset;
    if (marker != null) {
      coordinatorEpoch = marker.coordinatorEpoch();
    }
  }

  /** Lowers the producer's last-seen time to the time that was saved before the log was loaded. */
  void lowerLastSeenMs(long ms) {
    lastSeenMs = Math.min(lastSeenMs, ms);
  }

  /**
   * Opens the producer's transaction, and links it into the list of open transactions after {@code
   * newest}.
   */
  void beginTransaction(long firstOffset, @Nullable Producer newest) {
    transactionStart = firstOffset;
    older = newest;
    if (newest != null) {
      newest.newer = this;
    }
  }

  /** Ends the producer's transaction, and unlinks it from the list of open transactions. */
  void endTransaction() {
    if (older != null) {
      older.newer = newer;
    }
    if (newer != null) {
      newer.older = older;
    }
    older = null;
    newer = null;
    transactionStart = -1;
  }

  boolean hasOpenTransaction() {
    return transactionStart >= 0;
  }

  boolean isInTransaction(short ofEpoch) {
    return transactionStart >= 0 && epoch == ofEpoch;
  }

  /** Describes the producer's open transaction as idle since the guard was created. */
  IdleTransaction asIdleTransaction(VerificationGuard guard) {
    return new IdleTransaction(id, epoch, Math.max(0, coordinatorEpoch), transactionStart, guard);
  }

  ActiveProducer describe() {
    return new ActiveProducer(
        id, epoch, lastSequence, lastTimestamp, coordinatorEpoch, transactionStart);
  }

  /** Writes this producer's entry of a {@link ProducerSnapshot} into the buffer. */
  void writeEntry(ByteBuffer file) {
    file.putLong(id).putShort(epoch).putInt(lastSequence).putLong(lastOffset).putInt(offsetDelta);
    file.putLong(lastTimestamp).putInt(coordinatorEpoch).putLong(transactionStart);
  }

  /**
   * Reads the fields after the producer ID in a snapshot entry. The producer's earlier batches must
   * already have been added.
   */
  void readEntry(ByteBuffer file, long nowMs) {
    epoch = file.getShort();
    int sequence = file.getInt();
    long offset = file.getLong();
    int delta = file.getInt();
    lastTimestamp = file.getLong();
    coordinatorEpoch = file.getInt();
    transactionStart = file.getLong();
    lastSeenMs = nowMs;
    if (offset >= 0) {
      int first = sequence < delta ? Integer.MAX_VALUE - (delta - sequence) + 1 : sequence - delta;
      addBatch(new Written(first, sequence, offset - delta, offset));
    }
  }
}
