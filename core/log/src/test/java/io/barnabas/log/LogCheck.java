package io.barnabas.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogModel.Batch;
import io.barnabas.log.LogModel.Fate;
import io.barnabas.log.LogModel.Producer;
import io.barnabas.log.partition.OffsetAndTimestamp;
import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.world.FileRegion;
import io.barnabas.world.Randomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.opentest4j.AssertionFailedError;

/**
 * Compares a log with the records that were written to it. The log must have no others, and must
 * have them in order. From one offset on it must have all of them, and below that offset those that
 * compaction keeps.
 */
final class LogCheck {
  /**
   * The bounds of the records that may be missing.
   *
   * @param whole the offset from which on all records must be there
   * @param clean the offset below which the log has only the newest record of each key
   * @param epochs the offset from which on the log must know the starts of leader epochs
   * @param producers the offset from which on the log must know the last batch of each producer
   */
  record Limits(long whole, long clean, long epochs, long producers) {}

  /** A record of the log. */
  private record Found(long offset, long timestampMs, int leaderEpoch) {}

  /**
   * Loads the exception class before the checks. Otherwise a virtual thread in compiled code can
   * miss the first exception of this class in a catch of its superclass (JDK-8389310).
   */
  @SuppressWarnings("unused")
  private static final Class<?> THROWN = AssertionFailedError.class;

  private final PartitionLog log;
  private final LogModel model;
  private final Randomness random;
  private final String where;
  private final Limits limits;
  private final List<Fate> fates;
  private final BufferSupplier buffers = BufferSupplier.create();

  /** In the order of their offsets. */
  private final List<Found> found = new ArrayList<>();

  private final Set<Long> there = new HashSet<>();

  /** The batches that have records in the log. */
  private final List<Batch> kept = new ArrayList<>();

  private long start;

  /**
   * Checks a log as it is now.
   *
   * @param where named in the message of an error
   */
  LogCheck(PartitionLog log, LogModel model, Randomness random, String where, Limits limits) {
    this.log = log;
    this.model = model;
    this.random = random;
    this.where = where;
    this.limits = limits;
    fates = model.fates();
  }

  /** Compares everything, as often as retention and compaction change the log meanwhile. */
  void check() throws IOException {
    boolean isSettled = false;
    while (!isSettled) {
      try {
        read();
        isSettled = resultsAsRead();
      } catch (OffsetOutOfRangeException e) {
        assertThat(log.view().logStartOffset()).as("%s: %s", where, e).isGreaterThan(start);
      }
    }
  }

  /** Runs the checks; whether the log did not change meanwhile. */
  private boolean resultsAsRead() throws IOException {
    long startBefore = start;
    List<Found> before = List.copyOf(found);
    AssertionError wrong = null;
    try {
      compare();
    } catch (AssertionError e) {
      wrong = e;
    }
    if (log.config().isCompacted() || !log.config().cleanupPolicy().isEmpty()) {
      read();
    }
    boolean isSame = start == startBefore && found.equals(before);
    if (isSame && wrong != null) {
      throw wrong;
    }
    return isSame;
  }

  private void compare() throws IOException {
    assertThat(log.view().logEndOffset()).as(where).isEqualTo(model.end());
    checkTimes();
    checkCommitted();
    checkNothingIsMissing();
    checkNothingIsOld();
    checkMarkers();
    checkProducers();
    checkEpochs();
  }

  private void read() throws IOException {
    found.clear();
    there.clear();
    kept.clear();
    start = log.view().logStartOffset();
    long end = log.view().logEndOffset();
    long next = start;
    int at = 0;
    while (next < end) {
      int most = random.nextInt(3) == 0 ? random.nextInt(700) : 1 << 20;
      try (LogSlice slice = log.read(next, end, most, true)) {
        assertThat(slice.sizeBytes()).as("%s: read at %s below %s", where, next, end).isPositive();
        for (FileRegion region : slice.regions()) {
          ByteBuffer bytes = ByteBuffer.allocate(region.length());
          region.file().read(bytes, region.position());
          for (RecordBatch batch : MemoryRecords.readableRecords(bytes.flip()).batches()) {
            assertThat(batch.lastOffset()).as(where).isGreaterThanOrEqualTo(next);
            at = match(batch, at) + 1;
            next = batch.lastOffset() + 1;
          }
        }
      }
    }
  }

