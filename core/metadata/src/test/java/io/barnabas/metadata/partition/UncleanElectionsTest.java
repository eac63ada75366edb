package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.recovery.IsrTrust;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UncleanElectionsTest {
  private static final Uuid TOPIC = new Uuid(1, 1);

  /** Replicas 1 and 2 are in sync, 3 is eligible, and 4 may lack records. */
  @ParameterizedTest
  @CsvSource({"1,0", "2,0", "3,0", "4,1", "-1,0"})
  void onlyAReplicaThatMayLackRecordsCounts(int leader, int unclean) {
    PartitionImage before =
        new PartitionImage(
            List.of(1, 2, 3, 4),
            List.of(),
            List.of(1, 2),
            List.of(3),
            List.of(),
            List.of(),
            List.of(),
            1,
            5,
            5,
            List.of(),
            IsrTrust.FULL);
    ClusterImage image =
        ClusterImage.empty("cluster")
            .apply(
                List.of(
                    new MetadataRecord.TopicCreated("t", TOPIC),
                    new MetadataRecord.PartitionAdded(TOPIC, 0, before)));
    PartitionImage after = new PartitionImage(before.replicas(), List.of(leader), leader, 6, 6);
    MetadataRecord whole = new MetadataRecord.PartitionChanged(TOPIC, 0, after, Causes.UNRECORDED);
    MetadataRecord leaderOnly =
        new MetadataRecord.LeadersChanged(
            TOPIC,
            List.of(
                new MetadataRecord.LeaderAndIsr(
                    0, leader, List.of(leader), List.of(), 6, 6, IsrTrust.FULL)),
            Causes.UNRECORDED);
    assertThat(UncleanElections.countIn(List.of(whole), image)).isEqualTo(unclean);
    assertThat(UncleanElections.countIn(List.of(leaderOnly), image)).isEqualTo(unclean);
  }
}
