package io.barnabas.log;

import static io.barnabas.log.Compacted.keyed;
import static io.barnabas.log.Samples.CLIENT;
import static io.barnabas.log.Samples.FOLDER;
import static io.barnabas.log.Samples.ID;
import static io.barnabas.log.Samples.batch;
import static io.barnabas.log.Samples.config;
import static io.barnabas.log.Samples.flushed;
import static io.barnabas.log.Samples.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.ActiveProducer;
import io.barnabas.log.producer.IdleTransaction;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.producer.VerificationGuard;
import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.segment.Segment;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.DiskFile;
import io.barnabas.world.FileRegion;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.TransactionCoordinatorFencedException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/**
 * The log's state of transactions: the last stable offset, the aborted ones, and the markers that
 * may end them.
 */
class TransactionsTest {
  private static final LogConfig CONFIG =
      config("segment.bytes", "400", "segment.ms", Long.toString(Long.MAX_VALUE));

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private long seed;

  private interface Step {
    void run(PartitionLog log) throws Exception;
  }

  /** Opens a log, and closes it cleanly afterwards. */
  private void withLog(Step step) {
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = open(world)) {
            PartitionLog log = logs.openOrCreate(ID, CONFIG);
            log.watchHighWatermark(() -> log.view().logEndOffset());
            step.run(log);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static long write(PartitionLog log, long producerId, int epoch, int sequence)
      throws IOException {
    return Samples.appendVerified(log, batchOf(producerId, epoch, sequence)).firstOffset();
  }

  private static ByteBuffer batchOf(long producerId, int epoch, int sequence) {
    return MemoryRecords.withTransactionalRecords(
            Compression.NONE, producerId, (short) epoch, sequence, keyed(1_000, "k", "v"))
        .buffer();
  }

  private static void end(
      PartitionLog log, long producerId, int epoch, boolean commits, int coordinator, int version)
      throws IOException {
    log.endTransaction(
        new TransactionEnd(producerId, (short) epoch, coordinator, commits, version), 0);
  }

  private static void abort(PartitionLog log, long producerId) throws IOException {
    end(log, producerId, 0, false, 3, 0);
  }

  private static void commit(PartitionLog log, long producerId) throws IOException {
    end(log, producerId, 0, true, 3, 0);
  }

  private static List<AbortedTransaction> aborted(PartitionLog log, long from, long upTo)
      throws IOException {
    try (LogSlice slice = log.readCommitted(from, upTo, 1 << 20, true)) {
      return slice.abortedTransactions();
    }
  }

  @Test
  void stableIsWhatNoTransactionThatIsOpenOrNotReplicatedReaches() {
    withLog(log -> {
      log.append(batch("plain"), CLIENT);
      write(log, 5, 0, 0);
      write(log, 6, 0, 0);
      assertThat(log.lastStableOffset(3)).isEqualTo(1);
      assertThat(log.lastStableOffset(1)).isEqualTo(1);
      assertThat(log.lastStableOffset(0)).isZero();
      abort(log, 5);
      assertThat(log.lastStableOffset(3)).as("its marker may still be lost").isEqualTo(1);
      assertThat(log.lastStableOffset(4)).isEqualTo(2);
      commit(log, 6);
      assertThat(log.lastStableOffset(4)).isEqualTo(2);
      assertThat(log.lastStableOffset(5)).isEqualTo(5);
      assertThat(log.append(batch("plain"), CLIENT).firstOffset()).isEqualTo(5);
      assertThat(log.lastStableOffset(6)).isEqualTo(6);
      assertThat(aborted(log, 0, 6)).containsExactly(new AbortedTransaction(5, 1, 3, 2));
      assertThat(aborted(log, 4, 6)).isEmpty();
    });
  }

  @Test
  void transactionStateSurvivesRestartsAndTruncations() {
    withLog(log -> {
      for (int i = 0; i < 9; i++) {
        write(log, i, 0, 0);
      }
      for (int i = 0; i < 9; i += 2) {
        abort(log, i);
      }
      assertThat(log.segmentCount()).isGreaterThan(2);
      assertThat(log.lastStableOffset(14)).isEqualTo(1);
    });
    AbortedTransaction first = new AbortedTransaction(0, 0, 9, 1);
    AbortedTransaction second = new AbortedTransaction(2, 2, 10, 1);
    withLog(log -> {
      assertThat(log.lastStableOffset(14)).isEqualTo(1);
      assertThat(aborted(log, 0, 14)).hasSize(5).startsWith(first, second);
      log.truncateTo(11, 0);
      assertThat(aborted(log, 0, 11)).containsExactly(first, second);
      commit(log, 1);
      assertThat(log.lastStableOffset(12)).isEqualTo(3);
    });
    withLog(log -> {
      assertThat(log.lastStableOffset(12)).isEqualTo(3);
      assertThat(aborted(log, 0, 12)).containsExactly(first, second);
      log.deleteRecordsBefore(5);
      assertThat(log.lastStableOffset(12)).isEqualTo(5);
      log.truncateFullyAndStartAt(20, 0);
      assertThat(log.lastStableOffset(20)).isEqualTo(20);
      assertThat(aborted(log, 20, 20)).isEmpty();
    });
  }

  @Test
  void noBitOfAnIndexFlipsUnseen() throws IOException {
    withLog(log -> {
      write(log, 5, 0, 0);
      abort(log, 5);
      for (int i = 0; i < 8; i++) {
        log.append(batch("plain"), CLIENT);
      }
    });
    Path file = FOLDER.resolve(Segment.name(0, ".txnindex"));
    byte[] content = disk.content(file);
    for (int bit = 0; bit < 8 * content.length; bit++) {
      disk.corrupt(file, bit / 8, 1 << (bit % 8));
      withLog(log ->
          assertThat(aborted(log, 0, 10)).containsExactly(new AbortedTransaction(5, 0, 1, 2)));
      assertThat(disk.content(file)).as("bit %s", bit).isEqualTo(content);
    }
  }

  @Test
  void markersOfOldEpochsEndNothing() {
    withLog(log -> {
      write(log, 5, 3, 0);
      assertThatThrownBy(() -> end(log, 5, 2, false, 3, 0))
          .isInstanceOf(InvalidProducerEpochException.class);
      assertThatThrownBy(() -> end(log, 5, 3, false, 3, 2))
          .isInstanceOf(InvalidProducerEpochException.class);
      end(log, 5, 4, false, 3, 2);
      assertThat(log.producers())
          .containsExactly(new ActiveProducer(5, (short) 4, -1, timeOf(log), 3, -1));
      write(log, 5, 4, 0);
      assertThatThrownBy(() -> end(log, 5, 5, true, 2, 2))
          .isInstanceOf(TransactionCoordinatorFencedException.class);
      assertThat(log.lastStableOffset(3)).isEqualTo(2);
      assertThat(log.view().logEndOffset()).isEqualTo(3);
    });
  }

  /** The coordinator may have got no response to the first marker. */
  @Test
  void aMarkerMayBeRepeatedUntilTheNextTransactionBegins() {
    withLog(log -> {
      write(log, 5, 3, 0);
      end(log, 5, 4, true, 3, 2);
      end(log, 5, 4, true, 3, 2);
      assertThat(log.view().logEndOffset()).as("the second one is not written").isEqualTo(2);
      write(log, 5, 4, 0);
      assertThatThrownBy(() -> end(log, 5, 4, true, 3, 2))
          .isInstanceOf(InvalidProducerEpochException.class);
      assertThat(log.lastStableOffset(3)).isEqualTo(2);
    });
  }

  @Test
  void theGreatestEpochEndsItsOwnTransaction() {
    withLog(log -> {
      write(log, 5, Short.MAX_VALUE, 0);
      end(log, 5, Short.MAX_VALUE, true, 3, 2);
      assertThat(log.lastStableOffset(2)).isEqualTo(2);
    });
  }

  private static Optional<VerificationGuard> guard(
      PartitionLog log, int epoch, int sequence, boolean hasOwnEpoch) {
    return Optional.of(
        log.beginTransactionVerification(
            new TransactionStart(5, (short) epoch, sequence, hasOwnEpoch)));
  }

  private static void write(
      PartitionLog log, int epoch, int sequence, Optional<VerificationGuard> guard)
      throws IOException {
    log.append(
        batchOf(5, epoch, sequence),
        new AppendContext(Math.max(0, log.latestEpoch().value()), Origin.CLIENT, guard));
  }

  @Test
  void noTransactionBeginsWithoutTheWordOfItsCoordinator() {
    withLog(log -> {
      assertThatThrownBy(() -> write(log, 0, 0, Optional.empty()))
          .isInstanceOf(InvalidTxnStateException.class);
      Optional<VerificationGuard> ofOtherEpoch = guard(log, 1, 0, true);
      assertThatThrownBy(() -> write(log, 0, 0, ofOtherEpoch))
          .isInstanceOf(InvalidTxnStateException.class);
      write(log, 0, 0, guard(log, 0, 0, true));
      Optional<VerificationGuard> whileOpen = guard(log, 0, 1, true);
      assertThat(whileOpen.orElseThrow().needsCoordinator()).isFalse();
      write(log, 0, 1, whileOpen);
      end(log, 5, 1, true, 3, 2);
      assertThatThrownBy(() -> guard(log, 0, 2, true))
          .isInstanceOf(InvalidProducerEpochException.class);
      assertThatThrownBy(() -> write(log, 1, 0, Optional.empty()))
          .isInstanceOf(InvalidTxnStateException.class);
    });
  }

  /** The marker ended the transaction that the coordinator had confirmed. */
  @Test
  void aMarkerOrANewLeaderEpochVoidsTheVerification() {
    withLog(log -> {
      Optional<VerificationGuard> beforeMarker = guard(log, 0, 0, false);
      abort(log, 5);
      assertThatThrownBy(() -> write(log, 0, 0, beforeMarker))
          .isInstanceOf(InvalidTxnStateException.class);
      Optional<VerificationGuard> beforeEpoch = guard(log, 0, 0, false);
      log.assignEpochStart(1);
      assertThatThrownBy(() -> write(log, 0, 0, beforeEpoch))
          .isInstanceOf(NotLeaderOrFollowerException.class);
      write(log, 0, 0, guard(log, 0, 0, false));
    });
  }

  /** Another node led for a while. It had none of the transaction's records, or its marker. */
  @Test
  void aTransactionThatIsNoLongerOpenAfterANewLeaderEpochIsConfirmedAgain() {
    withLog(log -> {
      write(log, 0, 0, guard(log, 0, 0, false));
      Optional<VerificationGuard> beforeMarker = guard(log, 0, 1, false);
      abort(log, 5);
      assertThatThrownBy(() -> write(log, 0, 1, beforeMarker))
          .isInstanceOf(InvalidTxnStateException.class);
      write(log, 0, 1, guard(log, 0, 1, false));
      Optional<VerificationGuard> beforeEpoch = guard(log, 0, 2, false);
      log.truncateTo(2, 0);
      log.assignEpochStart(2);
      assertThatThrownBy(() -> write(log, 0, 2, beforeEpoch))
          .isInstanceOf(NotLeaderOrFollowerException.class);
      write(log, 0, 1, guard(log, 0, 1, false));
    });
  }

  /** It has the epoch of the next one. The coordinator has confirmed that in the meantime. */
  @Test
  void theMarkerOfTheTransactionBeforeLeavesTheVerificationAsItIs() {
    withLog(log -> {
      write(log, 0, 0, guard(log, 0, 0, true));
      Optional<VerificationGuard> next = guard(log, 1, 0, true);
      end(log, 5, 1, true, 3, 2);
      write(log, 1, 0, next);
      Optional<VerificationGuard> ended = guard(log, 2, 0, true);
      end(log, 5, 2, true, 3, 2);
      end(log, 5, 3, false, 3, 2);
      assertThatThrownBy(() -> write(log, 2, 0, ended))
          .isInstanceOf(InvalidProducerEpochException.class);
    });
  }

  /** The log may have forgotten an old producer, whose sequence goes on through transactions. */
  @Test
  void anUnknownProducerBeginsWithTheLowestSequenceThatItAskedFor() {
    withLog(log -> {
      assertThatThrownBy(() -> write(log, 0, 7, guard(log, 0, 7, true)))
          .as("an epoch of its own begins with 0")
          .isInstanceOf(OutOfOrderSequenceException.class);
      write(log, 0, 7, guard(log, 0, 7, false));
    });
  }

  @Test
  void aBatchDoesNotOvertakeOneWhoseVerificationFailed() {
    withLog(log -> {
      Optional<VerificationGuard> failed = guard(log, 0, 3, false);
      assertThat(failed.orElseThrow().needsCoordinator()).isTrue();
      assertThatThrownBy(() -> write(log, 0, 4, guard(log, 0, 4, false)))
          .isInstanceOf(OutOfOrderSequenceException.class);
      write(log, 0, 3, guard(log, 0, 3, false));
      write(log, 0, 4, Optional.empty());
    });
  }

  /** By a leader that has found out that no coordinator knows the transaction. */
  @Test
  void aTransactionIsEndedForItsSilenceOnlyIfItIsSilentStill() {
    withLog(log -> {
      write(log, 5, 3, 0);
      write(log, 6, 0, 0);
      assertThat(log.idleTransactions(1)).isEmpty();
      List<IdleTransaction> silent = log.idleTransactions(0);
      assertThat(silent).extracting(IdleTransaction::producerId).containsExactlyInAnyOrder(5L, 6L);
      write(log, 6, 0, 1);
      for (IdleTransaction each : silent) {
        TransactionEnd end =
            new TransactionEnd(
                each.producerId(),
                each.producerEpoch(),
                each.coordinatorEpoch(),
                false,
                1,
                Optional.of(each.guard()));
        if (each.producerId() == 5) {
          log.endTransaction(end, 0);
        }
        assertThatThrownBy(() -> log.endTransaction(end, 0))
            .isInstanceOf(InvalidTxnStateException.class);
      }
      assertThat(log.lastStableOffset(4)).isEqualTo(1);
    });
  }

  private static long timeOf(PartitionLog log) throws IOException {
    return Samples.records(log).getLast().timestamp();
  }

  @Test
  void producerInATransactionWritesNothingWithoutOne() {
    withLog(log -> {
      write(log, 5, 0, 0);
      assertThatThrownBy(() -> log.append(Samples.idempotent(5, 0, 1, 1), CLIENT))
          .isInstanceOf(InvalidTxnStateException.class);
      commit(log, 5);
      log.append(Samples.idempotent(5, 0, 1, 1), CLIENT);
    });
  }

  @Test
  void followersKnowTheSame() {
    TopicIdPartition copy = new TopicIdPartition(new Uuid(1, 3), 0, "copy");
    SimulatedWorld world = new SimulatedWorld(seed++, SimulationOptions.defaults(), disk);
    RunEnd end =
        world.run(() -> {
          try (LogDirectory logs = open(world)) {
            PartitionLog leader = logs.openOrCreate(ID, CONFIG);
            write(leader, 5, 0, 0);
            write(leader, 6, 0, 0);
            abort(leader, 5);
            write(leader, 5, 0, 1);
            PartitionLog follower = logs.openOrCreate(copy, CONFIG);
            try (LogSlice slice = leader.readCommitted(0, 4, 1 << 20, true)) {
              for (FileRegion region : slice.regions()) {
                ByteBuffer bytes = ByteBuffer.allocate(region.length());
                region.file().read(bytes, region.position());
                follower.append(bytes.flip(), new AppendContext(0, Origin.FOLLOWER));
              }
              assertThat(aborted(follower, 0, 4))
                  .containsExactly(new AbortedTransaction(5, 0, 2, 1))
                  .isEqualTo(slice.abortedTransactions());
            }
            assertThat(follower.lastStableOffset(4)).isEqualTo(1);
            assertThat(follower.lastStableOffset(2)).as("the marker is not known").isZero();
            assertThat(follower.producers()).isEqualTo(leader.producers());
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private List<Path> snapshots() throws IOException {
    return disk.list(FOLDER).stream()
        .filter(name -> name.toString().endsWith(".snapshot"))
        .map(FOLDER::resolve)
        .sorted()
        .toList();
  }

  /** A power loss can bring a removed file back, and newer ones may not have been written yet. */
  @Test
  void aSnapshotFromBeforeTheFirstSegmentSaysNothing() throws IOException {
    withLog(log -> {
      write(log, 5, 0, 0);
      while (log.segmentCount() < 2) {
        log.append(batch("plain"), CLIENT);
      }
      commit(log, 5);
    });
    Path old = snapshots().getFirst();
    byte[] hasItOpen = disk.content(old);
    withLog(log -> {
      while (log.segmentCount() < 3) {
        log.append(batch("plain"), CLIENT);
      }
      flushed(log);
      log.deleteRecordsBefore(log.view().logEndOffset() - 1);
      Samples.directory(log).runRetentionCheck();
      assertThat(log.segmentCount()).isEqualTo(1);
    });
    for (Path newer : snapshots()) {
      disk.delete(newer);
    }
    try (DiskFile file = disk.openForAppend(old)) {
      file.append(ByteBuffer.wrap(hasItOpen));
    }
    withLog(log -> {
      long end = log.view().logEndOffset();
      assertThat(log.lastStableOffset(end)).isEqualTo(end);
    });
  }
}