  /** The index of a written batch in the model, from an index on. */
  private int match(RecordBatch batch, int from) {
    batch.ensureValid();
    int at = from;
    while (at < model.batches().size()
        && model.batches().get(at).baseOffset() < batch.baseOffset()) {
      at++;
    }
    if (at == model.batches().size()
        || model.batches().get(at).baseOffset() != batch.baseOffset()) {
      throw new AssertionError("%s: nobody wrote %s".formatted(where, batch));
    }
    if (model.batches().get(at).sinceMs() >= 0) {
      assertThat(batch.maxTimestamp())
          .as(where)
          .isGreaterThanOrEqualTo(model.batches().get(at).sinceMs());
      model.learn(at, batch.maxTimestamp());
    }
    Batch written = model.batches().get(at);
    kept.add(written);
    if (!isHeaderOf(batch, written)) {
      throw new AssertionError("%s: %s is there for %s".formatted(where, batch, written));
    }
    try (CloseableIterator<Record> records = batch.streamingIterator(buffers)) {
      while (records.hasNext()) {
        Record record = records.next();
        if (record.offset() >= start) {
          checkRecord(record, batch, written);
          found.add(new Found(record.offset(), record.timestamp(), batch.partitionLeaderEpoch()));
          there.add(record.offset());
        }
      }
    }
    return at;
  }

  /** Whether a header is that of a written batch. */
  static boolean isHeaderOf(RecordBatch batch, Batch written) {
    return batch.lastOffset() == written.lastOffset()
        && batch.partitionLeaderEpoch() == written.leaderEpoch()
        && batch.producerId() == written.producerId()
        && batch.producerEpoch() == written.producerEpoch()
        && batch.baseSequence() == written.baseSequence()
        && batch.isTransactional() == written.transactional()
        && batch.isControlBatch() == written.marker().isPresent()
        && (batch.timestampType() == TimestampType.LOG_APPEND_TIME) == written.stamped();
  }

  private void checkRecord(Record record, RecordBatch batch, Batch written) {
    if (batch.isControlBatch()) {
      return;
    }
    int index = (int) (record.offset() - written.baseOffset());
    SimpleRecord expected = written.records().get(index);
    boolean same =
        record.timestamp() == expected.timestamp()
            && expected.key().equals(record.key())
            && (expected.value() == null
                ? !record.hasValue()
                : expected.value().equals(record.value()));
    if (!same) {
      throw new AssertionError(
          "%s: %s is there for %s of %s".formatted(where, record, expected, written));
    }
  }

  /** The log has all records that it must have. */
  private void checkNothingIsMissing() {
    Map<ByteBuffer, Long> newest = newest(Long.MAX_VALUE);
    for (int i = 0; i < fates.size(); i++) {
      Batch batch = model.batches().get(i);
      for (long offset = Math.max(start, batch.baseOffset());
          offset <= batch.lastOffset();
          offset++) {
        boolean mustStay =
            offset >= limits.whole
                || fates.get(i) == Fate.OPEN
                || (fates.get(i).counts() && isNewest(newest, batch, offset));
        if (mustStay && !there.contains(offset)) {
          throw new AssertionError(
              "%s: lost %s of %s, %s, whole from %s"
                  .formatted(where, offset, batch, fates.get(i), limits.whole));
        }
      }
    }
  }

