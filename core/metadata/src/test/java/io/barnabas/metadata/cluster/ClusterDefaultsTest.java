package io.barnabas.metadata.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.Partitions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

class ClusterDefaultsTest {
  private static final ConfigResource ALL = new ConfigResource(ConfigResource.Type.BROKER, "");

  private static ClusterImage with(ClusterImage image, int broker) {
    RegisterBroker command =
        new RegisterBroker(
            new RegisterBroker.Identity(
                broker,
                new Uuid(broker, broker),
                Optional.empty(),
                List.of(),
                List.of(),
                List.of()),
            RegisterBroker.StorageReport.of(RegisterBroker.Files.AS_LEFT),
            RegisterBroker.Mode.CLUSTER);
    return image.apply(command.decide(image, 0).records());
  }

  private static ClusterImage cluster(int brokers) {
    ClusterImage image = ClusterImage.empty("c");
    for (int i = 1; i <= brokers; i++) {
      image = with(image, i);
    }
    return image;
  }

  private static Optional<String> minimum(ClusterImage image) {
    return Optional.ofNullable(image.configsOf(ALL).get("min.insync.replicas"));
  }

  private static ClusterImage activated(ClusterImage image, Optional<String> file) {
    List<MetadataRecord> records =
        ClusterDefaults.recordsAtActivation(image, file, Optional.empty());
    return records.isEmpty() ? image : image.apply(records);
  }

  @Test
  void fromTheThirdBrokerOnTwoMustBeInSyncAndTopicsHaveThreeReplicas() {
    assertThat(minimum(cluster(2))).isEmpty();
    assertThat(ClusterDefaults.replicationFactor(cluster(2))).isEqualTo(1);
    assertThat(minimum(cluster(3))).contains("2");
    assertThat(ClusterDefaults.replicationFactor(cluster(3))).isEqualTo(3);
    assertThat(ClusterDefaults.replicationFactor(cluster(4))).isEqualTo(3);
  }

  @Test
  void existingTopicsWithTwoReplicasKeepTheirMinimum() {
    ClusterImage two = cluster(2);
    two = withTopic(two, "single", List.of(1));
    two = withTopic(two, "pair", List.of(1, 2));
    two = withTopic(two, "strict", List.of(1, 2));
    two = withTopic(two, "__consumer_offsets", List.of(1, 2));
    two =
        two.apply(
            List.of(
                new MetadataRecord.ConfigChanged(
                    topic("strict"), "min.insync.replicas", Optional.of("2"))));

    ClusterImage three = with(two, 3);

    assertThat(three.configsOf(topic("pair"))).isEqualTo(Map.of("min.insync.replicas", "1"));
    assertThat(three.configsOf(topic("strict"))).isEqualTo(Map.of("min.insync.replicas", "2"));
    assertThat(three.configsOf(topic("single"))).isEmpty();
    assertThat(three.configsOf(topic("__consumer_offsets"))).isEmpty();
    ClusterImage four = with(withTopic(three, "later", List.of(1, 2)), 4);
    assertThat(four.configsOf(topic("later"))).isEmpty();
  }

  private static ConfigResource topic(String name) {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  private static ClusterImage withTopic(ClusterImage image, String name, List<Integer> replicas) {
    Uuid id = new Uuid(7, image.topics().size());
    return image.apply(
        List.of(
            new MetadataRecord.TopicCreated(name, id),
            new MetadataRecord.PartitionAdded(
                id, 0, new PartitionImage(replicas, replicas, 1, 0, 0))));
  }

  @Test
  void whatTheFirstControllersFileSaysStays() {
    ClusterImage bootstrapped = activated(ClusterImage.empty("c"), Optional.of("1"));
    assertThat(minimum(bootstrapped)).contains("1");
    ClusterImage three = with(with(with(bootstrapped, 1), 2), 3);
    assertThat(minimum(three)).contains("1");
    assertThat(ClusterDefaults.recordsAtActivation(three, Optional.of("3"), Optional.empty()))
        .isEmpty();
  }

  @Test
  void aClusterThatHasNoSuchSettingYetGetsItFromItsNextController() {
    ClusterImage three =
        cluster(3)
            .apply(
                List.of(
                    new MetadataRecord.ConfigChanged(
                        ALL, "min.insync.replicas", Optional.empty())));
    assertThat(minimum(activated(three, Optional.empty()))).contains("2");
    assertThat(minimum(activated(three, Optional.of("3")))).contains("3");
    assertThat(ClusterDefaults.recordsAtActivation(cluster(2), Optional.empty(), Optional.empty()))
        .isEmpty();
  }

  /** Where nobody leads for want of a replica that has all, somebody does at once. */
  @Test
  void whetherElectionsMayBeUncleanIsWhatTheFirstActiveControllersFileSays() {
    ClusterImage image = Partitions.cluster("ffaa", "123 isr 1 led by -", Map.of());
    ClusterImage next =
        image.apply(
            ClusterDefaults.recordsAtActivation(image, Optional.of("1"), Optional.of("true")));
    assertThat(Partitions.show(next)).isEqualTo("123 isr 3 led by 3");
    assertThat(ClusterDefaults.recordsAtActivation(next, Optional.empty(), Optional.of("false")))
        .isEmpty();
  }
}
