package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.conformance.Subject.Topic;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What clients are told when they commit at the wrong time, or when another one is them by now. */
@OnEverySubject
class GroupRequestsTest {
  private static final String TYPE = "consumer";
  private static final int SESSION_MS = 30_000;
  private static final long LIMIT_MS = 180_000;

  private final Subject subject;

  GroupRequestsTest(Subject subject) {
    this.subject = subject;
  }

  @Test
  void commitsOfAClassicMember() throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    String group = "commits-of-" + topic.name();
    try (RawClient client = connect(group)) {
      String id = join(client, group, "", null).memberId();
      JoinGroupResponseData joined = join(client, group, id, null);
      int generation = joined.generationId();
      assertThat(commit(client, group, topic, id, null, generation))
          .as("before it has its share")
          .isEqualTo(Errors.REBALANCE_IN_PROGRESS);
      assertThat(sync(client, group, id, null, generation)).isEqualTo(Errors.NONE);
      assertThat(commit(client, group, topic, id, null, generation)).isEqualTo(Errors.NONE);
      assertThat(commit(client, group, topic, id, null, generation + 1))
          .isEqualTo(Errors.ILLEGAL_GENERATION);
      assertThat(commit(client, group, topic, "somebody", null, generation))
          .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
      assertThat(commit(client, group, topic, "", null, -1))
          .as("as if it had no members")
          .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
      assertThat(committedMetadata(client, group, topic)).isEqualTo("about 7");
    }
  }

  @Test
  void whoComesBackAsAStaticMemberFencesWhoWasIt() throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    String group = "static-of-" + topic.name();
    try (RawClient client = connect(group)) {
      JoinGroupResponseData first = join(client, group, "", "i");
      assertThat(sync(client, group, first.memberId(), "i", first.generationId()))
          .isEqualTo(Errors.NONE);
      JoinGroupResponseData second = join(client, group, "", "i");
      assertThat(second.memberId()).isNotEqualTo(first.memberId());
      assertThat(second.generationId())
          .as("nothing is shared anew")
          .isEqualTo(first.generationId());
      int generation = second.generationId();
      assertThat(heartbeat(client, group, first.memberId(), "i", generation))
          .isEqualTo(Errors.FENCED_INSTANCE_ID);
      assertThat(commit(client, group, topic, first.memberId(), "i", generation))
          .isEqualTo(Errors.FENCED_INSTANCE_ID);
      assertThat(sync(client, group, first.memberId(), "i", generation))
          .isEqualTo(Errors.FENCED_INSTANCE_ID);
      assertThat(sync(client, group, second.memberId(), "i", generation)).isEqualTo(Errors.NONE);
      assertThat(heartbeat(client, group, second.memberId(), "i", generation))
          .isEqualTo(Errors.NONE);
      assertThat(commit(client, group, topic, second.memberId(), "i", generation))
          .isEqualTo(Errors.NONE);
    }
  }

  @Test
  void commitsOfAMemberOfTheConsumerProtocol() throws Exception {
    Topic topic = subject.newTopic(1, Map.of());
    String group = "epochs-of-" + topic.name();
    try (RawClient client = connect(group)) {
      ConsumerGroupHeartbeatResponseData joined =
          ask(
              ConsumerGroupHeartbeatResponseData.class,
              client,
              ApiKeys.CONSUMER_GROUP_HEARTBEAT,
              1,
              new ConsumerGroupHeartbeatRequestData()
                  .setGroupId(group)
                  .setMemberId("m")
                  .setRebalanceTimeoutMs(SESSION_MS)
                  .setSubscribedTopicNames(List.of(topic.name()))
                  .setTopicPartitions(List.of()));
      assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.NONE);
      int epoch = joined.memberEpoch();
      assertThat(commit(client, group, topic, "m", null, epoch)).isEqualTo(Errors.NONE);
      assertThat(commit(client, group, topic, "m", null, epoch + 1))
          .isEqualTo(Errors.STALE_MEMBER_EPOCH);
      assertThat(commit(client, group, topic, "m", null, epoch - 1))
          .isEqualTo(Errors.STALE_MEMBER_EPOCH);
      assertThat(commit(client, group, topic, "somebody", null, epoch))
          .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
      assertThat(committedMetadata(client, group, topic)).isEqualTo("about 7");
    }
  }

  /** A connection to a broker that coordinates the group by now. */
  private RawClient connect(String group) throws Exception {
    RawClient client = subject.connect();
    Await.until(
        "a coordinator",
        LIMIT_MS,
        () -> {
          FindCoordinatorResponseData found =
              ask(
                  FindCoordinatorResponseData.class,
                  client,
                  ApiKeys.FIND_COORDINATOR,
                  4,
                  new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)));
          return found.coordinators().getFirst().errorCode() == Errors.NONE.code()
              && heartbeat(client, group, "nobody", null, 1) == Errors.UNKNOWN_MEMBER_ID;
        });
    return client;
  }

  private static <T extends ApiMessage> T ask(
      Class<T> response, RawClient client, ApiKeys api, int version, ApiMessage request)
      throws IOException {
    return client.call(api, version, request, response);
  }

  private static JoinGroupResponseData join(
      RawClient client, String group, String memberId, @Nullable String instanceId)
      throws IOException {
    JoinGroupRequestProtocolCollection protocols = new JoinGroupRequestProtocolCollection();
    protocols.add(new JoinGroupRequestProtocol().setName("mine").setMetadata(new byte[] {1}));
    return ask(
        JoinGroupResponseData.class,
        client,
        ApiKeys.JOIN_GROUP,
        9,
        new JoinGroupRequestData()
            .setGroupId(group)
            .setMemberId(memberId)
            .setGroupInstanceId(instanceId)
            .setSessionTimeoutMs(SESSION_MS)
            .setRebalanceTimeoutMs(SESSION_MS)
            .setProtocolType(TYPE)
            .setProtocols(protocols));
  }

  private static Errors sync(
      RawClient client, String group, String memberId, @Nullable String instanceId, int generation)
      throws IOException {
    SyncGroupResponseData response =
        ask(
            SyncGroupResponseData.class,
            client,
            ApiKeys.SYNC_GROUP,
            5,
            new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGroupInstanceId(instanceId)
                .setGenerationId(generation)
                .setProtocolType(TYPE)
                .setProtocolName("mine")
                .setAssignments(
                    List.of(
                        new SyncGroupRequestAssignment()
                            .setMemberId(memberId)
                            .setAssignment(new byte[] {2}))));
    return Errors.forCode(response.errorCode());
  }

  private static Errors heartbeat(
      RawClient client, String group, String memberId, @Nullable String instanceId, int generation)
      throws IOException {
    HeartbeatResponseData response =
        ask(
            HeartbeatResponseData.class,
            client,
            ApiKeys.HEARTBEAT,
            4,
            new HeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGroupInstanceId(instanceId)
                .setGenerationId(generation));
    return Errors.forCode(response.errorCode());
  }

  private static Errors commit(
      RawClient client,
      String group,
      Topic topic,
      String memberId,
      @Nullable String instanceId,
      int generation)
      throws IOException {
    OffsetCommitResponseData response =
        ask(
            OffsetCommitResponseData.class,
            client,
            ApiKeys.OFFSET_COMMIT,
            9,
            new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGroupInstanceId(instanceId)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(
                    List.of(
                        new OffsetCommitRequestTopic()
                            .setName(topic.name())
                            .setPartitions(
                                List.of(
                                    new OffsetCommitRequestPartition()
                                        .setPartitionIndex(0)
                                        .setCommittedOffset(7)
                                        .setCommittedMetadata("about 7"))))));
    return Errors.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  private static String committedMetadata(RawClient client, String group, Topic topic)
      throws IOException {
    OffsetFetchResponseData response =
        ask(
            OffsetFetchResponseData.class,
            client,
            ApiKeys.OFFSET_FETCH,
            9,
            new OffsetFetchRequestData()
                .setGroups(
                    List.of(
                        new OffsetFetchRequestGroup()
                            .setGroupId(group)
                            .setTopics(
                                List.of(
                                    new OffsetFetchRequestTopics()
                                        .setName(topic.name())
                                        .setPartitionIndexes(List.of(0)))))));
    return response.groups().getFirst().topics().getFirst().partitions().getFirst().metadata();
  }
}