  /** Whether a record is the newest of its key, and no tombstone. */
  private static boolean isNewest(Map<ByteBuffer, Long> newest, Batch batch, long offset) {
    SimpleRecord record = batch.records().get((int) (offset - batch.baseOffset()));
    return record.value() != null && newest.getOrDefault(record.key(), -1L) == offset;
  }

  private Map<ByteBuffer, Long> newest(long below) {
    Map<ByteBuffer, Long> newest = new HashMap<>();
    for (int i = 0; i < fates.size(); i++) {
      Batch batch = model.batches().get(i);
      for (int r = 0; r < batch.records().size() && fates.get(i).counts(); r++) {
        if (batch.baseOffset() + r < below) {
          newest.put(batch.records().get(r).key(), batch.baseOffset() + r);
        }
      }
    }
    return newest;
  }

  /**
   * The log has no record that compaction must remove, and no deleted key comes back after its
   * tombstone has gone.
   */
  private void checkNothingIsOld() {
    Map<ByteBuffer, Long> newestClean = newest(limits.clean);
    Map<ByteBuffer, Long> newest = newest(Long.MAX_VALUE);
    for (int i = 0; i < fates.size(); i++) {
      Batch batch = model.batches().get(i);
      for (int r = 0; r < batch.records().size(); r++) {
        long offset = batch.baseOffset() + r;
        if (!there.contains(offset)) {
          continue;
        }
        ByteBuffer key = batch.records().get(r).key();
        boolean counts = fates.get(i).counts();
        boolean isOld =
            offset < limits.clean
                && (fates.get(i) == Fate.ABORTED
                    || (counts && newestClean.getOrDefault(key, -1L) != offset));
        boolean isBack = counts && !there.contains(newest.getOrDefault(key, -1L));
        if (isOld || isBack) {
          throw new AssertionError(
              "%s: kept %s of %s, %s, clean to %s, newest %s"
                  .formatted(where, offset, batch, fates.get(i), limits.clean, newest.get(key)));
        }
      }
    }
  }

  /** The log has no records of a transaction without its marker. */
  private void checkMarkers() {
    Map<Long, Long> markers = new HashMap<>();
    for (int i = fates.size() - 1; i >= 0; i--) {
      Batch batch = model.batches().get(i);
      if (batch.marker().isPresent()) {
        markers.put(batch.producerId(), batch.baseOffset());
      }
      boolean decided = fates.get(i) == Fate.COMMITTED || fates.get(i) == Fate.ABORTED;
      if (decided
          && there.contains(batch.lastOffset())
          && !there.contains(markers.getOrDefault(batch.producerId(), -1L))) {
        throw new AssertionError("%s: %s has lost its marker".formatted(where, batch));
      }
    }
  }

  /** A consumer that reads committed records gets all stable ones, and no others. */
  private void checkCommitted() throws IOException {
    long end = model.end();
    long stable = log.lastStableOffset(end);
    assertThat(stable)
        .as("%s: last stable offset", where)
        .isBetween(
            Math.max(start, model.stableEnd(end, 0)), Math.max(start, model.stableEnd(end, start)));
    if (stable > start) {
      long from = start + random.nextInt((int) (stable - start));
      Set<Long> committed = new HashSet<>();
      for (int i = 0; i < fates.size(); i++) {
        Batch batch = model.batches().get(i);
        for (long o = batch.baseOffset(); fates.get(i).counts() && o <= batch.lastOffset(); o++) {
          committed.add(o);
        }
      }
      List<Long> expected =
          found.stream()
              .map(Found::offset)
              .filter(offset -> offset >= from && offset < stable && committed.contains(offset))
              .toList();
      assertThat(new CommittedReader(log, 500).offsets(from, stable))
          .as("%s: committed from %s to %s", where, from, stable)
          .isEqualTo(expected);
    }
  }

