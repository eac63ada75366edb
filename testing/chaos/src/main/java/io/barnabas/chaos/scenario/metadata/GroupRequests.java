package io.barnabas.chaos.scenario.metadata;

import io.barnabas.chaos.scenario.metadata.SmallGroup.Offsets;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * What the one member of a group asks its coordinator. Every error is thrown: the member then
 * begins from the start.
 *
 * @param group its name
 * @param isClassic whether it is of the classic protocol
 * @param offsetVersion of OffsetCommit and OffsetFetch; 10 says topic ids in place of names
 */
record GroupRequests(String group, boolean isClassic, int offsetVersion, Topic topic) {
  private static final int FIRST_WITH_TOPIC_IDS = 10;
  private static final int TIMEOUT_MS = 30_000;
  private static final String INSTANCE = "only";
  private static final String ASSIGNOR = "range";

  /** What the group reads. */
  record Topic(String name, int partitions) {}

  /**
   * A member that has joined.
   *
   * @param epoch or generation
   */
  record Member(String id, int epoch) {
    /** No member: an administrator asks. */
    static final Member NONE = new Member("", -1);
  }

  private static void check(short error) throws IOException {
    if (error != Errors.NONE.code()) {
      throw new IOException(Errors.forCode(error).name());
    }
  }

  /** Connects to the coordinator that one of the nodes names. */
  RawClient coordinator(ClusterProcess cluster) throws IOException {
    IOException last = new IOException("no node runs");
    for (int id : cluster.ids()) {
      BrokerProcess node = cluster.node(id);
      try (RawClient client = RawClient.connect(node.address())) {
        FindCoordinatorResponseData.Coordinator found =
            client
                .call(
                    ApiKeys.FIND_COORDINATOR,
                    4,
                    new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)),
                    FindCoordinatorResponseData.class)
                .coordinators()
                .getFirst();
        check(found.errorCode());
        return RawClient.connect(new InetSocketAddress(found.host(), found.port()));
      } catch (IOException e) {
        last = e;
      }
    }
    throw last;
  }

  // --- membership

  Member join(RawClient client) throws IOException {
    return isClassic
        ? joinClassic(client)
        : new Member(INSTANCE, heartbeat(client, 0).memberEpoch());
  }

  /** Joins by the consumer protocol, and throws unless the member gets all of the topic. */
  Member joinAndHold(RawClient client, Uuid id) throws IOException {
    ConsumerGroupHeartbeatResponseData response = heartbeat(client, 0);
    if (response.assignment() == null
        || response.assignment().topicPartitions().stream()
            .noneMatch(held ->
                held.topicId().equals(id) && held.partitions().size() == topic.partitions())) {
      throw new IOException("the member has only " + response.assignment());
    }
    return new Member(INSTANCE, response.memberEpoch());
  }

  private Member joinClassic(RawClient client) throws IOException {
    JoinGroupRequestData.JoinGroupRequestProtocolCollection protocols =
        new JoinGroupRequestData.JoinGroupRequestProtocolCollection();
    protocols.add(
        new JoinGroupRequestData.JoinGroupRequestProtocol()
            .setName(ASSIGNOR)
            .setMetadata(
                Utils.toArray(
                    ConsumerProtocol.serializeSubscription(
                        new Subscription(List.of(topic.name()))))));
    JoinGroupResponseData joined =
        client.call(
            ApiKeys.JOIN_GROUP,
            9,
            new JoinGroupRequestData()
                .setGroupId(group)
                .setGroupInstanceId(INSTANCE)
                .setSessionTimeoutMs(TIMEOUT_MS)
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setProtocols(protocols),
            JoinGroupResponseData.class);
    check(joined.errorCode());
    SyncGroupResponseData synced =
        client.call(
            ApiKeys.SYNC_GROUP,
            5,
            new SyncGroupRequestData()
                .setGroupId(group)
                .setGroupInstanceId(INSTANCE)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId())
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setProtocolName(ASSIGNOR)
                .setAssignments(
                    List.of(
                        new SyncGroupRequestData.SyncGroupRequestAssignment()
                            .setMemberId(joined.memberId())
                            .setAssignment(new byte[] {1}))),
            SyncGroupResponseData.class);
    check(synced.errorCode());
    return new Member(joined.memberId(), joined.generationId());
  }

  private ConsumerGroupHeartbeatResponseData heartbeat(RawClient client, int epoch)
      throws IOException {
    ConsumerGroupHeartbeatResponseData response =
        client.call(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            1,
            new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(INSTANCE)
                .setMemberEpoch(epoch)
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setSubscribedTopicNames(List.of(topic.name()))
                .setTopicPartitions(List.of()),
            ConsumerGroupHeartbeatResponseData.class);
    check(response.errorCode());
    return response;
  }

  void leave(RawClient client, Member member) throws IOException {
    if (isClassic) {
      LeaveGroupResponseData response =
          client.call(
              ApiKeys.LEAVE_GROUP,
              5,
              new LeaveGroupRequestData()
                  .setGroupId(group)
                  .setMembers(
                      List.of(
                          new LeaveGroupRequestData.MemberIdentity()
                              .setMemberId(member.id())
                              .setGroupInstanceId(INSTANCE))),
              LeaveGroupResponseData.class);
      check(response.errorCode());
    } else {
      var _ = heartbeat(client, -1);
    }
  }

  // --- offsets

  private boolean saysIds() {
    return offsetVersion >= FIRST_WITH_TOPIC_IDS;
  }

  void commit(RawClient client, Member member, Uuid id, Offsets offsets) throws IOException {
    OffsetCommitRequestData.OffsetCommitRequestTopic committed =
        new OffsetCommitRequestData.OffsetCommitRequestTopic();
    var _ = saysIds() ? committed.setTopicId(id) : committed.setName(topic.name());
    for (int i = 0; i < topic.partitions(); i++) {
      if (offsets.of(i) != Offsets.NONE) {
        committed
            .partitions()
            .add(
                new OffsetCommitRequestData.OffsetCommitRequestPartition()
                    .setPartitionIndex(i)
                    .setCommittedOffset(offsets.of(i)));
      }
    }
    OffsetCommitResponseData response =
        client.call(
            ApiKeys.OFFSET_COMMIT,
            offsetVersion,
            new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(member.id())
                .setGroupInstanceId(isClassic ? INSTANCE : null)
                .setGenerationIdOrMemberEpoch(member.epoch())
                .setTopics(List.of(committed)),
            OffsetCommitResponseData.class);
    for (var partition : response.topics().getFirst().partitions()) {
      check(partition.errorCode());
    }
  }

  /** What is committed for each partition, -1 for nothing. */
  List<Long> committed(RawClient client, Member member, Uuid id) throws IOException {
    OffsetFetchRequestData.OffsetFetchRequestTopics asked =
        new OffsetFetchRequestData.OffsetFetchRequestTopics()
            .setPartitionIndexes(IntStream.range(0, topic.partitions()).boxed().toList());
    var _ = saysIds() ? asked.setTopicId(id) : asked.setName(topic.name());
    OffsetFetchRequestData.OffsetFetchRequestGroup of =
        new OffsetFetchRequestData.OffsetFetchRequestGroup()
            .setGroupId(group)
            .setTopics(List.of(asked));
    if (!isClassic && !member.equals(Member.NONE)) {
      of.setMemberId(member.id()).setMemberEpoch(member.epoch());
    }
    OffsetFetchResponseData.OffsetFetchResponseGroup response =
        client
            .call(
                ApiKeys.OFFSET_FETCH,
                offsetVersion,
                new OffsetFetchRequestData().setGroups(List.of(of)),
                OffsetFetchResponseData.class)
            .groups()
            .getFirst();
    check(response.errorCode());
    List<Long> offsets = new ArrayList<>();
    for (var partition : response.topics().getFirst().partitions()) {
      check(partition.errorCode());
      offsets.add(partition.committedOffset());
    }
    return offsets;
  }

  @Override
  public String toString() {
    return "%s, %s, with %s,"
        .formatted(
            group,
            isClassic ? "classic protocol" : "consumer protocol",
            saysIds() ? "topic ids" : "topic names");
  }
}
