package io.barnabas.clusters.simulation.invariants;

import static java.util.Objects.requireNonNull;

import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.log.producer.ProducerStates;
import io.barnabas.log.segment.AbortedTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * The producers and transactions that follow from a log's batches, computed without the log's own
 * code. Each comparison returns the difference in words, if there is one.
 *
 * <p>The log remembers batches that retention, compaction or corruption have removed. So the
 * rebuild begins behind the last missing record, and accepts whatever the log says about lower
 * offsets.
 */
final class RebuiltState {
  /** Kafka's producers have up to five batches in flight, and may repeat all of them. */
  private static final int REPEATABLE_BATCHES = 5;

  private static final class Producer {
    final Deque<StoredBatch> lastBatches = new ArrayDeque<>();
    short epoch;
    OptionalInt coordinatorEpoch = OptionalInt.empty();
    OptionalLong transactionStart = OptionalLong.empty();
  }

  /**
   * A transaction that has ended.
   *
   * @param firstOffset the marker's own offset if no record of the transaction is known
   * @param mayBeginEarlier whether it may have records before the rebuild's first offset
   * @param stableOffset the last stable offset once the marker is replicated
   */
  private record Ended(
      long producerId,
      long firstOffset,
      long markerOffset,
      boolean isAborted,
      boolean mayBeginEarlier,
      long stableOffset) {
    boolean hasRecords() {
      return firstOffset < markerOffset;
    }
  }

  private final Map<Long, Producer> producers = new TreeMap<>();
  private final List<Ended> ended = new ArrayList<>();

  /** The log has a record at every offset from this one to {@link #endOffset}. */
  private long firstOffset;

  private long endOffset;

  RebuiltState(long logStartOffset) {
    beginAt(logStartOffset);
  }

  private void beginAt(long offset) {
    producers.clear();
    ended.clear();
    firstOffset = offset;
    endOffset = offset;
  }

  /** Notes that the log ends at an offset, which may be behind a gap. */
  void endAt(long logEndOffset) {
    if (logEndOffset != endOffset) {
      beginAt(logEndOffset);
    }
  }

  void add(StoredBatch batch) {
    if (!batch.isComplete() || batch.baseOffset() < endOffset) {
      beginAt(batch.lastOffset() + 1);
      return;
    }
    endAt(batch.baseOffset());
    endOffset = batch.lastOffset() + 1;
    RecordBatch header = batch.header();
    if (!header.hasProducerId()) {
      return;
    }
    Producer producer = producers.computeIfAbsent(header.producerId(), _ -> new Producer());
    if (producer.epoch != header.producerEpoch()) {
      producer.epoch = header.producerEpoch();
      producer.lastBatches.clear();
    }
    if (batch.marker().isPresent()) {
      end(producer, batch, batch.marker().get());
      return;
    }
    producer.lastBatches.addLast(batch);
    if (producer.lastBatches.size() > REPEATABLE_BATCHES) {
      producer.lastBatches.removeFirst();
    }
    if (header.isTransactional() && producer.transactionStart.isEmpty()) {
      producer.transactionStart = OptionalLong.of(batch.baseOffset());
    }
  }

  private void end(Producer producer, StoredBatch batch, EndTransactionMarker marker) {
    long start = producer.transactionStart.orElse(batch.baseOffset());
    producer.transactionStart = OptionalLong.empty();
    ended.add(
        new Ended(
            batch.header().producerId(),
            start,
            batch.baseOffset(),
            marker.controlType() == ControlRecordType.ABORT,
            producer.coordinatorEpoch.isEmpty(),
            Math.min(firstOpenOffset(), endOffset)));
    producer.coordinatorEpoch = OptionalInt.of(marker.coordinatorEpoch());
  }

  private long firstOpenOffset() {
    long first = Long.MAX_VALUE;
    for (Producer producer : producers.values()) {
      first = Math.min(first, producer.transactionStart.orElse(first));
    }
    return first;
  }

  private boolean isBeforeRebuild(long offset) {
    return offset >= 0 && offset < firstOffset;
  }

  /**
   * Compares the last stable offset.
   *
   * @param loadedEnd the log end offset when the log last loaded a producer snapshot. As in Kafka,
   *     a snapshot omits transactions that have ended, even if their markers are not replicated yet
   */
  Optional<String> compareStableOffset(
      long actual, long highWatermark, long logStartOffset, long loadedEnd) {
    long least = Math.min(firstOpenOffset(), highWatermark);
    long most = least;
    for (int i = ended.size() - 1; i >= 0 && ended.get(i).markerOffset() >= highWatermark; i--) {
      least = Math.min(least, ended.get(i).firstOffset());
      most = ended.get(i).markerOffset() >= loadedEnd ? least : most;
    }
    // A transaction that began below the log start offset holds readers at that offset.
    boolean isPossible =
        actual >= least || isBeforeRebuild(actual) || (actual == logStartOffset && actual > 0);
    return isPossible && actual <= Math.max(most, logStartOffset)
        ? Optional.empty()
        : Optional.of(
            "it is %s at the high watermark %s, but the batches give %s"
                .formatted(actual, highWatermark, most));
  }