  private void checkTimes() throws IOException {
    if (found.isEmpty()) {
      return;
    }
    Found any = found.get(random.nextInt(found.size()));
    long timeMs = any.timestampMs - random.nextInt(2);
    Optional<OffsetAndTimestamp> first =
        found.stream().filter(one -> one.timestampMs >= timeMs).findFirst().map(LogCheck::asTold);
    Found greatest = found.getFirst();
    for (Found one : found) {
      greatest = one.timestampMs > greatest.timestampMs ? one : greatest;
    }
    Optional<OffsetAndTimestamp> toldFirst = log.offsetForTimestamp(timeMs);
    OffsetAndTimestamp toldGreatest = log.maxTimestamp(model.end());
    assertThat(toldFirst).as("%s: at %s", where, timeMs).isEqualTo(first);
    assertThat(toldGreatest).as("%s: greatest", where).isEqualTo(asTold(greatest));
  }

  private static OffsetAndTimestamp asTold(Found one) {
    return new OffsetAndTimestamp(one.offset, one.timestampMs, Optional.of(one.leaderEpoch));
  }

  /**
   * The log may forget a producer without remaining batches, but must never have a wrong state of
   * one.
   */
  private void checkProducers() {
    Map<Long, Producer> expected = new HashMap<>(model.producers());
    for (ActiveProducer told : log.producers()) {
      Producer producer = expected.remove(told.producerId());
      if (producer == null || !isAsTold(producer, told)) {
        throw new AssertionError(
            "%s: %s is known for %s, start %s".formatted(where, told, producer, start));
      }
    }
    expected.forEach((id, producer) ->
        assertThat(producer.lastOffset())
            .as("%s: producer %s is not known", where, id)
            .isLessThan(Math.max(start, limits.producers)));
  }

  private boolean isAsTold(Producer producer, ActiveProducer told) {
    if (producer.lastOffset() < limits.producers) {
      return true;
    }
    boolean sameSequence =
        told.lastSequence() == producer.lastSequence()
            || producer.lastData() < limits.producers
            || (told.lastSequence() == -1 && producer.lastData() < start);
    boolean sameTransaction =
        told.currentTxnStartOffset() == producer.transactionStart()
            || (producer.transactionStart() >= 0 && producer.transactionStart() < start);
    return told.producerEpoch() == producer.epoch()
        && sameSequence
        && sameTransaction
        && (told.coordinatorEpoch() == producer.coordinatorEpoch()
            || told.coordinatorEpoch() == -1
            || told.coordinatorEpoch() == newestKeptCoordinator(told.producerId()));
  }

  /** The state that a start finds if compaction has removed the last markers. */
  private int newestKeptCoordinator(long producerId) {
    return kept.reversed().stream()
        .filter(batch -> batch.producerId() == producerId)
        .flatMap(batch -> batch.marker().stream())
        .mapToInt(EndTransactionMarker::coordinatorEpoch)
        .findFirst()
        .orElse(-1);
  }

  /**
   * Each epoch ends where the next one begins. In a copy that was made after a compaction, it ends
   * where the remaining records of the next one begin.
   */
  private void checkEpochs() {
    int above = Integer.MAX_VALUE;
    long ends = model.end();
    for (Batch batch : kept.reversed()) {
      int epoch = batch.leaderEpoch();
      if (epoch < above && batch.baseOffset() >= limits.epochs) {
        assertThat(log.endOffsetForEpoch(epoch).epoch()).as(where).isEqualTo(epoch);
        assertThat(log.endOffsetForEpoch(epoch).endOffset())
            .as("%s: end of epoch %s", where, epoch)
            .isBetween(endOfEpoch(epoch), ends);
        assertThat(log.epochOf(batch.lastOffset()).value()).as(where).isEqualTo(epoch);
        above = epoch;
      }
      ends = batch.baseOffset();
    }
  }

  private long endOfEpoch(int epoch) {
    for (Batch batch : model.batches()) {
      if (batch.leaderEpoch() > epoch) {
        return batch.baseOffset();
      }
    }
    return model.end();
  }
}
