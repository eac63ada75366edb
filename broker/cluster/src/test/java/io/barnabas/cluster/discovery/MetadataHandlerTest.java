package io.barnabas.cluster.discovery;

import static io.barnabas.api.simulated.Wire.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.ControlNode;
import io.barnabas.cluster.topics.TopicsFeature;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.settings.SettingCatalog;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Metadata of partitions whose brokers a client cannot reach. */
class MetadataHandlerTest {
  private static final int CREATE_TOPICS = 7;
  private static final int LATEST = 13;

  private static void run(ControlNode.Body body) {
    ControlNode.run(
        SettingCatalog.of(DiscoveryFeature.SETTINGS),
        node -> {
          node.install(
              new DiscoveryFeature(
                  node.settings().atStart(),
                  node::image,
                  node.replicas(),
                  node.client(),
                  Optional::of),
              new TopicsFeature(
                  node.world().randomness(),
                  node.settings(),
                  node::image,
                  node.writer(),
                  node.quotas()));
          body.run(node);
        });
  }

  /** Broker 1 has no listener at all, broker 2 the one that clients come in by. */
  private static void createOn(ControlNode node, List<Integer> brokers) {
    node.controller()
        .submit(
            RegisterBroker.standalone(
                new RegisterBroker.Identity(
                    2,
                    new Uuid(2, 2),
                    Optional.empty(),
                    List.of(new MetadataRecord.Endpoint("PLAINTEXT", "PLAINTEXT", "two", 9092)),
                    List.of(),
                    List.of())))
        .join();
    CreatableTopic topic =
        new CreatableTopic().setName("t").setNumPartitions(-1).setReplicationFactor((short) -1);
    topic
        .assignments()
        .add(new CreatableReplicaAssignment().setPartitionIndex(0).setBrokerIds(brokers));
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(1_000);
    request.topics().add(topic);
    ControlNode.ask(
        node.handler(ApiKeys.CREATE_TOPICS),
        CREATE_TOPICS,
        request,
        CreateTopicsResponseData.class);
  }

  private static MetadataResponsePartition ask(ControlNode node, int version) {
    MetadataRequestData request =
        new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("t")));
    return ControlNode.ask(
            node.handler(ApiKeys.METADATA), version, request, MetadataResponseData.class)
        .topics()
        .find("t")
        .partitions()
        .getFirst();
  }

  @Test
  void aLeaderWithoutTheClientsListener() {
    run(node -> {
      createOn(node, List.of(1));
      for (int version = 0; version <= LATEST; version++) {
        MetadataResponsePartition partition = ask(node, version);
        assertThat(error(partition.errorCode()))
            .as("version %s", version)
            .isEqualTo(version < 6 ? Errors.LEADER_NOT_AVAILABLE : Errors.LISTENER_NOT_FOUND);
        assertThat(partition.leaderId()).isEqualTo(-1);
      }
    });
  }

  @Test
  void versionZeroOmitsBrokersWithoutAnAddress() {
    run(node -> {
      createOn(node, List.of(2, 1));
      assertThat(ask(node, 0).replicaNodes()).containsExactly(2);
      assertThat(error(ask(node, 0).errorCode())).isEqualTo(Errors.REPLICA_NOT_AVAILABLE);
      assertThat(ask(node, 1).replicaNodes()).containsExactly(2, 1);
      assertThat(error(ask(node, 1).errorCode())).isEqualTo(Errors.NONE);
    });
  }
}
