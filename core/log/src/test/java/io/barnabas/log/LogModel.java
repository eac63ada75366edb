package io.barnabas.log;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A model of a log: the batches that were written to it, and the state that follows from them. */
final class LogModel {
  static final int NO_SEQUENCE = -1;

  /**
   * A batch, with the offsets that it has in the log.
   *
   * @param producerId -1 if it has none
   * @param marker the type of a marker, which has no record in the list
   * @param stamped whether its records have log-append times
   * @param sinceMs the earliest log-append time while the exact one is unknown; -1 if it is known
   */
  record Batch(
      long baseOffset,
      int leaderEpoch,
      long producerId,
      short producerEpoch,
      int baseSequence,
      boolean transactional,
      Optional<EndTransactionMarker> marker,
      boolean stamped,
      long sinceMs,
      List<SimpleRecord> records) {
    /** A batch of a producer without an id. */
    static Batch plain(long baseOffset, int leaderEpoch, List<SimpleRecord> records) {
      return new Batch(
          baseOffset,
          leaderEpoch,
          -1,
          (short) -1,
          NO_SEQUENCE,
          false,
          Optional.empty(),
          false,
          -1,
          records);
    }

    long lastOffset() {
      return baseOffset + Math.max(1, records.size()) - 1;
    }

    int lastSequence() {
      return baseSequence < 0 ? NO_SEQUENCE : baseSequence + records.size() - 1;
    }

    boolean aborts() {
      return marker.filter(end -> end.controlType() == ControlRecordType.ABORT).isPresent();
    }

    /** The same batch with the log-append time that the log has reported. */
    Batch at(long timestampMs) {
      return timed(
          stamped,
          -1,
          records.stream().map(r -> new SimpleRecord(timestampMs, r.key(), r.value())).toList());
    }

    /** The same batch in a log with log-append times. */
    Batch stampedSince(long nowMs) {
      return timed(true, nowMs, records);
    }

    private Batch timed(boolean byLog, long since, List<SimpleRecord> all) {
      return new Batch(
          baseOffset,
          leaderEpoch,
          producerId,
          producerEpoch,
          baseSequence,
          transactional,
          marker,
          byLog,
          since,
          all);
    }

    @Override
    public String toString() {
      return "%s-%s of epoch %s, producer %s:%s, sequence %s%s%s"
          .formatted(
              baseOffset,
              lastOffset(),
              leaderEpoch,
              producerId,
              producerEpoch,
              baseSequence,
              transactional ? ", transactional" : "",
              marker.map(end -> ", " + end.controlType()).orElse(""));
    }
  }

  /** The outcome of a batch. */
  enum Fate {
    PLAIN,
    OPEN,
    COMMITTED,
    ABORTED,
    MARKER;

    /** Whether its records count for compaction and for consumers of committed records. */
    boolean counts() {
      return this == PLAIN || this == COMMITTED;
    }
  }

  /**
   * The expected state of a producer.
   *
   * @param lastOffset of its last batch, a marker included
   * @param lastData of its last batch with records
   * @param transactionStart -1 if none is open
   */
  record Producer(
      short epoch,
      int lastSequence,
      int coordinatorEpoch,
      long transactionStart,
      long lastOffset,
      long lastData) {
    static final Producer NEW = new Producer((short) 0, NO_SEQUENCE, -1, -1, -1, -1);

    Producer after(Batch batch) {
      boolean sameEpoch = batch.producerEpoch == epoch;
      if (batch.marker.isPresent()) {
        return new Producer(
            batch.producerEpoch,
            sameEpoch ? lastSequence : NO_SEQUENCE,
            batch.marker.get().coordinatorEpoch(),
            -1,
            batch.lastOffset(),
            lastData);
      }
      boolean begins = batch.transactional && transactionStart < 0;
      return new Producer(
          batch.producerEpoch,
          batch.lastSequence(),
          coordinatorEpoch,
          begins ? batch.baseOffset : transactionStart,
          batch.lastOffset(),
          batch.lastOffset());
    }
  }

  private final List<Batch> batches = new ArrayList<>();
  private long floor;

  /** All batches, also the deleted and compacted ones. */
  List<Batch> batches() {
    return Collections.unmodifiableList(batches);
  }

  /** The next offset. */
  long end() {
    return batches.isEmpty() ? floor : Math.max(floor, batches.getLast().lastOffset() + 1);
  }

  int latestEpoch() {
    return batches.isEmpty() ? -1 : batches.getLast().leaderEpoch;
  }

  void add(Batch batch) {
    batches.add(batch);
  }

  /** Sets the log-append time of a batch. */
  void learn(int index, long timestampMs) {
    batches.set(index, batches.get(index).at(timestampMs));
  }

  /** The end of the log after a truncation, which removes whole batches. */
  long endIfTruncated(long offset) {
    for (int i = batches.size() - 1; i >= 0; i--) {
      if (batches.get(i).lastOffset() < offset) {
        return Math.max(floor, batches.get(i).lastOffset() + 1);
      }
    }
    return floor;
  }

  /** Removes all batches from an offset on. */
  void cut(long offset) {
    while (!batches.isEmpty() && batches.getLast().lastOffset() >= offset) {
      batches.removeLast();
    }
  }

  /** Removes all batches, and sets the next offset. */
  void restartAt(long offset) {
    batches.clear();
    floor = offset;
  }

  /** The outcome of each batch. */
  List<Fate> fates() {
    List<Fate> fates = new ArrayList<>(batches.size());
    Map<Long, Fate> decided = new HashMap<>();
    for (Batch batch : batches.reversed()) {
      if (batch.marker.isPresent()) {
        decided.put(batch.producerId, batch.aborts() ? Fate.ABORTED : Fate.COMMITTED);
        fates.add(Fate.MARKER);
      } else if (batch.transactional) {
        fates.add(decided.getOrDefault(batch.producerId, Fate.OPEN));
      } else {
        fates.add(Fate.PLAIN);
      }
    }
    return fates.reversed();
  }

  Map<Long, Producer> producers() {
    Map<Long, Producer> producers = new HashMap<>();
    for (Batch batch : batches) {
      if (batch.producerId >= 0) {
        producers.put(
            batch.producerId, producers.getOrDefault(batch.producerId, Producer.NEW).after(batch));
      }
    }
    return producers;
  }

  /**
   * The first offset of a transaction without a marker below an offset, or else that offset.
   *
   * @param from ignores transactions that have no batch at or above this offset
   */
  long stableEnd(long below, long from) {
    long stable = below;
    Map<Long, Long> open = new HashMap<>();
    for (Batch batch : batches) {
      if (batch.marker.isPresent()) {
        Long first = open.remove(batch.producerId);
        if (first != null && batch.lastOffset() >= below) {
          stable = Math.min(stable, first);
        }
      } else if (batch.transactional && batch.lastOffset() >= from) {
        open.putIfAbsent(batch.producerId, batch.baseOffset);
      }
    }
    return open.values().stream().mapToLong(Long::longValue).reduce(stable, Math::min);
  }
}