  /**
   * Compares one segment's transaction index.
   *
   * @param fromOffset the segment's base offset
   * @param toOffset the offset behind the segment
   */
  Optional<String> compareAborted(List<AbortedTransaction> index, long fromOffset, long toOffset) {
    Map<Long, Ended> aborts = new HashMap<>();
    for (Ended one : ended) {
      if (one.isAborted() && one.markerOffset() >= fromOffset && one.markerOffset() < toOffset) {
        aborts.put(one.markerOffset(), one);
      }
    }
    for (AbortedTransaction entry : index) {
      Ended expected = aborts.remove(entry.lastOffset());
      if (!isBeforeRebuild(entry.lastOffset()) && (expected == null || !matches(entry, expected))) {
        return Optional.of("the index has %s, but the batches give %s".formatted(entry, expected));
      }
    }
    return aborts.values().stream()
        .filter(Ended::hasRecords)
        .findFirst()
        .map(missing -> "the index lacks " + missing);
  }

  private boolean matches(AbortedTransaction entry, Ended expected) {
    return entry.producerId() == expected.producerId()
        && ((expected.hasRecords() && entry.firstOffset() == expected.firstOffset())
            || (expected.mayBeginEarlier() && isBeforeRebuild(entry.firstOffset())))
        && (entry.lastStableOffset() == expected.stableOffset()
            || isBeforeRebuild(entry.lastStableOffset()));
  }

  /**
   * Compares the producers.
   *
   * @param mayExpire whether the log may have forgotten producers without an open transaction
   * @param hasSequences false for a coordinator's log, in which every batch has the sequence 0
   */
  Optional<String> compareProducers(
      ProducerStates states, boolean mayExpire, boolean hasSequences) {
    Set<Long> known = new HashSet<>();
    for (ActiveProducer actual : states.activeProducers()) {
      known.add(actual.producerId());
      Producer expected = producers.get(actual.producerId());
      boolean matches =
          expected == null
              ? firstOffset > 0
                  && actual.currentTxnStartOffset() < firstOffset
                  && requireNonNull(states.lastBatchesByProducer().get(actual.producerId()))
                          .offset()
                      < firstOffset
              : matches(actual, expected)
                  && (!hasSequences || remembers(states, expected, mayExpire));
      if (!matches) {
        return Optional.of("it has %s, but the batches give %s".formatted(actual, text(expected)));
      }
    }
    return producers.entrySet().stream()
        .filter(each -> !known.contains(each.getKey()))
        .filter(each -> !mayExpire || each.getValue().transactionStart.isPresent())
        .findFirst()
        .map(each -> "it lacks producer %s: %s".formatted(each.getKey(), text(each.getValue())));
  }

  private boolean matches(ActiveProducer actual, Producer expected) {
    long start = actual.currentTxnStartOffset();
    return actual.producerEpoch() == expected.epoch
        && (expected.lastBatches.isEmpty()
            || actual.lastSequence() == expected.lastBatches.getLast().header().lastSequence())
        && actual.coordinatorEpoch() == expected.coordinatorEpoch.orElse(actual.coordinatorEpoch())
        && (start == expected.transactionStart.orElse(-1)
            || (expected.coordinatorEpoch.isEmpty() && isBeforeRebuild(start)));
  }

  /**
   * Whether the log would respond to a repetition of each batch with that batch's offsets, or with
   * those of an earlier copy that it has deleted.
   */
  private boolean remembers(ProducerStates states, Producer expected, boolean mayExpire) {
    for (StoredBatch batch : expected.lastBatches) {
      ProducerStates.Written found = states.duplicateOf(batch.bytes(), 0);
      if (found == null
          ? !mayExpire
          : found.lastOffset() >= firstOffset
              && (found.firstOffset() != batch.baseOffset()
                  || found.lastOffset() != batch.lastOffset())) {
        return false;
      }
    }
    return true;
  }

  private static String text(@Nullable Producer producer) {
    return producer == null
        ? "no such producer"
        : "epoch %s, coordinator epoch %s, transaction start %s, repeatable batches %s"
            .formatted(
                producer.epoch,
                producer.coordinatorEpoch,
                producer.transactionStart,
                producer.lastBatches);
  }
}
