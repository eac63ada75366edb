package io.barnabas.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.ImageCodec;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.history.MetadataSnapshot;
import io.barnabas.quorum.InitialState;
import io.barnabas.world.real.RealWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class StoredMetadataTest {
  private static final Uuid TOPIC = new Uuid(1, 2);

  /** Two of three nodes died at once, so the third node's metadata has them as alive. */
  @Test
  void aRebootstrapFencesAllBrokers() throws Exception {
    List<MetadataRecord> records = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      records.add(
          new MetadataRecord.BrokerRegistered(
              new BrokerImage(id, id, new Uuid(7, id), Optional.empty(), List.of())));
    }
    records.add(new MetadataRecord.TopicCreated("words", TOPIC));
    List<Integer> all = List.of(1, 2, 3);
    records.add(new MetadataRecord.PartitionAdded(TOPIC, 0, new PartitionImage(all, all, 2, 5, 7)));
    ClusterImage image = ClusterImage.empty("cluster").apply(records);
    InitialState origin =
        StoredMetadata.initialStateForRebootstrap(
            RealWorld.create(),
            "cluster",
            listener -> listener.loadSnapshot(image.version(), ImageCodec.encode(image)),
            Set.of(2, 3),
            false);
    ClusterImage bootstrapped = MetadataSnapshot.decode(origin.state()).image();
    assertThat(bootstrapped.brokers().values()).hasSize(3).allMatch(BrokerImage::fenced);
    PartitionImage partition = bootstrapped.partition(TOPIC, 0).orElseThrow();
    assertThat(partition.leader()).isEqualTo(PartitionImage.NO_LEADER);
    assertThat(partition.isr()).isEqualTo(all);
  }
}
