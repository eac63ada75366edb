package io.barnabas.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.control.membership.ReplicaEndOffsets.Partition;
import io.barnabas.log.recovery.ReplicaLog;
import io.barnabas.log.segment.EpochEnd;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import io.barnabas.metadata.partition.ElectNewest.Newest;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

/** Finding the replica with the newest records of a partition without a leader, in epoch 8. */
class ReplicaEndOffsetsTest {
  private static final PartitionImage STATE =
      new PartitionImage(List.of(1, 2, 3), List.of(1), PartitionImage.NO_LEADER, 8, 20);
  private static final Partition PARTITION =
      new Partition(
          new TopicImage("t", new Uuid(1, 2), HashTreePMap.singleton(0, STATE)), 0, STATE);

  @Test
  void theEpochOfTheLastRecordCountsFirstThenTheLength() {
    assertThat(PARTITION.newestReplica(Map.of(1, log(6, 300), 2, log(7, 100), 3, log(7, 200))))
        .map(Newest::broker)
        .contains(3);
  }

  /** Such a broker responds with the partition's epoch, however old or few its records are. */
  @Test
  void aBrokerOfTheFirstReleaseIsNotTakenForTheNewest() {
    Map<Integer, ReplicaLog> ends = Map.of(2, log(7, 1_000_000), 3, log(8, 0));
    assertThat(PARTITION.newestReplica(ends)).map(Newest::broker).contains(2);
    assertThat(PARTITION.hasReportedLastEpoch(ends, 2)).isTrue();
    assertThat(PARTITION.hasReportedLastEpoch(ends, 3)).isFalse();
  }

  private static ReplicaLog log(int epoch, long endOffset) {
    return ReplicaLog.intact(new EpochEnd(epoch, endOffset), 0);
  }
}
