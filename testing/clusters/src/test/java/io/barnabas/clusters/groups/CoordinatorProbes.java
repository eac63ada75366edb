package io.barnabas.clusters.groups;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** One request for each API that clients send to a group or transaction coordinator. */
final class CoordinatorProbes {
  static final String TOPIC = "t";
  private static final String GROUP = "g";
  private static final List<String> GROUPS = List.of(GROUP);
  private static final String MEMBER = "m";
  private static final String PRODUCER = "p";

  record Probe(int version, ApiMessage request) {
    ApiKeys api() {
      return ApiKeys.forId(request.apiKey());
    }
  }

  private CoordinatorProbes() {}

  static List<Probe> ofGroups() {
    return Stream.of(ofMembers(), ofOffsets(), ofAdministrators()).flatMap(List::stream).toList();
  }

  private static List<Probe> ofMembers() {
    return List.of(
        new Probe(
            9,
            new JoinGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setSessionTimeoutMs(10_000)),
        new Probe(4, new SyncGroupRequestData().setGroupId(GROUP).setMemberId(MEMBER)),
        new Probe(4, new HeartbeatRequestData().setGroupId(GROUP).setMemberId(MEMBER)),
        new Probe(
            5,
            new LeaveGroupRequestData()
                .setGroupId(GROUP)
                .setMembers(
                    List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(MEMBER)))),
        new Probe(
            1,
            new ConsumerGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setMemberEpoch(1)),
        new Probe(
            1,
            new ShareGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setMemberEpoch(1)),
        new Probe(
            0,
            new StreamsGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)
                .setMemberEpoch(1)),
        new Probe(
            0,
            new StreamsGroupTopologyDescriptionUpdateRequestData()
                .setGroupId(GROUP)
                .setMemberId(MEMBER)));
  }

  private static List<Probe> ofOffsets() {
    var committed =
        new OffsetCommitRequestData.OffsetCommitRequestTopic()
            .setName(TOPIC)
            .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()));
    var inTransaction =
        new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
            .setName(TOPIC)
            .setPartitions(
                List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()));
    var fetched =
        new OffsetFetchRequestData.OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(null);
    return List.of(
        new Probe(
            9, new OffsetCommitRequestData().setGroupId("other").setTopics(List.of(committed))),
        new Probe(
            5,
            new TxnOffsetCommitRequestData()
                .setTransactionalId(PRODUCER)
                .setGroupId(GROUP)
                .setTopics(List.of(inTransaction))),
        new Probe(7, new OffsetFetchRequestData().setGroupId(GROUP).setTopics(null)),
        new Probe(
            9, new OffsetFetchRequestData().setGroups(List.of(fetched)).setRequireStable(true)));
  }

  private static List<Probe> ofAdministrators() {
    var described =
        new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
            .setGroupId(GROUP)
            .setTopics(null);
    return List.of(
        new Probe(5, new ListGroupsRequestData()),
        new Probe(6, new DescribeGroupsRequestData().setGroups(GROUPS)),
        new Probe(1, new ConsumerGroupDescribeRequestData().setGroupIds(GROUPS)),
        new Probe(1, new ShareGroupDescribeRequestData().setGroupIds(GROUPS)),
        new Probe(0, new StreamsGroupDescribeRequestData().setGroupIds(GROUPS)),
        new Probe(2, new DeleteGroupsRequestData().setGroupsNames(GROUPS)),
        new Probe(0, new OffsetDeleteRequestData().setGroupId(GROUP)),
        new Probe(0, new DescribeShareGroupOffsetsRequestData().setGroups(List.of(described))),
        new Probe(0, new AlterShareGroupOffsetsRequestData().setGroupId("queue")),
        new Probe(0, new DeleteShareGroupOffsetsRequestData().setGroupId(GROUP)));
  }

  static List<Probe> ofTransactions() {
    var added = new AddPartitionsToTxnRequestData().setV3AndBelowTransactionalId(PRODUCER);
    added
        .v3AndBelowTopics()
        .add(
            new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                .setName(TOPIC)
                .setPartitions(List.of(0)));
    return List.of(
        new Probe(
            5,
            new InitProducerIdRequestData()
                .setTransactionalId("other")
                .setTransactionTimeoutMs(10_000)),
        new Probe(3, added),
        new Probe(
            4, new AddOffsetsToTxnRequestData().setTransactionalId(PRODUCER).setGroupId(GROUP)),
        new Probe(5, new EndTxnRequestData().setTransactionalId(PRODUCER)),
        new Probe(0, new DescribeTransactionsRequestData().setTransactionalIds(List.of(PRODUCER))),
        new Probe(0, new ListTransactionsRequestData()));
  }
}
