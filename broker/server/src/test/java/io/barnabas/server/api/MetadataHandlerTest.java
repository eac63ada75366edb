package io.barnabas.server.api;

import static io.barnabas.server.api.Wire.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.RegisterBroker;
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
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Metadata of partitions whose brokers a client cannot reach. */
class MetadataHandlerTest {
  private static final int CREATE_TOPICS = 7;
  private static final int LATEST = 13;

  /** Broker 1 has no listener at all, broker 2 the one that clients come in by. */
  private static void createOn(ControlContext context, List<Integer> brokers) {
    context
        .controller()
        .submit(
            new RegisterBroker(
                2,
                new Uuid(2, 2),
                Optional.empty(),
                List.of(new MetadataRecord.Endpoint("PLAINTEXT", "PLAINTEXT", "two", 9092)),
                List.of()))
        .join();
    CreatableTopic topic =
        new CreatableTopic().setName("t").setNumPartitions(-1).setReplicationFactor((short) -1);
    topic
        .assignments()
        .add(new CreatableReplicaAssignment().setPartitionIndex(0).setBrokerIds(brokers));
    CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(1_000);
    request.topics().add(topic);
    ControlHandlersTest.ask(
        new CreateTopicsHandler(context), CREATE_TOPICS, request, CreateTopicsResponseData.class);
  }

  private static MetadataResponsePartition ask(ControlContext context, int version) {
    MetadataRequestData request =
        new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName("t")));
    return ControlHandlersTest.ask(
            new MetadataHandler(context), version, request, MetadataResponseData.class)
        .topics()
        .find("t")
        .partitions()
        .getFirst();
  }

  @Test
  void aLeaderWithoutTheClientsListener() {
    ControlHandlersTest.run(
        context -> {
          createOn(context, List.of(1));
          for (int version = 0; version <= LATEST; version++) {
            MetadataResponsePartition partition = ask(context, version);
            assertThat(error(partition.errorCode()))
                .as("version %s", version)
                .isEqualTo(version < 6 ? Errors.LEADER_NOT_AVAILABLE : Errors.LISTENER_NOT_FOUND);
            assertThat(partition.leaderId()).isEqualTo(-1);
          }
        });
  }

  @Test
  void clientsOfTheFirstVersionHearOfNoBrokerWithoutAnAddress() {
    ControlHandlersTest.run(
        context -> {
          createOn(context, List.of(2, 1));
          assertThat(ask(context, 0).replicaNodes()).containsExactly(2);
          assertThat(error(ask(context, 0).errorCode())).isEqualTo(Errors.REPLICA_NOT_AVAILABLE);
          assertThat(ask(context, 1).replicaNodes()).containsExactly(2, 1);
          assertThat(error(ask(context, 1).errorCode())).isEqualTo(Errors.NONE);
        });
  }
}
