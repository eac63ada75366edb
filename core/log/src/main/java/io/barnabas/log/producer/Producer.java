package io.barnabas.log.producer;

import io.barnabas.log.producer.ProducerStates.Written;
import java.util.Arrays;
import java.util.List;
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
  short epoch = -1;
  long lastTimestamp = -1;

  /** By this node's clock, because records can have old timestamps. */
  long lastSeenMs;

  int coordinatorEpoch = -1;

  /** The first offset of its open transaction, or -1. */
  long transactionStart = -1;

  /** The offset of its last marker since the log was opened. */
  long markerOffset = -1;

  // Its neighbours in OpenTransactions.
  @Nullable Producer older;
  @Nullable Producer newer;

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

  /** The distance from the first to the last offset of its last batch, or 0. */
  int offsetDelta() {
    return offsetDelta;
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

  void forgetBatches() {
    lastSequence = -1;
    offsetDelta = 0;
    lastOffset = -1;
    earlier = NO_BATCHES;
  }

  /** Whether a transaction of this epoch is open. */
  boolean isInTransaction(short ofEpoch) {
    return transactionStart >= 0 && epoch == ofEpoch;
  }

  /** Its open transaction, seen at the moment of the guard. */
  IdleTransaction silent(VerificationGuard guard) {
    return new IdleTransaction(id, epoch, Math.max(0, coordinatorEpoch), transactionStart, guard);
  }
}
