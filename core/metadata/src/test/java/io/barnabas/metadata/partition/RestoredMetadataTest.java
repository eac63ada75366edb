package io.barnabas.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Partitions;
import io.barnabas.metadata.cluster.UnregisterBroker;
import io.barnabas.metadata.partition.ElectNewest.Newest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who leads after a restore of the cluster metadata alone. */
class RestoredMetadataTest {
  private static ClusterImage restored(String partition) {
    ClusterImage image = Partitions.cluster("aaaa", partition, Map.of());
    return image.apply(RestoredMetadata.records(image));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "123 isr 23 led by 2",
        "123 isr 2 elr 3 led by -",
        "123 isr 3 olderFiles led by -"
      })
  void noReplicaLeadsBeforeAllWereCompared(String before) {
    ClusterImage image = restored(before);
    assertThat(Partitions.show(image)).isEqualTo("123 isr 123 olderFiles led by -");
    assertThat(RestoredMetadata.isAwaitingComparison(Partitions.of(image))).isTrue();
    assertThat(ElectNewest.hasNoCompleteReplicaToWaitFor(image, Partitions.of(image), Set.of()))
        .isTrue();
  }

  @Test
  void itStaysSoWhenBrokersRegisterOrAreGivenUp() {
    ClusterImage image = restored("123 isr 23 led by 2");
    ClusterImage fenced =
        image.apply(new Elections(image).changesWithoutBrokers(Set.of(1, 2, 3), Causes.UNRECORDED));
    ClusterImage without = fenced.apply(new UnregisterBroker(3).decide(fenced, 0).records());
    assertThat(RestoredMetadata.isAwaitingComparison(Partitions.of(without))).isTrue();
  }

  @Test
  void aTopicThatAllowsUncleanElectionsWaitsToo() {
    Map<String, String> unclean = Map.of("unclean.leader.election.enable", "true");
    ClusterImage image = Partitions.cluster("aaaa", "123 isr 23 led by 2", unclean);
    ClusterImage restored = image.apply(RestoredMetadata.records(image));
    ClusterImage later =
        restored.apply(new Elections(restored).changesWithoutBrokers(Set.of(3), Causes.UNRECORDED));
    assertThat(RestoredMetadata.isAwaitingComparison(Partitions.of(later))).isTrue();
  }

  @Test
  void theNewestLeadsThen() {
    ClusterImage image = restored("123 isr 23 led by 2");
    Newest newest = new Newest(Partitions.TOPIC, 0, Partitions.of(image).partitionEpoch(), 1, 9);
    ClusterImage led =
        image.apply(new ElectNewest(Set.of(), List.of(newest)).decide(image, 0).records());
    assertThat(Partitions.show(led)).isEqualTo("123 isr 1 led by 1");
  }

  @Test
  void aSingleReplicaNeedsNoComparison() {
    assertThat(Partitions.show(restored("1 isr 1 led by 1"))).isEqualTo("1 isr 1 led by 1");
  }

  @Test
  void theLastInSyncReplicaWithOlderFilesWaitsForItsNewerFiles() {
    ClusterImage image = Partitions.cluster("aaaa", "123 isr 3 olderFiles led by -", Map.of());
    assertThat(RestoredMetadata.isAwaitingComparison(Partitions.of(image))).isFalse();
  }
}
