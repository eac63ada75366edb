package io.barnabas.cluster.quorum;

import static io.barnabas.api.simulated.ControlNode.ask;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.ControlNode;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.cluster.RegisterController;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** What the protocol has of the quorum's members, on a standalone node. */
class RaftVoterHandlersTest {
  private static final int DESCRIBE = 2;
  private static final int ADD = 1;
  private static final int REMOVE = 0;

  private static final Uuid DIRECTORY = new Uuid(5, 6);

  private static void run(ControlNode.Body body) {
    ControlNode.run(node -> {
      node.install(
          new QuorumFeature(
              node.world(), node.settings().atStart(), node.controller(), Optional.empty()));
      body.run(node);
    });
  }

  @Test
  void theQuorumIsDescribed() {
    run(node -> {
      DescribeQuorumResponseData response = describe(node, Topic.CLUSTER_METADATA_TOPIC_NAME);
      assertThat(response.errorCode()).isEqualTo(Errors.NONE.code());
      PartitionData partition = response.topics().getFirst().partitions().getFirst();
      assertThat(partition.leaderId()).isEqualTo(1);
      assertThat(partition.leaderEpoch()).isEqualTo(node.controller().leadership().epoch());
      assertThat(partition.highWatermark()).isGreaterThan(1);
      assertThat(partition.observers()).isEmpty();
      assertThat(partition.currentVoters())
          .singleElement()
          .satisfies(voter -> {
            assertThat(voter.replicaId()).isEqualTo(1);
            assertThat(voter.logEndOffset()).isEqualTo(partition.highWatermark());
          });
      assertThat(response.nodes()).hasSize(1);
      assertThat(describe(node, "t").topics().getFirst().partitions().getFirst().errorCode())
          .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    });
  }

  private static DescribeQuorumResponseData describe(ControlNode node, String topic) {
    DescribeQuorumRequestData request =
        new DescribeQuorumRequestData()
            .setTopics(
                List.of(
                    new DescribeQuorumRequestData.TopicData()
                        .setTopicName(topic)
                        .setPartitions(
                            List.of(
                                new DescribeQuorumRequestData.PartitionData()
                                    .setPartitionIndex(0)))));
    return ask(
        node.handler(ApiKeys.DESCRIBE_QUORUM), DESCRIBE, request, DescribeQuorumResponseData.class);
  }

  @Test
  void aRequestForAVoterIsChecked() {
    run(node -> {
      AddRaftVoterRequestData request =
          new AddRaftVoterRequestData()
              .setClusterId("another")
              .setTimeoutMs(1_000)
              .setVoterId(2)
              .setVoterDirectoryId(DIRECTORY);
      assertAdded(node, request, Errors.INCONSISTENT_CLUSTER_ID);
      request.setClusterId(node.image().clusterId());
      assertAdded(node, request, Errors.INVALID_REQUEST);
      request
          .listeners()
          .add(
              new AddRaftVoterRequestData.Listener()
                  .setName("CONTROLLER")
                  .setHost("there")
                  .setPort(9093));
      assertAdded(node, request.setVoterId(1), Errors.DUPLICATE_VOTER);
      assertAdded(node, request.setVoterDirectoryId(Uuid.ZERO_UUID), Errors.INVALID_REQUEST);
      assertThat(add(node, request.setVoterId(2).setVoterDirectoryId(DIRECTORY)).errorMessage())
          .contains("controller.quorum.voters");
    });
  }

  @Test
  void aNodeThatIsNoControllerGetsNoVote() {
    run(node -> {
      MetadataRecord.ControllerImage self =
          new MetadataRecord.ControllerImage(1, new Uuid(7, 7), List.of(), List.of());
      node.controller().submit(new RegisterController(self)).join();
      AddRaftVoterRequestData request =
          new AddRaftVoterRequestData()
              .setClusterId(node.image().clusterId())
              .setTimeoutMs(1_000)
              .setVoterId(2)
              .setVoterDirectoryId(DIRECTORY);
      request
          .listeners()
          .add(
              new AddRaftVoterRequestData.Listener()
                  .setName("CONTROLLER")
                  .setHost("there")
                  .setPort(9093));
      AddRaftVoterResponseData response = add(node, request);
      assertThat(response.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
      assertThat(response.errorMessage()).contains("Node 2", "process.roles");
    });
  }

  private static void assertAdded(ControlNode node, AddRaftVoterRequestData request, Errors error) {
    assertThat(Errors.forCode(add(node, request).errorCode())).isEqualTo(error);
  }

  private static AddRaftVoterResponseData add(ControlNode node, AddRaftVoterRequestData request) {
    return ask(node.handler(ApiKeys.ADD_RAFT_VOTER), ADD, request, AddRaftVoterResponseData.class);
  }

  @Test
  void theOnlyVoterStays() {
    run(node -> {
      RemoveRaftVoterRequestData request =
          new RemoveRaftVoterRequestData()
              .setClusterId(null)
              .setVoterId(1)
              .setVoterDirectoryId(DIRECTORY);
      RemoveRaftVoterResponseData response =
          ask(
              node.handler(ApiKeys.REMOVE_RAFT_VOTER),
              REMOVE,
              request,
              RemoveRaftVoterResponseData.class);
      assertThat(response.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
      assertThat(response.errorMessage()).contains("controller.quorum.voters");
    });
  }
}
