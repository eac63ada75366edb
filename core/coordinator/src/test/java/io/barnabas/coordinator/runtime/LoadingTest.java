package io.barnabas.coordinator.runtime;

import static io.barnabas.coordinator.runtime.ExampleMachineNode.SELF;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.image;
import static io.barnabas.coordinator.runtime.ExampleMachineNode.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.world.simulated.DelayRange;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.ByteBuffer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Test;

/** The load of a coordinator's partition comes to an end, whatever happens to the partition. */
class LoadingTest {
  private static final TopicPartition PARTITION =
      new TopicPartition("notes", Coordinator.partitionOf("a", ExampleMachineNode.PARTITIONS));

  @Test
  void aPartitionThatMovesAwayWhileItLoadsIsNotServed() {
    run(
        SimulationOptions.defaults(),
        node -> {
          // Each note takes a read of its own.
          for (int i = 0; i < 50; i++) {
            node.write("a", "x".repeat(1_000) + i).join();
          }
          node.replicas.reconcile(image(SELF, 1)).join();
          node.world.disk().slowDown(DelayRange.ofMicros(100_000, 200_000));
          node.become(image(SELF, 1));
          node.sleepMs(2_000);
          assertThatThrownBy(() -> node.read("a"))
              .isInstanceOf(CoordinatorLoadInProgressException.class);
          node.become(image(2, 2));
          node.world.disk().heal();
          node.sleepMs(20_000);
          assertThatThrownBy(() -> node.read("a")).isInstanceOf(NotCoordinatorException.class);
          assertThatThrownBy(node.write("a", "late")::join)
              .hasCauseInstanceOf(NotCoordinatorException.class);
          assertThat(node.leading(3).read("a")).endsWith("x49");
        });
  }

  /** Compaction leaves such batches, and a follower copies them. */
  @Test
  void aLogThatEndsInAnEmptyBatchIsLoaded() {
    run(
        SimulationOptions.defaults(),
        node -> {
          node.write("a", "1").join();
          node.become(image(2, 1));
          node.sleepMs(1_000);
          PartitionLog log = node.replicas.get(PARTITION).orElseThrow().log();
          long end = log.view().logEndOffset();
          log.append(emptyBatch(end, end + 2), new AppendContext(1, Origin.FOLLOWER));
          assertThat(log.view().logEndOffset()).isEqualTo(end + 3);
          node.become(image(SELF, 2));
          node.sleepMs(1_000);
          assertThat(node.read("a")).isEqualTo("1");
          assertThat(node.write("a", "2").join()).isEqualTo("1");
        });
  }

  private static ByteBuffer emptyBatch(long firstOffset, long lastOffset) {
    ByteBuffer batch = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
    DefaultRecordBatch.writeEmptyHeader(
        batch,
        RecordBatch.CURRENT_MAGIC_VALUE,
        RecordBatch.NO_PRODUCER_ID,
        RecordBatch.NO_PRODUCER_EPOCH,
        RecordBatch.NO_SEQUENCE,
        firstOffset,
        lastOffset,
        1,
        TimestampType.CREATE_TIME,
        1_000,
        false,
        false);
    return batch.flip();
  }
}
