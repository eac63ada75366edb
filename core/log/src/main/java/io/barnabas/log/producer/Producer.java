package io.barnabas.log.producer;

import io.barnabas.log.producer.ProducerStates.Written;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.jspecify.annotations.Nullable;

/**
 * A log's state for one producer. Under the log's lock. Each replica has one for each of its
 * producers, so a producer with one batch needs no other object.
 */
final class Producer {
  /** How many of its last batches are remembered. */
  static final int KEPT_BATCHES = 5;

  /** The object, and its place among the log's producers. */
  private static final int BYTES = 112;

  /** An earlier batch, and its part of the array. */
  private static final int EARLIER_BYTES = 48;

  private static final Written[] NO_BATCHES = {};

  final long id;
  private short epoch = -1;
  private long lastTimestamp = -1;

  /** By this node's clock, because records can have old timestamps. */
  private long lastSeenMs;

  private int coordinatorEpoch = -1;

  /** The first offset of its open transaction, or -1. */
  private long transactionStart = -1;

  /** The offset of its last marker since the log was opened. */
  private long markerOffset = -1;

  // Its neighbours in the list of open transactions.
  private @Nullable Producer older;
  private @Nullable Producer newer;

  // The last batch. There is none while its last offset is -1.
  private int firstSequence;
  private int lastSequence = -1;
  private int offsetDelta;
  private long lastOffset = -1;

  /** The batches before the last one, the oldest first. */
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

  /** The last sequence of its last batch, or -1. */
  int lastSequence() {
    return lastSequence;
  }

  /** The last offset of its last batch, or -1. */
  long lastOffset() {
    return lastOffset;
  }

  /** The offset of its last batch or marker. A snapshot does not have that of a marker. */
  long lastKnownOffset() {
    return Math.max(lastOffset, markerOffset);
  }

  /** Whether a marker may follow {@link #lastKnownOffset}. */
  boolean mayHaveLaterMarker() {
    return markerOffset < 0 && (coordinatorEpoch >= 0 || lastOffset < 0);
  }

  long heapBytes() {
    return BYTES + (long) EARLIER_BYTES * earlier.length;
  }

  /** The remembered batches before the last one, the oldest first. */
  List<Written> earlierBatches() {
    return List.of(earlier);
  }

  private Written lastBatch() {
    return new Written(firstSequence, lastSequence, lastOffset - offsetDelta, lastOffset);
  }

  /** The remembered batch with these sequences; null if there is none. */
  @Nullable Written batch(int first, int last) {
    for (Written written : earlier) {
      if (written.firstSequence() == first && written.lastSequence() == last) {
        return written;
      }
    }
    return lastOffset >= 0 && firstSequence == first && lastSequence == last ? lastBatch() : null;
  }

  /** Remembers the next batch, if need be in place of the oldest one. */
  void add(Written next) {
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

  /** Notes a batch or a marker. A new epoch forgets the batches of the old one. */
  void wrote(short batchEpoch, long timestamp, long nowMs) {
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

  /** Notes a marker, which is null if compaction has emptied its batch. */
  void wroteMarker(@Nullable EndTransactionMarker marker, long offset) {
    markerOffset = offset;
    if (marker != null) {
      coordinatorEpoch = marker.coordinatorEpoch();
    }
  }

  /** Takes the time at which it was last seen before the log was loaded. */
  void seenNoLaterThan(long ms) {
    lastSeenMs = Math.min(lastSeenMs, ms);
  }

  /** Opens its transaction, at the end of a list whose newest member is given. */
  void beginTransaction(long firstOffset, @Nullable Producer newest) {
    transactionStart = firstOffset;
    older = newest;
    if (newest != null) {
      newest.newer = this;
    }
  }

  /** Ends its transaction, and leaves the list. */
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

  /** Its open transaction, seen at the moment of the guard. */
  IdleTransaction silent(VerificationGuard guard) {
    return new IdleTransaction(id, epoch, Math.max(0, coordinatorEpoch), transactionStart, guard);
  }

  ActiveProducer describe() {
    return new ActiveProducer(
        id, epoch, lastSequence, lastTimestamp, coordinatorEpoch, transactionStart);
  }

  /** Writes its entry of a {@link ProducerSnapshot}. */
  void writeEntry(ByteBuffer file) {
    file.putLong(id).putShort(epoch).putInt(lastSequence).putLong(lastOffset).putInt(offsetDelta);
    file.putLong(lastTimestamp).putInt(coordinatorEpoch).putLong(transactionStart);
  }

  /** Reads what follows the id in such an entry. The earlier batches must have been added. */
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
      add(new Written(first, sequence, offset - delta, offset));
    }
  }
}
