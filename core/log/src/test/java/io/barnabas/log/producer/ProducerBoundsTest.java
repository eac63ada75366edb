package io.barnabas.log.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.disk.HeapBudget;
import io.barnabas.log.producer.ProducerStates.Written;
import io.barnabas.log.segment.LeaderEpoch;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The producer state at the first offset, at the greatest sequence, and through a snapshot. */
class ProducerBoundsTest {
  private static final long ID = 7;
  private static final short EPOCH = 0;

  private final ProducerStates states = withHeap(1 << 20);

  private static ProducerStates withHeap(int bytes) {
    return new ProducerStates(
        new HeapBudget(Heaps.of(LogDeclarations.PRODUCERS, bytes), bytes).openAccount(), "t-0");
  }

  private static ByteBuffer batch(long producerId, long offset, int sequence, int count) {
    SimpleRecord[] records = new SimpleRecord[count];
    Arrays.fill(records, new SimpleRecord(new byte[1]));
    return MemoryRecords.withIdempotentRecords(
            offset, Compression.NONE, producerId, EPOCH, sequence, 0, records)
        .buffer();
  }

  private static ByteBuffer transactional(long offset, int sequence) {
    return MemoryRecords.withTransactionalRecords(
            offset, Compression.NONE, ID, EPOCH, sequence, 0, new SimpleRecord(new byte[1]))
        .buffer();
  }

  private static ByteBuffer commit(long offset) {
    return MemoryRecords.withEndTransactionMarker(
            offset, 0, 0, ID, EPOCH, new EndTransactionMarker(ControlRecordType.COMMIT, 0))
        .buffer();
  }

  private ProducerStates reloaded(long nowMs) {
    ProducerStates loaded = withHeap(1 << 20);
    loaded.recordBatch(batch(ID + 1, 99, 0, 1), 0, nowMs);
    assertThat(loaded.load(states.snapshot(), nowMs)).isTrue();
    assertThat(loaded.knowsProducer(ID + 1)).as("a producer from before the load").isFalse();
    return loaded;
  }

  @ParameterizedTest
  @CsvSource({"0, 0, 1", "0, 0, 3", "5, 4, 3", "5, 2147483646, 3", "5, 2147483646, 4"})
  void aBatchIsKnownAsADuplicateAlsoAfterASnapshotAndTheNextBatch(
      long offset, int sequence, int count) {
    ByteBuffer batch = batch(ID, offset, sequence, count);
    int lastSequence = (sequence + count - 1) & Integer.MAX_VALUE;
    Written written = new Written(sequence, lastSequence, offset, offset + count - 1);
    states.recordBatch(batch, 0, 0);
    assertThat(states.duplicateOf(batch, 0)).isEqualTo(written);
    assertThat(reloaded(0).duplicateOf(batch, 0)).isEqualTo(written);
    states.recordBatch(batch(ID, offset + count, lastSequence + 1, 1), 0, 0);
    assertThat(states.duplicateOf(batch, 0)).isEqualTo(written);
    assertThat(states.lastBatchesByProducer())
        .isEqualTo(Map.of(ID, new ProducerStates.Last(EPOCH, offset + count)));
  }

  @Test
  void aCorruptSnapshotIsRefused() {
    states.recordBatch(batch(ID, 0, 0, 1), 0, 0);
    ByteBuffer snapshot = states.snapshot();
    assertThat(withHeap(1 << 20).load(snapshot.limit(snapshot.limit() - 1), 0)).isFalse();
  }

  @Test
  void aMarkerAfterTheCoordinatorsConfirmationVoidsIt() {
    states.recordBatch(transactional(0, 0), 0, 0);
    states.recordBatch(commit(1), 0, 0);
    ByteBuffer next = transactional(2, 1);
    VerificationGuard guard =
        states.beginTransactionVerification(TransactionStart.of(next, false), 0, 2, 0);
    states.checkTransaction(next, 0, Optional.of(guard), 0);
    states.recordBatch(commit(2), 0, 0);
    assertThatThrownBy(() -> states.checkTransaction(next, 0, Optional.of(guard), 0))
        .isInstanceOf(InvalidTxnStateException.class);
  }

  @Test
  void anOpenTransactionOutlivesItsEraAndIsInTheSnapshot() {
    states.recordBatch(transactional(3, 0), 0, 0);
    states.recordBatch(batch(ID + 1, 4, 0, 1), 0, 0);
    states.enterEraOf(LeaderEpoch.firstOfNextEra(0));
    assertThat(states.knowsProducer(ID)).isTrue();
    assertThat(states.knowsProducer(ID + 1)).isFalse();
    assertThat(ProducerStates.openTransactionsOf(states.snapshot()).orElseThrow())
        .isEqualTo(Map.of(ID, 3L));
  }

  /** A snapshot has no offsets of markers, so one may have followed the noted times. */
  @ParameterizedTest
  @CsvSource({"true, 1, true", "true, 2, false", "false, 1, false"})
  void aProducerThatTheNotedTimesLackIsForgottenUnlessItMayHaveWrittenSince(
      boolean hasMarker, long timesEndOffset, boolean isKnown) {
    ProducerTimes none = states.lastSeenTimes(timesEndOffset, 0);
    states.recordBatch(hasMarker ? transactional(0, 0) : batch(ID, 0, 0, 1), 0, 0);
    if (hasMarker) {
      states.recordBatch(commit(1), 0, 0);
    }
    ProducerStates loaded = reloaded(0);
    loaded.restoreLastSeenTimes(none, 2);
    assertThat(loaded.knowsProducer(ID)).isEqualTo(isKnown);
  }

  @Test
  void eachRememberedBatchTakesHeapAndAFullLogRefusesOnlyNewProducers() {
    states.recordBatch(batch(ID, 0, 0, 1), 0, 0);
    long withOneBatch = states.heapBytes();
    states.recordBatch(batch(ID, 1, 1, 1), 0, 0);
    assertThat(states.heapBytes()).isGreaterThan(withOneBatch).isEqualTo(reloaded(0).heapBytes());
    ProducerStates small = withHeap(2_000);
    assertThatThrownBy(
            () -> {
              for (int id = 0; id < 100; id++) {
                small.checkCapacity(batch(id, id, 0, 1), 0, 0);
                small.recordBatch(batch(id, id, 0, 1), 0, 0);
              }
            })
        .isInstanceOf(ThrottlingQuotaExceededException.class);
    small.checkCapacity(batch(0, 100, 1, 1), 0, 0);
  }
}
