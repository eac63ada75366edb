package io.barnabas.log;

import static io.barnabas.log.Compacted.COORDINATOR;
import static io.barnabas.log.Compacted.compact;
import static io.barnabas.log.Compacted.contents;
import static io.barnabas.log.Compacted.keyed;
import static io.barnabas.log.Samples.ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.partition.CleaningAbortedException;
import io.barnabas.log.recovery.LogRepair;
import io.barnabas.log.recovery.OffsetRange;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.io.IOException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.junit.jupiter.api.Test;

/** A producer has committed a transaction, and a repair has skipped the marker at offset 1. */
class CompactionAfterLossTest {
  private static final LogConfig CONFIG =
      Samples.config("cleanup.policy", "compact", "segment.ms", Long.toString(Long.MAX_VALUE));
  private static final long PRODUCER = 7;

  private interface Body {
    void run(LogDirectory logs, PartitionLog repaired) throws Exception;
  }

  private final SimulatedDisk disk = new SimulatedDisk(1L << 30);
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults(), disk);

  private void afterLoss(boolean isFollowedByAbort, Body body) {
    RunEnd end =
        world.run(() -> {
          long markerEndBytes;
          try (LogDirectory logs = Compacted.open(world)) {
            PartitionLog log = Compacted.log(logs, ID, CONFIG);
            transaction(log, 0, "paid", ControlRecordType.COMMIT);
            markerEndBytes = disk.size(Samples.log(0));
            if (isFollowedByAbort) {
              transaction(log, 1, "undone", ControlRecordType.ABORT);
            }
          }
          disk.corrupt(Samples.log(0), markerEndBytes - 3, 1);
          try (LogDirectory logs = Compacted.open(world)) {
            LogRepair repair =
                logs.beginRepair(ID, CONFIG, 0, new OffsetRange(0, Long.MAX_VALUE), 2);
            PartitionLog log = logs.finishRepair(ID, CONFIG, repair, /* isLossAccepted= */ false);
            log.watchHighWatermark(() -> log.view().logEndOffset());
            body.run(logs, log);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static void transaction(
      PartitionLog log, int sequence, String value, ControlRecordType outcome) throws IOException {
    Samples.appendVerified(
        log, Compacted.transactional(PRODUCER, sequence, keyed(1_000, "k", value)));
    log.append(Compacted.marker(PRODUCER, new EndTransactionMarker(outcome, 0)), COORDINATOR);
  }

  private void assertCompactionWaits(PartitionLog log) {
    assertThatThrownBy(() -> compact(world, log))
        .isInstanceOf(CleaningAbortedException.class)
        .hasMessageContaining("barnabas cluster accept-loss topic:0");
  }

  @Test
  void compactionWaitsUntilTheLossIsAccepted() {
    afterLoss(
        true,
        (_, log) -> {
          assertCompactionWaits(log);
          assertThat(contents(log)).containsExactly("0 k=paid", "2 k=undone", "3 marker");
        });
  }

  /** Consumers do not stop at such a loss. */
  @Test
  void compactionAlsoWaitsIfTheLastBatchWasLost() {
    afterLoss(false, (_, log) -> assertCompactionWaits(log));
  }

  @Test
  void theNextAbortDoesNotTakeTheCommittedRecordsWithIt() {
    afterLoss(
        true,
        (logs, log) -> {
          logs.acceptLoss(logs.setAsideFolders().getFirst().folder()).join();
          for (int pass = 0; pass < 2; pass++) {
            log.append(Compacted.batch("other", "value"), Samples.CLIENT);
            log.parts().compaction().requestCompaction();
            assertThat(compact(world, log)).isTrue();
            assertThat(contents(log)).contains("0 k=paid").doesNotContain("2 k=undone");
            assertThat(new CommittedReader(log, 1 << 20).offsets(0, 4)).contains(0L);
          }
        });
  }
}
