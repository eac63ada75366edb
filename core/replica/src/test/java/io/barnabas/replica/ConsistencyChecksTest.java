package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.TransactionEnd;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.world.tasks.TaskStatus;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/**
 * A node's own checks of its replicas report nothing for legitimate states. {@link
 * ReplicaMutationsTest} runs these tests with the defects that the checks must report.
 */
class ConsistencyChecksTest extends LeaderFixture {
  private static final long PRODUCER = 7;

  private void assertNothingIsReported() {
    assertThat(world.tasks().outcomes()).filteredOn(TaskStatus.Outcomes::isFailing).isEmpty();
  }

  private static void appendInTransaction(Replica replica, int sequence) {
    ByteBuffer batch =
        MemoryRecords.withTransactionalRecords(
                Compression.NONE, PRODUCER, (short) 0, sequence, new SimpleRecord(new byte[1]))
            .buffer();
    replica.append(
        batch,
        Origin.CLIENT,
        Acks.ALL,
        OptionalInt.empty(),
        Optional.of(replica.log().beginTransactionVerification(TransactionStart.of(batch, false))));
  }

  @Test
  void aTruncationRemovesABatchAnEpochAndAnAbortMarker() {
    run(replica -> {
      appendInTransaction(replica, 0);
      appendInTransaction(replica, 1);
      change(replica, leader(1, 1, 1, 2));
      replica.endTransaction(
          new TransactionEnd(PRODUCER, (short) 0, 0, false, 0), OptionalInt.empty());
      change(replica, follower(2));
      PartitionLog log = replica.log();
      log.truncateTo(1, 2);
      assertNothingIsReported();
    });
  }

  @Test
  void aFollowerIsBehindItsLeadersHighWatermarkAndThenTruncatesBelowItsOwn() {
    run(replica -> {
      append(replica);
      sleep(100);
      change(replica, follower(1));
      replica.replication().onLeaderHighWatermark(1, 5);
      replica.log().truncateTo(0, 1);
      replica.replication().advanceHighWatermark();
      assertNothingIsReported();
      replica.replication().onTruncated();
      assertThat(replica.highWatermark()).isZero();
    });
  }

  @Test
  void aFollowerThatIsElectedDuringItsTruncationLeadsWithItsLogEndAsHighWatermark() {
    run(replica -> {
      append(replica);
      sleep(100);
      change(replica, follower(1));
      replica.replication().onLeaderHighWatermark(1, 1);
      assertThat(replica.highWatermark()).isOne();
      replica.log().truncateTo(0, 1);

      change(replica, leader(2, 2, 1, 2));
      append(replica);
      replica.replication().onTruncated();

      assertThat(replica.highWatermark()).as("node 2 lacks the new record").isZero();
    });
  }
}
