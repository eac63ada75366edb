package io.barnabas.cluster.configs.alteration;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Images;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.ClusterDefaults;
import io.barnabas.metadata.recovery.IsrTrust;
import io.barnabas.metadata.settings.BrokerSettings;
import io.barnabas.metadata.settings.GroupBounds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** The minimum of in-sync replicas as a setting of the whole cluster. */
class MinInsyncReplicasTest {
  private static final ConfigResource ALL = new ConfigResource(ConfigResource.Type.BROKER, "");
  private static final BrokerSettings SETTINGS =
      new BrokerSettings(
          new ConfigDef()
              .define("min.insync.replicas", ConfigDef.Type.INT, 1, ConfigDef.Importance.LOW, ""),
          Set.of(),
          (_, value) -> value);

  @Test
  void aLowerMinimumEndsTheEligibilityOfReplicasInTheSameDecision() {
    Uuid id = new Uuid(1, 2);
    List<Integer> none = List.of();
    var partition =
        new PartitionImage(
            List.of(1, 2, 3),
            List.of(),
            List.of(3),
            List.of(1, 2),
            none,
            none,
            none,
            3,
            5,
            7,
            List.of(),
            IsrTrust.FULL);
    ClusterImage brokers = Images.ofBrokers(3);
    ClusterImage before =
        brokers
            .apply(ClusterDefaults.recordsForBrokerCount(brokers))
            .apply(
                List.of(
                    new MetadataRecord.TopicCreated("words", id),
                    new MetadataRecord.PartitionAdded(id, 0, partition)));
    ClusterImage after = before.apply(alter(Optional.of("1")).decide(before, 0).records());
    assertThat(after.partition(id, 0).orElseThrow().elr()).isEmpty();
  }

  @Test
  void theClusterDefaultCanBeChangedButNotRemoved() {
    ClusterImage brokers = Images.ofBrokers(3);
    ClusterImage three = brokers.apply(ClusterDefaults.recordsForBrokerCount(brokers));
    assertThat(
            ClusterDefaults.minInsyncReplicas(
                three.apply(alter(Optional.of("1")).decide(three, 0).records())))
        .contains("1");
    var refusal = alter(Optional.empty()).decide(three, 0);
    assertThat(refusal.records()).isEmpty();
    assertThat(refusal.response().toString())
        .contains(
            "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.",
            "INVALID_CONFIG");
  }

  private static IncrementalAlterConfigs alter(Optional<String> value) {
    IncrementalAlterConfigs.Op op =
        new IncrementalAlterConfigs.Op(
            "min.insync.replicas", value.isPresent() ? OpType.SET : OpType.DELETE, value);
    return new IncrementalAlterConfigs(
        List.of(new IncrementalAlterConfigs.Change(ALL, List.of(op))),
        false,
        Map.of(),
        SETTINGS,
        GroupBounds.DEFAULTS);
  }
}
